/// Quotes around the value of an environment variable. `docker run --env-file` and hosting platforms pass them on.
package enum Quotes {
    /// The text between a pair of quotes that enclose all of `text` but for spaces; nil if there is no such pair.
    package static func inside(_ text: String) -> String? {
        guard let first = text.firstIndex(where: { !$0.isWhitespace }), "\"'".contains(text[first]),
            let last = text.lastIndex(where: { !$0.isWhitespace }), first < last, text[first] == text[last]
        else { return nil }
        return String(text[text.index(after: first)..<last])
    }

    /// `text` without enclosing quotes. Several quoted words, as in `"a","b"`, stay as they are.
    package static func removed(from text: String) -> String {
        let quote: Character = text.first { !$0.isWhitespace } ?? " "
        return inside(text).flatMap { $0.contains(quote) ? nil : $0 } ?? text
    }
}
