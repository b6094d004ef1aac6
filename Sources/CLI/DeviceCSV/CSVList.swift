internal import LiveActivity

/// Reads a list in one cell: `a,b`, `a;b`, `a|b`, JSON, Python's `['a', 'b']` or PostgreSQL's `{a,"b c"}`.
enum CSVList {
    private static let brackets: [Character: Character] = ["[": "]", "{": "}", "(": ")"]
    private static let separators: String = ",;|\n"

    /// Nil if the cell is a broken list, a nested one or an object.
    static func items(_ text: String) -> [String]? {
        guard let first = text.first, let close = brackets[first] else { return split(text[...]) }
        // A name may begin with a bracket, as in "[de] news".
        guard text.last == close else { return text.contains(close) ? split(text[...]) : nil }
        let bytes = Array(text.utf8)
        guard let array = (try? JSONValue(parsing: bytes.span))?.array else {
            return split(text.dropFirst().dropLast(), isBracketed: true)
        }
        let values: [JSONValue] = array.filter { $0 != .null }
        let names: [String] = values.compactMap { $0.string ?? $0.integer.map { String($0) } }
        return names.count == values.count ? names.filter { !$0.isEmpty } : nil
    }

    private static func split(_ text: Substring, isBracketed: Bool = false) -> [String]? {
        var rest: Substring = text
        var items: [String] = []
        while true {
            rest = rest.drop { $0.isWhitespace || separators.contains($0) }
            guard let first = rest.first else { return items.filter { !$0.isEmpty } }
            if first == "\"" || first == "'" && isBracketed {
                guard let item = takeQuoted(&rest), rest.first.map({ $0 == " " || separators.contains($0) }) ?? true
                else { return nil }
                items.append(item)
                continue
            }
            let part: Substring = rest.prefix { !separators.contains($0) }
            rest = rest[part.endIndex...]
            let item: String = CSVRow.trimmed(part)
            if isBracketed, first == ":" || item.contains(where: "[]{}\"\\".contains) { return nil }
            if !isBracketed || !["NULL", "None"].contains(item) { items.append(item) }
        }
    }

    private static func takeQuoted(_ rest: inout Substring) -> String? {
        let quote: Character = rest.removeFirst()
        var item = ""
        while var character = rest.popFirst() {
            if character == quote { return item }
            if character == "\\" {
                guard let escaped = rest.popFirst(), "\\\"'".contains(escaped) else { return nil }
                character = escaped
            }
            item.append(character)
        }
        return nil
    }
}
