import LiveActivity

/// Recognizes an alert without text or sound, which is how many serializers write one that is not set.
struct UnsetAlert: JSONVisitor {
    static let plainForm: String = #"{"title":"","body":""}"#

    private var showsSomething: Bool = false
    private var isPlain: Bool = true

    /// The alert in a form that passes the linter, which is its own if possible; nil if it shows something.
    static func normalized(_ alert: [UInt8]) -> [UInt8]? {
        var visitor = UnsetAlert()
        try? JSONScanner.scan(alert.span, limits: PutBody.limits, visitor: &visitor)
        guard !visitor.showsSomething else { return nil }
        return visitor.isPlain ? alert : Array(plainForm.utf8)
    }

    /// The alert without its unset fields, such as `"sound":null`, so that all spellings of what it shows are equal.
    /// The arguments of a localized text stay, because their position counts.
    static func removingUnsetFields(from alert: [UInt8]) -> [UInt8] {
        guard var fields = RawObject(alert, limits: PutBody.limits) else { return alert }
        for name in fields.names {
            guard let value = fields[name] else { continue }
            fields[name] = normalized(value) == nil ? removingUnsetFields(from: value) : nil
        }
        return fields.bytes
    }

    mutating func name(_ range: Range<Int>, escaped: Bool, depth: Int, in bytes: Span<UInt8>) {
        // The linter refuses `loc-key` and its like beside the title.
        for offset in range where bytes[offset] == UInt8(ascii: "-") { isPlain = false }
    }

    mutating func scalar(_ kind: JSONKind, _ range: Range<Int>, depth: Int, in bytes: Span<UInt8>) {
        guard !showsSomething, kind != .null else { return }
        showsSomething = !kind.isString || !JSONText.string(bytes, range).allSatisfy(\.isWhitespace)
    }

    mutating func open(_ kind: JSONKind, at offset: Int, depth: Int) { if offset > 0 { isPlain = false } }

    mutating func close(_ kind: JSONKind, _ range: Range<Int>, depth: Int) {}
}
