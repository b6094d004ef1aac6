internal import LiveActivity

/// The OpenAPI document from which backends generate their clients. It has the routes with a `BackendOperation`, each
/// with one JSON body and one response. It is OpenAPI 3.0, which more generators support than 3.1.
enum BackendDescription {
    static let document: [UInt8] = Array(root.pretty.utf8) + [UInt8(ascii: "\n")]

    /// An operation with more parameters asks generators to pass them as one object instead of by position.
    private static let positionalParametersMax: Int = 6

    private static var root: JSONValue {
        let routes: [Route] = Route.all.filter { $0.backend != nil }
        let schemas = BackendSchemas(
            requests: routes.compactMap { $0.requestContent.first?.schema },
            responses: [.problem] + routes.compactMap { $0.responseContent.first?.schema })
        let operations: [(route: Route, json: JSONValue)] = routes.compactMap { route in
            route.backend.map { (route, operation(route, named: $0, schemas)) }
        }
        return [
            "openapi": "3.0.3",
            "info": [
                "title": "Carillon", "version": "1",
                "description": "The routes that a backend needs. /v1/openapi.json describes the whole API.",
                "license": ["name": "Apache-2.0"],
            ],
            "servers": [["url": "/"]],
            "security": [["token": []]],
            "tags": .array(BackendOperation.Tag.allCases.map { ["name": .string($0.rawValue)] }),
            "paths": Description.paths(operations),
            "components": [
                "securitySchemes": ["token": ["type": "http", "scheme": "bearer"]],
                "schemas": schemas.definitions,
            ],
        ]
    }

    private static func operation(_ route: Route, named name: BackendOperation, _ schemas: BackendSchemas) -> JSONValue
    {
        let parameters: [JSONValue] = Description.parameters(route).map { parameter in
            let fields: [JSONValue.Member] = parameter.object ?? []
            return .object(fields.map { $0.name == "schema" ? .init("schema", schemas.request($0.value)) : $0 })
        }
        var members: [JSONValue.Member] = [
            .init("operationId", .string(name.id)), .init("tags", [.string(name.tag.rawValue)]),
            .init("summary", .string(route.summary)), .init("parameters", .array(parameters)),
        ]
        if parameters.count > positionalParametersMax { members.append(.init("x-group-parameters", true)) }
        if let (type, schema) = route.requestContent.first {
            let body: JSONValue = ["required": true, "content": content(type, schemas.request(schema.json))]
            members.append(.init("requestBody", body))
        }
        let successes: [JSONValue.Member] = route.responseContent.prefix(1).map { type, schema in
            let body: JSONValue = content(type, schemas.response(schema.json))
            return .init("\(route.success)", ["description": .string(route.summary), "content": body])
        }
        let problem: JSONValue = content("application/problem+json", schemas.response(Schema.problem.json))
        let error: JSONValue.Member = .init("default", ["description": "Error", "content": problem])
        return .object(members + [.init("responses", .object(successes + [error]))])
    }

    private static func content(_ type: String, _ schema: JSONValue) -> JSONValue {
        .object([JSONValue.Member(type, ["schema": schema])])
    }
}
