internal import LiveActivity

/// A JSON Schema in the OpenAPI document. It carries the definitions of the named schemas that it refers to.
struct Schema: Sendable {
    static let text = Schema(["type": "string"])
    static let integer = Schema(["type": "integer", "format": "int64"])
    static let number = Schema(["type": "number"])
    static let flag = Schema(["type": "boolean"])
    static let null = Schema(["type": "null"])
    static let anything = Schema(JSONValue.object([]))
    static let anyObject = Schema(["type": "object", "additionalProperties": true])

    let json: JSONValue
    private(set) var definitions: [JSONValue.Member]

    init(_ json: JSONValue, using parts: [Schema] = []) {
        self.json = json
        definitions = parts.flatMap(\.definitions)
    }

    init(_ kind: RouteMember.Kind) {
        switch kind {
        case .text(let most): self = Self.text.with("maxLength", .count(most))
        case .integer(let range):
            self = Self.integer.with("minimum", .integer(range.lowerBound)).with("maximum", .integer(range.upperBound))
        case .flag: self = .flag
        case .array(let element): self = .list(Schema(element))
        case .object(let members): self = .request(members)
        case .word(let words): self = .word(words)
        }
    }

    static func word(_ words: [String]) -> Schema { text.with("enum", .array(words.map(JSONValue.string))) }

    static func list(_ element: Schema) -> Schema {
        Schema(["type": "array", "items": element.json], using: [element])
    }

    static func map(_ value: Schema) -> Schema {
        Schema(["type": "object", "additionalProperties": value.json], using: [value])
    }

    static func either(_ forms: Schema...) -> Schema { Schema(["anyOf": .array(forms.map(\.json))], using: forms) }

    /// Returns a named object schema for a response. It allows unknown fields, because later releases may add some.
    static func object(
        _ name: String, _ required: KeyValuePairs<String, Schema>, optional: KeyValuePairs<String, Schema> = [:]
    ) -> Schema {
        object(Array(required) + Array(optional), required: required.map(\.key)).named(name)
    }

    /// Returns an object schema for a request body. It forbids unknown fields.
    static func request(
        _ members: [RouteMember], requiring more: KeyValuePairs<String, Schema> = [:],
        optional: KeyValuePairs<String, Schema> = [:]
    ) -> Schema {
        let fields: [(key: String, value: Schema)] = members.map { ($0.name, Schema($0.kind).meaning($0.meaning)) }
        let required: [String] = members.filter(\.isRequired).map(\.name) + more.map(\.key)
        return object(fields + Array(more) + Array(optional), required: required).with("additionalProperties", false)
    }

    static func object(_ fields: [(key: String, value: Schema)], required: [String]) -> Schema {
        let properties: JSONValue = .object(fields.map { JSONValue.Member($0.key, $0.value.json) })
        return Schema(
            ["type": "object", "required": .array(required.map(JSONValue.string)), "properties": properties],
            using: fields.map(\.value))
    }

    func named(_ name: String) -> Schema {
        var reference = Schema(["$ref": .string("#/components/schemas/\(name)")], using: [self])
        reference.definitions.append(JSONValue.Member(name, json))
        return reference
    }

    func meaning(_ text: String) -> Schema { with("description", .string(text)) }

    func with(_ keyword: String, _ value: JSONValue) -> Schema {
        Schema(.object((json.object ?? []) + [JSONValue.Member(keyword, value)]), using: [self])
    }
}
