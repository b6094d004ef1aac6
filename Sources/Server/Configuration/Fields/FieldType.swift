internal import Codes

/// The value of a setting once its type is checked.
enum FieldValue: Sendable, Equatable {
    case integer(Int64)
    case number(Double)
    case boolean(Bool)
    case text(String)
    case list([String])

    var texts: [String] {
        switch self {
        case .text(let text): [text]
        case .list(let words): words
        default: []
        }
    }

    /// A hint for the user about the value's first character that only looks like ASCII, such as a curly quote pasted
    /// from a web page. Nil if there is none.
    var lookalike: String? { texts.compactMap { SavedText($0.utf8).lookalike()?.advice }.first }

    /// Whether the value has what a shell or the file's syntax would have removed or expanded.
    var hasLeftovers: Bool {
        texts.contains { text in
            let isIPv6: Bool = text.hasPrefix("[") && text.count { $0 == ":" } > 1
            return text.first.map("\"'[~$ ".contains) == true && !isIPv6 || text.last.map("\"' ".contains) == true
                || text.firstRange(of: " #") != nil
        }
    }
}

/// The type and range of a setting; used to check files and environment variables and to generate the reference.
enum FieldType: Sendable {
    case integer(ClosedRange<Int64>)
    case number(ClosedRange<Double>)
    case boolean
    case text(TextForm)
    case word([String])
    /// A file or directory, relative to the directory of the configuration file. May be empty when `optional`.
    case path(optional: Bool)
    /// A list of strings; may be empty when `optional`.
    case list(of: TextForm, optional: Bool)

    /// The type as the reference and error messages describe it.
    var description: String {
        switch self {
        case .integer(let range): "integer, \(range.lowerBound) to \(range.upperBound)"
        case .number(let range): "number, \(plain(range.lowerBound)) to \(plain(range.upperBound))"
        case .boolean: "true or false"
        case .text(let form): form.description
        case .word(let words): words.map { "\"\($0)\"" }.joined(separator: ", ")
        case .path(let optional): optional ? "path, or empty" : "path"
        case .list(let form, let optional): "list of \(form.description)" + (optional ? ", or empty" : "")
        }
    }

    /// Converts a TOML value to this type and validates it. A returned `Fault` has no file position yet.
    func check(_ node: TomlNode) -> Result<FieldValue, Fault> {
        switch (self, node.value) {
        case (.integer, .integer(let number)): check(.integer(number))
        case (.number, .integer(let number)): check(.number(Double(number)))
        case (.number, .number(let number)): check(.number(number))
        case (.boolean, .boolean(let truth)): .success(.boolean(truth))
        case (.text, .string(let text)), (.word, .string(let text)), (.path, .string(let text)): check(.text(text))
        case (.list, .array(let nodes)): checkList(nodes)
        default: .failure(Fault(.wrongType, "expected \(description), found \(node.typeName)"))
        }
    }

    /// Checks the text of an environment variable. A list is separated by commas, or written as in the file.
    func check(variable text: String) -> Result<FieldValue, Fault> {
        let wrong = Result<FieldValue, Fault>.failure(Fault(.wrongType, "expected \(description)"))
        let bare: String = Quotes.removed(from: trimmed(text[...]))
        switch self {
        case .integer where text.contains("."):
            return .failure(Fault(.wrongType, "expected \(description), without a decimal point"))
        case .integer: return Int64(bare.filter { $0 != "_" }).map { check(.integer($0)) } ?? wrong
        case .number: return Double(bare).map { check(.number($0)) } ?? wrong
        case .boolean:
            switch bare.lowercased() {
            case "true", "1": return .success(.boolean(true))
            case "false", "0": return .success(.boolean(false))
            default: return wrong
            }
        case .text, .word, .path: return check(.text(text))
        case .list(_, let optional):
            let entries: [TomlEntry] =
                (try? TomlParser.parse(Array("list = \(text)".utf8), file: "").get())?.table ?? []
            if entries.count == 1, case .array(let nodes) = entries[0].node.value { return checkList(nodes) }
            let words = text.split(separator: ",", omittingEmptySubsequences: false).map(trimmed)
            if optional, words == [""] { return check(.list([])) }
            return check(.list(words.map(Quotes.removed)))
        }
    }

    private func checkList(_ nodes: [TomlNode]) -> Result<FieldValue, Fault> {
        var words: [String] = []
        for node in nodes {
            guard case .string(let text) = node.value else {
                return .failure(Fault(.wrongType, "expected \(description), found \(node.typeName) in the list"))
            }
            words.append(text)
        }
        return check(.list(words))
    }

    private func check(_ value: FieldValue) -> Result<FieldValue, Fault> {
        if let kind = value.texts.compactMap({ SecretKind(in: $0) }).first { return .failure(kind.misplaced(at: "")) }
        if let fault = value.texts.compactMap(WebhookSettings.misplacedSecret).first { return .failure(fault) }
        if case .text(let text) = value, SecretKind.resemblesKeyLines(text) {
            return .failure(SecretKind.privateKey.misplaced(at: ""))
        }
        return checkForm(value).mapError { fault in
            value.lookalike.map { Fault(fault.code, "\(fault.detail); it \($0)") } ?? fault
        }
    }

    private func checkForm(_ value: FieldValue) -> Result<FieldValue, Fault> {
        switch (self, value) {
        case (.integer(let range), .integer(let number)) where !range.contains(number):
            return .failure(
                Fault(.outOfRange, "\(number) is outside the range \(range.lowerBound) to \(range.upperBound)"))
        case (.number(let range), .number(let number)) where !range.contains(number):
            let bounds = "\(plain(range.lowerBound)) to \(plain(range.upperBound))"
            return .failure(Fault(.outOfRange, "\(plain(number)) is outside the range \(bounds)"))
        case (.word(let words), .text(let text)) where !words.contains(text):
            let guess = Suggestion.phrase(for: text, among: words)
            return .failure(Fault(.badValue, "'\(shown(text))' is not one of \(description)\(guess)"))
        case (.path(let optional), .text(let text)) where (text.isEmpty && !optional) || text.utf8.contains(0):
            return .failure(Fault(.badValue, "expected a path"))
        case (.text(let form), .text(let text)) where !form.accepts(text):
            return .failure(Fault(.badValue, "'\(shown(text))' is not \(form.description)"))
        case (.list(let form, let optional), .list(let words)):
            if words.isEmpty && !optional { return .failure(Fault(.badValue, "the list is empty")) }
            guard let bad = words.first(where: { !form.accepts($0) }) else { return .success(value) }
            return .failure(Fault(.badValue, "'\(shown(bad))' is not \(form.description)"))
        default: return .success(value)
        }
    }
}

/// Formats a number without a trailing `.0`.
func plain(_ number: Double) -> String {
    Int64(exactly: number).map(String.init) ?? String(number)
}

/// Prepares a value for an error message: keeps its first 60 characters, and replaces control characters with `?`.
private func shown(_ text: String) -> String {
    String(text.unicodeScalars.prefix(60).map { $0.value < 0x20 || $0.value == 0x7F ? "?" : Character($0) })
}

private func trimmed(_ text: Substring) -> String {
    let space: (Character) -> Bool = { $0 == " " || $0 == "\t" }
    var rest = text.drop(while: space)
    while let last = rest.last, space(last) { rest.removeLast() }
    return String(rest)
}
