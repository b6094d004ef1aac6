/// A field of a JSON object, described by the byte ranges of its name and value in the document.
public struct JSONMember: Sendable, Hashable {
    /// The byte range of the field's name, without its quotes.
    public let name: Range<Int>
    /// Whether the name is written with escapes.
    public let nameEscaped: Bool
    /// The JSON type of the field's value.
    public let kind: JSONKind
    /// The byte range of the field's value. It excludes a string's quotes, and includes a container's brackets.
    public let value: Range<Int>

    /// Whether the name is `text`, escapes resolved.
    @inlinable
    public func isNamed(_ text: StaticString, in bytes: Span<UInt8>) -> Bool {
        JSONText.equals(bytes, name, escaped: nameEscaped, text)
    }
}

extension JSONScanner {
    /// Validates a document whose root must be an object, and calls `body` with each top-level field once that field is
    /// validated. Nested fields are validated but not reported. If this throws, discard the fields reported so far.
    public static func forEachMember(
        _ bytes: Span<UInt8>, limits: JSONLimits = .standard, _ body: (JSONMember) -> Void
    ) throws(JSONFault) {
        try withoutActuallyEscaping(body) { body throws(JSONFault) in
            var visitor = MemberVisitor(body: body)
            try scan(bytes, limits: limits, visitor: &visitor)
            guard visitor.isObject else { throw JSONFault(.unexpectedByte, at: 0) }
        }
    }

    private struct MemberVisitor: JSONVisitor {
        let body: (JSONMember) -> Void
        var isObject = false
        var name = 0..<0
        var nameEscaped = false

        mutating func name(_ range: Range<Int>, escaped: Bool, depth: Int, in bytes: Span<UInt8>) {
            guard depth == 1 else { return }
            name = range
            nameEscaped = escaped
        }

        mutating func scalar(_ kind: JSONKind, _ range: Range<Int>, depth: Int, in bytes: Span<UInt8>) {
            report(kind, range, depth)
        }

        mutating func open(_ kind: JSONKind, at offset: Int, depth: Int) {
            if depth == 0 { isObject = kind == .object }
        }

        mutating func close(_ kind: JSONKind, _ range: Range<Int>, depth: Int) {
            report(kind, range, depth)
        }

        private func report(_ kind: JSONKind, _ range: Range<Int>, _ depth: Int) {
            guard depth == 1, isObject else { return }
            body(JSONMember(name: name, nameEscaped: nameEscaped, kind: kind, value: range))
        }
    }
}
