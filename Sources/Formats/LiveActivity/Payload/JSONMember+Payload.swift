/// Finds the fields of a payload by their positions, so that one can be removed without rewriting the others.
extension JSONMember {
    /// The range of the value, including the quotes of a string.
    var spelled: Range<Int> { kind.isString ? (value.lowerBound - 1)..<(value.upperBound + 1) : value }

    /// Returns the payload's `aps` field. Nil unless the payload is valid JSON in which `aps` is an object.
    static func aps(in bytes: [UInt8]) -> JSONMember? {
        all(of: bytes.indices, in: bytes).first { $0.kind == .object && $0.isNamed("aps", in: bytes.span) }
    }

    /// The fields of the object at `range`, with positions in `bytes`; none if it is not a valid object.
    static func all(of range: Range<Int>, in bytes: [UInt8]) -> [JSONMember] {
        func moved(_ part: Range<Int>) -> Range<Int> {
            (part.lowerBound + range.lowerBound)..<(part.upperBound + range.lowerBound)
        }
        var members: [JSONMember] = []
        do {
            try JSONScanner.forEachMember(bytes.span.extracting(range)) {
                members.append(
                    JSONMember(name: moved($0.name), nameEscaped: $0.nameEscaped, kind: $0.kind, value: moved($0.value))
                )
            }
        } catch { return [] }
        return members
    }

    /// Returns the byte range to cut in order to remove `fields[index]`: the field with the comma before it if
    /// `takesPrevious`, and otherwise with the comma after it, if there is one.
    static func withComma(at index: Int, of fields: [JSONMember], takesPrevious: Bool) -> Range<Int> {
        let end: Int = fields[index].spelled.upperBound
        if takesPrevious { return fields[index - 1].spelled.upperBound..<end }
        let isLast: Bool = index == fields.count - 1
        return (fields[index].name.lowerBound - 1)..<(isLast ? end : fields[index + 1].name.lowerBound - 1)
    }
}
