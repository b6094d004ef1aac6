internal import LiveActivity

/// Rewrites the API's schemas as OpenAPI 3.0, in the forms from which generators make working clients:
///
/// - A parameter or body with several forms has only its first. A field with several types accepts any value.
/// - Only objects with fields keep their names. A named enum would become constants, and Ruby cannot declare `END`.
/// - A request's optional lists and maps are nullable. Java would otherwise send them empty, which clears them.
/// - A response allows unknown fields and enum values, because later releases may add some.
struct BackendSchemas {
    private enum Direction {
        case request
        case response
    }

    /// The original schemas, by name.
    private let originals: [String: JSONValue]
    private let requestNames: Set<String>
    private let roots: [(schema: JSONValue, direction: Direction)]

    init(requests: [Schema], responses: [Schema]) {
        let all: [JSONValue.Member] = (requests + responses).flatMap(\.definitions)
        originals = Dictionary(all.map { ($0.name, $0.value) }) { first, _ in first }
        requestNames = Set(requests.flatMap(\.definitions).map(\.name))
        roots = requests.map { ($0.json, .request) } + responses.map { ($0.json, .response) }
    }

    /// The named schemas that the rewritten requests and responses refer to.
    var definitions: JSONValue {
        var found: [String: JSONValue] = [:]
        var pending: [String] = roots.flatMap { Self.references(in: firstForm(of: $0.schema, $0.direction)) }
        while let name = pending.popLast() {
            guard found[name] == nil, let original = originals[name] else { continue }
            let schema: JSONValue = rewritten(original, requestNames.contains(name) ? .request : .response)
            found[name] = schema
            pending += Self.references(in: schema)
        }
        return .object(found.map { JSONValue.Member($0.key, $0.value) }.sorted { $0.name < $1.name })
    }

    /// Rewrites the schema of a parameter or request body.
    func request(_ schema: JSONValue) -> JSONValue { firstForm(of: schema, .request) }

    /// Rewrites the schema of a response body.
    func response(_ schema: JSONValue) -> JSONValue { firstForm(of: schema, .response) }

    private func firstForm(of schema: JSONValue, _ direction: Direction) -> JSONValue {
        rewritten(schema["anyOf"]?[0] ?? schema, direction)
    }

    private func rewritten(_ schema: JSONValue, _ direction: Direction) -> JSONValue {
        if let name = Self.name(of: schema) { return reference(schema, to: name, direction) }
        if let forms = schema["anyOf"]?.array {
            let types: [JSONValue] = forms.filter { $0 != Schema.null.json }
            let single: JSONValue = types.count == 1 ? rewritten(types[0], direction) : Schema.anything.json
            return (types.count < forms.count ? single.setting("nullable", true) : single).described(like: schema)
        }
        var result: JSONValue = schema
        for keyword in ["items", "additionalProperties"] {
            if let part = schema[keyword], part.object != nil {
                result = result.setting(keyword, rewritten(part, direction))
            }
        }
        if schema["properties"] != nil { result = withRewrittenFields(result, direction) }
        if schema["type"] == "number" { result = result.setting("format", "double") }
        if direction == .response, let words = schema["enum"]?.array {
            let values: String = "Values so far: " + words.compactMap(\.string).joined(separator: ", ") + "."
            result = result.removing("enum").setting("description", .string(values))
        }
        return result
    }

    private func reference(_ schema: JSONValue, to name: String, _ direction: Direction) -> JSONValue {
        guard let original = originals[name] else { return schema }
        guard original["properties"] != nil else { return rewritten(original, direction).described(like: schema) }
        // A response returns a payload as any producer sent it, which may be in a form that the schema does not list.
        if direction == .response, requestNames.contains(name) { return Schema.anyObject.json }
        // OpenAPI 3.0 allows nothing beside a reference.
        return schema.removing("description")
    }

    private func withRewrittenFields(_ object: JSONValue, _ direction: Direction) -> JSONValue {
        let required: [JSONValue] = object["required"]?.array ?? []
        let fields: [JSONValue.Member] = (object["properties"]?.object ?? []).map { field in
            let schema: JSONValue = rewritten(field.value, direction)
            let isContainer: Bool = schema["items"] != nil || schema["type"] == "object" && schema["properties"] == nil
            let isOptionalInput: Bool = direction == .request && !required.contains(.string(field.name))
            return .init(field.name, isContainer && isOptionalInput ? schema.setting("nullable", true) : schema)
        }
        return (required.isEmpty ? object.removing("required") : object).setting("properties", .object(fields))
            .setting("additionalProperties", object["additionalProperties"] ?? true)
    }

    private static func name(of reference: JSONValue) -> String? {
        reference["$ref"]?.string?.split(separator: "/").last.map(String.init)
    }

    private static func references(in json: JSONValue) -> [String] {
        name(of: json).map { [$0] } ?? (json.object ?? []).flatMap { references(in: $0.value) }
    }
}

extension JSONValue {
    fileprivate func removing(_ name: String) -> JSONValue { .object((object ?? []).filter { $0.name != name }) }

    fileprivate func setting(_ name: String, _ value: JSONValue) -> JSONValue {
        .object((removing(name).object ?? []) + [Member(name, value)])
    }

    fileprivate func described(like other: JSONValue) -> JSONValue {
        other["description"].map { setting("description", $0) } ?? self
    }
}
