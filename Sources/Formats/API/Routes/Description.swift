internal import LiveActivity

/// The OpenAPI 3.1 document, generated from the route table so that the two cannot disagree.
enum Description {
    static let document = Array(root.pretty.utf8) + [UInt8(ascii: "\n")]

    /// Groups operations by path and method.
    static func paths(_ operations: [(route: Route, json: JSONValue)]) -> JSONValue {
        var paths: [JSONValue.Member] = []
        for (route, json) in operations {
            let operation = JSONValue.Member(route.method.rawValue.lowercased(), json)
            if let index = paths.firstIndex(where: { $0.name == route.path }) {
                paths[index].value = .object((paths[index].value.object ?? []) + [operation])
            } else {
                paths.append(.init(route.path, .object([operation])))
            }
        }
        return .object(paths)
    }

    private static var root: JSONValue {
        [
            "openapi": "3.1.0",
            "info": [
                "title": "Carillon", "version": "1",
                "description": .string(
                    "Publish iOS Live Activity updates. Docs/Protocol/HTTP.md describes the fields. "
                        + "Generate a backend's client from /v1/openapi-backend.json."),
                "license": ["name": "Apache-2.0", "identifier": "Apache-2.0"],
            ],
            "servers": [["url": "/"]],
            "security": [["token": []]],
            "paths": paths(Route.all.map { ($0, operation($0)) }),
            "components": [
                "securitySchemes": ["token": ["type": "http", "scheme": "bearer"]],
                "schemas": definitions,
            ],
        ]
    }

    private static var definitions: JSONValue {
        let used: [Schema] = [.problem] + Route.all.flatMap { $0.requestContent + $0.responseContent }.map(\.schema)
        var seen: Set<JSONValue.Member> = []
        return .object(used.flatMap(\.definitions).filter { seen.insert($0).inserted }.sorted { $0.name < $1.name })
    }

    private static func operation(_ route: Route) -> JSONValue {
        var members: [JSONValue.Member] = [
            .init("operationId", .string(identifier(route))), .init("summary", .string(route.summary)),
            .init("parameters", .array(parameters(route))),
        ]
        if let body = body(route) { members.append(.init("requestBody", body)) }
        members.append(.init("responses", responses(route)))
        if route.isOpen { members.append(.init("security", [])) }
        return .object(members)
    }

    /// The operation ID, such as `post-apps-channels-events`.
    private static func identifier(_ route: Route) -> String {
        let words = route.parts.dropFirst().compactMap { part in
            if case .word(let word) = part { return word.split(separator: ".").first.map(String.init) }
            return nil
        }
        let last = route.parts.last.map { if case .member = $0 { "-one" } else { "" } } ?? ""
        return ([route.method.rawValue.lowercased()] + words).joined(separator: "-") + last
    }

    /// The maximum length in bytes of each path parameter, by name. Those that are not listed may have 200.
    private static let bytesMax: [String: Int64] = ["id": 255, "app": 128, "node": 64, "topic": 128]

    /// The route's path, header and query parameters.
    static func parameters(_ route: Route) -> [JSONValue] {
        var all: [JSONValue] = []
        for case .member(let name) in route.parts {
            all.append([
                "name": .string(name), "in": "path", "required": true,
                "schema": ["type": "string", "minLength": 1, "maxLength": .integer(bytesMax[name] ?? 200)],
            ])
        }
        if route.takesEventID {
            all.append([
                "name": "Idempotency-Key", "in": "header", "required": true,
                "description": "The event ID. A retry with the same ID is not sent to devices again.",
                "schema": ["type": "string", "minLength": 1, "maxLength": 255],
            ])
        }
        if route.publishes { all += APNsHeaders.members.map { parameter($0, in: "header") } }
        if route.publishes || route.takesPut { all.append(parameter(WaitPreference.member, in: "header")) }
        return all + route.query.map { parameter($0, in: "query", repeats: route.repeats($0.name)) }
    }

    private static func parameter(_ member: RouteMember, in place: String, repeats: Bool = false) -> JSONValue {
        var schema = Schema(member.kind)
        if repeats, case .text = member.kind { schema = .either(.list(schema), schema) }
        return [
            "name": .string(member.name), "in": .string(place), "required": .bool(member.isRequired),
            "description": .string(member.meaning), "schema": schema.json,
        ]
    }

    private static func body(_ route: Route) -> JSONValue? {
        let note: String
        switch route.body {
        case .none: return nil
        case .records: note = "Objects succeed or fail independently: check `refused` and `errors` in the response."
        case .lines: note = "Events succeed or fail independently. NDJSON, or a bare array of events, gets NDJSON back."
        default: return ["required": .bool(route !== Route.end), "content": content(route.requestContent)]
        }
        return ["required": true, "description": .string(note), "content": content(route.requestContent)]
    }

    private static func content(_ forms: Route.Content) -> JSONValue {
        .object(forms.map { JSONValue.Member($0.type, ["schema": $0.schema.json]) })
    }

    private static func responses(_ route: Route) -> JSONValue {
        let success: JSONValue = ["description": .string(route.summary), "content": content(route.responseContent)]
        let error: JSONValue = ["description": "Error", "content": content([("application/problem+json", .problem)])]
        return .object([.init("\(route.success)", success), .init("default", error)])
    }
}
