/// A JSON object whose fields can be read and replaced while all other names and values keep their bytes.
package struct RawObject {
    private struct Field {
        let name: String
        let literal: [UInt8]
        var value: [UInt8]
    }

    private var fields: [Field] = []

    /// Returns nil unless `json` is a valid object within `limits`.
    package init?(_ json: [UInt8], limits: JSONLimits = .standard) {
        func quoted(_ range: Range<Int>) -> [UInt8] { Array(json[(range.lowerBound - 1)...range.upperBound]) }
        var members: [JSONMember] = []
        do { try JSONScanner.forEachMember(json.span, limits: limits) { members.append($0) } } catch { return nil }
        fields = members.map { member in
            Field(
                name: JSONText.string(json.span, member.name), literal: quoted(member.name),
                value: member.kind.isString ? quoted(member.value) : Array(json[member.value]))
        }
    }

    /// The field names in their order, with escapes resolved.
    package var names: [String] { fields.map(\.name) }

    /// The object without whitespace between its fields.
    package var bytes: [UInt8] {
        let members: [[UInt8]] = fields.map { $0.literal + [UInt8(ascii: ":")] + $0.value }
        return [UInt8(ascii: "{")] + Array(members.joined(separator: ",".utf8)) + [UInt8(ascii: "}")]
    }

    /// A field's value as JSON. A new field goes last, and nil removes a field.
    package subscript(name: String) -> [UInt8]? {
        get { fields.first { $0.name == name }?.value }
        set {
            guard let newValue else { return fields.removeAll { $0.name == name } }
            if let index = fields.firstIndex(where: { $0.name == name }) {
                fields[index].value = newValue
            } else {
                fields.append(Field(name: name, literal: Array(JSONValue.string(name).line.utf8), value: newValue))
            }
        }
    }
}
