/// The header fields of a request, by lowercase name. There are so few that comparing names is faster than hashing one.
public struct HTTPFields: Sendable {
    private struct Field {
        let name: String
        let value: String
    }

    private var fields: [Field] = []

    init(_ values: [String: String]) {
        fields.reserveCapacity(4)
        for (name, value) in values { fields.append(Field(name: name, value: value)) }
    }

    /// A field's value; nil if it is absent.
    public subscript(name: String) -> String? {
        get { index(of: name).map { fields[$0].value } }
        set {
            if let index = index(of: name) { fields.remove(at: index) }
            if let newValue { fields.append(Field(name: name, value: newValue)) }
        }
    }

    private func index(of name: String) -> Int? {
        fields.indices.first { fields[$0].name.utf8.count == name.utf8.count && fields[$0].name == name }
    }
}
