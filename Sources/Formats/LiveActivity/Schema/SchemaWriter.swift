extension SchemaSet {
    /// The schema file for these types, from which `ActivitySchema.read` returns them again.
    public var document: JSONValue {
        .object([
            JSONValue.Member("format", .integer(1)),
            JSONValue.Member("types", .object(types.map { JSONValue.Member($0.name, $0.document) })),
        ])
    }
}

extension ActivitySchema {
    fileprivate var document: JSONValue {
        var members = attributesType.fields(named: "attributes") + contentStateType.fields(named: "contentState")
        if let monotoneField { members.append(JSONValue.Member("monotone", .string(monotoneField))) }
        return .object(members)
    }
}

extension ValueType {
    /// Returns the schema file's fields for this root type. A struct lists its properties under `name`. Any other type
    /// leaves that empty, and is written under `name` + `Shape`.
    fileprivate func fields(named name: String) -> [JSONValue.Member] {
        let field = JSONValue.Member(name, Self.document(properties))
        if case .structure = self { return [field] }
        return [field, JSONValue.Member(name + "Shape", document)]
    }

    /// Whether this is a `.pairs` type with `String` or `Int` keys. A schema file must spell that as `pairs`, because a
    /// `dictionary` with such keys would be read back as a JSON object.
    private var needsExplicitPairs: Bool {
        if case .pairs(let key, _) = self { key == .string || key == .integer(.int) } else { false }
    }

    private static func document(_ properties: [Property]) -> JSONValue {
        .object(properties.map { JSONValue.Member($0.name, $0.shape.document) })
    }

    private var document: JSONValue {
        if let spelling { return .string(spelling) }
        switch self {
        case .optional(let inner):
            guard case .object(let members) = inner.document, let member = members.first else { return inner.document }
            return .object([JSONValue.Member(member.name + "?", member.value)])
        case .array(let element): return Self.compound("array", element.document)
        case .dictionary(let integers, let value):
            return Self.dictionary(.string(integers ? "Int" : "String"), value.document)
        case .pairs(let key, let value) where needsExplicitPairs:
            return Self.compound("pairs", ["key": key.document, "value": value.document])
        case .pairs(let key, let value): return Self.dictionary(key.document, value.document)
        case .enumeration(let names): return Self.compound("enum", .array(names.map { .string($0) }))
        case .numbers(let numbers): return Self.compound("enum", .array(numbers.map { .integer($0) }))
        case .cases(let cases):
            return Self.compound(
                "cases", .object(cases.map { JSONValue.Member($0.name, Self.document($0.values)) }))
        case .structure(let properties): return Self.compound("struct", Self.document(properties))
        default: return .null
        }
    }

    private static func compound(_ word: String, _ value: JSONValue) -> JSONValue {
        .object([JSONValue.Member(word, value)])
    }

    private static func dictionary(_ key: JSONValue, _ value: JSONValue) -> JSONValue {
        compound("dictionary", .object([JSONValue.Member("key", key), JSONValue.Member("value", value)]))
    }

    /// The Swift spelling of the type, if a schema file accepts one; nil if the type must be written as an object.
    private var spelling: String? {
        switch self {
        case .integer(let type): type.rawValue
        case .unchecked: "Any"
        case .double: "Double"
        case .float: "Float"
        case .float16: "Float16"
        case .boolean: "Bool"
        case .string: "String"
        case .date: "Date"
        case .url: "URL"
        case .uuid: "UUID"
        case .data: "Data"
        case .duration: "Duration"
        case .optional(let inner): inner.spelling.map { $0 + "?" }
        case .array(let element): element.spelling.map { "[\($0)]" }
        case .dictionary(let integers, let value): value.spelling.map { "[\(integers ? "Int" : "String"): \($0)]" }
        case .pairs where needsExplicitPairs: nil
        case .pairs(let key, let value): key.spelling.flatMap { key in value.spelling.map { "[\(key): \($0)]" } }
        case .range(let bound): bound.spelling.map { "ClosedRange<\($0)>" }
        case .enumeration, .numbers, .cases, .structure: nil
        }
    }
}
