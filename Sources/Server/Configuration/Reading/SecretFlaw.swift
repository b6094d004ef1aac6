/// Why a text is evidently not a random secret. The rules are narrow, because those may have `/`, `$` or braces too.
package enum SecretFlaw: String, Sendable {
    case path = "looks like the path or address of a secret"
    case placeholder = "looks like a placeholder that was not replaced"
    case guessable = "is easy to guess"

    private static let roots: [String] = ["run", "etc", "var", "home", "mnt", "opt", "srv", "tmp", "secrets", "Users"]
    private static let schemes: [String] = ["file:", "op://", "vault:", "arn:aws", "https://", "projects/", "secrets/"]
    private static let brackets: [(open: String, close: String)] = [
        ("${", "}"), ("$(", ")"), ("{{", "}}"), ("{", "}"), ("<", ">"), ("[", "]"), ("%", "%"), ("__", "__"), ("$", ""),
    ]
    private static let phrases: [String] = [
        "changeme", "changethis", "replace", "placeholder", "example", "yoursecret", "yourtoken", "goeshere",
        "characters", "opensslrand",
    ]
    private static let words: [String] = ["password", "secret", "carillon", "letmein"]
    private static let runs: String = "abcdefghijklmnopqrstuvwxyz 01234567890 qwertyuiop asdfghjkl zxcvbnm"

    package init?(_ given: String) {
        let text: String = given.filter { !"\"'".contains($0) && !$0.isWhitespace }
        if Self.isPath(text) {
            self = .path
        } else if Self.isPlaceholder(text) {
            self = .placeholder
        } else if Self.isRepetitive(Array(text.lowercased().utf8)) || Self.isCommonWords(text) {
            self = .guessable
        } else {
            return nil
        }
    }

    private static func isPath(_ text: String) -> Bool {
        if (roots.map { "/\($0)/" } + schemes).contains(where: text.hasPrefix) { return true }
        guard text.allSatisfy({ $0.isLetter || $0.isNumber || "/\\._-~:".contains($0) }) else { return false }
        if ["./", "../", "~/"].contains(where: text.hasPrefix) || text.dropFirst().hasPrefix(":\\") { return true }
        // Base64 has either slashes or dashes, and mixes capitals with small letters.
        return text.contains("/") && !text.contains(where: \.isUppercase)
            && (text.hasPrefix("/") || text.contains(where: "._-".contains))
    }

    private static func isPlaceholder(_ text: String) -> Bool {
        let letters: String = text.lowercased().filter(\.isLetter)
        if phrases.contains(where: { letters.contains($0) }) { return true }
        return brackets.contains { open, close in
            guard text.hasPrefix(open), text.hasSuffix(close) else { return false }
            return open.count > 1 || isName(text.dropFirst(open.count).dropLast(close.count))
        }
    }

    /// Whether `text` is words in one case, such as the name of a variable.
    private static func isName(_ text: Substring) -> Bool {
        let hasOneCase: Bool = !text.contains(where: \.isUppercase) || !text.contains(where: \.isLowercase)
        return hasOneCase && text.count(where: \.isNumber) <= 4
            && text.allSatisfy { $0.isLetter || $0.isNumber || "_-.".contains($0) }
    }

    /// Whether `text` is a short phrase around a word that everyone tries. A label before a random part is fine.
    private static func isCommonWords(_ text: String) -> Bool {
        let rest: String = words.reduce(text.lowercased()) { $0.replacing($1, with: "") }
        return rest.count < text.count && rest.count { $0.isLetter || $0.isNumber } < 16
    }

    /// Whether few characters are left besides repetitions and runs of the alphabet or the keyboard.
    private static func isRepetitive(_ bytes: [UInt8]) -> Bool {
        func triples(_ bytes: [UInt8]) -> Set<ArraySlice<UInt8>> {
            Set(bytes.indices.dropLast(2).map { bytes[$0...$0 + 2] })
        }
        let novel: Int = triples(bytes).subtracting(triples(Array(runs.utf8) + runs.utf8.reversed())).count
        return !bytes.isEmpty && novel <= min(12, bytes.count / 2)
    }
}
