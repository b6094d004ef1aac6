internal import LiveActivity
internal import Wire

/// The OpenAPI 3.1 document, generated from the route table so that the two cannot disagree.
enum Description {
    static let document = Array(root.pretty.utf8) + [UInt8(ascii: "\n")]

    private static var root: JSONValue {
        var paths: [JSONValue.Member] = []
        for route in Route.all {
            let operation = JSONValue.Member(route.method.rawValue.lowercased(), Self.operation(route))
            if let index = paths.firstIndex(where: { $0.name == route.path }) {
                paths[index].value = .object((paths[index].value.object ?? []) + [operation])
            } else {
                paths.append(.init(route.path, .object([operation])))
            }
        }
        return [
            "openapi": "3.1.0",
            "info": [
                "title": "Carillon", "version": "1",
                "description":
                    "Publish iOS Live Activity updates. Docs/Protocol/HTTP.md describes the fields.",
                "license": ["name": "Apache-2.0", "identifier": "Apache-2.0"],
            ],
            "servers": [["url": "/"]],
            "security": [["token": []]],
            "paths": .object(paths),
            "components": [
                "securitySchemes": ["token": ["type": "http", "scheme": "bearer"]],
                "schemas": ["Problem": problem],
            ],
        ]
    }

    private static let problem: JSONValue = [
        "type": "object", "required": ["type", "title", "status", "detail", "code"],
        "properties": [
            "type": ["type": "string", "description": "Path that explains the code."], "title": ["type": "string"],
            "status": ["type": "integer"], "detail": ["type": "string"], "code": ["type": "string"],
            "field": ["type": "string", "description": "The invalid field, or the limit that was reached."],
            "retry_ms": [
                "type": "integer", "description": "Milliseconds until a retry. Absent if retrying cannot help.",
            ],
            "findings": ["type": "array", "items": ["type": "object"]],
        ],
    ]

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

    /// The maximum lengths of path parameters; the default is 200.
    private static let bytesMax: [String: Int64] = ["id": 64, "app": 128, "node": 64, "topic": 128]

    private static func parameters(_ route: Route) -> [JSONValue] {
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
                "schema": ["type": "string", "minLength": 1, "maxLength": 64],
            ])
        }
        if route.publishes {
            all += (APNsHeaders.members + [WaitPreference.member]).map { parameter($0, in: "header") }
        }
        return all + route.query.map { parameter($0, in: "query") }
    }

    private static func parameter(_ member: Member, in place: String) -> JSONValue {
        [
            "name": .string(member.name), "in": .string(place), "required": .bool(member.isRequired),
            "description": .string(member.meaning), "schema": schema(member.kind),
        ]
    }

    private static func schema(_ kind: Member.Kind) -> JSONValue {
        switch kind {
        case .text(let most): ["type": "string", "maxLength": .count(most)]
        case .integer(let range):
            ["type": "integer", "minimum": .integer(range.lowerBound), "maximum": .integer(range.upperBound)]
        case .flag: ["type": "boolean"]
        case .array(let element): ["type": "array", "items": schema(element)]
        case .object(let members): object(members)
        case .word(let words): ["type": "string", "enum": .array(words.map { .string($0) })]
        }
    }

    private static func object(_ members: [Member]) -> JSONValue {
        let properties = members.map { member in
            JSONValue.Member(
                member.name,
                .object((schema(member.kind).object ?? []) + [.init("description", .string(member.meaning))]))
        }
        return [
            "type": "object", "additionalProperties": false,
            "required": .array(members.filter(\.isRequired).map { .string($0.name) }),
            "properties": .object(properties),
        ]
    }

    private static func body(_ route: Route) -> JSONValue? {
        switch route.body {
        case .none: nil
        // Lint routes take any JSON, because their purpose is to diagnose bad payloads.
        case .payload where !route.takesEventID: content("application/json", .object([]))
        case .payload:
            content(
                "application/json", ["type": "object", "required": ["aps"], "properties": ["aps": ["type": "object"]]])
        case .members(let members): content("application/json", object(members))
        case .source: content("text/plain", ["type": "string", "description": "Swift source."])
        case .lines: batch
        case .envelope: content(FrameEnvelope.contentType, ["type": "string", "format": "binary"])
        case .records(let members): records(object(members))
        }
    }

    private static func records(_ record: JSONValue) -> JSONValue {
        [
            "required": true,
            "description": "Objects succeed or fail independently: check `refused` and `errors` in the response.",
            "content": [
                "application/json": ["schema": record],
                "application/x-ndjson": ["schema": ["type": "string", "description": "One object per line."]],
            ],
        ]
    }

    private static var batch: JSONValue {
        let event: JSONValue = ["type": "object", "required": ["id", "payload"]]
        let fields = Route.lineMembers.map { "`\($0.name)`" }.joined(separator: ", ")
        return [
            "required": true,
            "description": .string("An event has `payload` and the fields \(fields). The body may be gzipped."),
            "content": [
                "application/x-ndjson": ["schema": ["type": "string", "description": "One event per line."]],
                "application/json": ["schema": ["type": "array", "items": event]],
            ],
        ]
    }

    private static let acknowledgement: JSONValue = [
        "type": "object",
        "properties": [
            "warnings": [
                "type": "array", "items": ["type": "object"],
                "description": "Why the accepted event may not do what you intend: `rule`, `path` and `text`.",
            ],
            "outcome": outcome("The final outcome, if `Prefer: wait` was sent and it was known in time."),
            "reason": ["type": "string", "description": "Why the outcome is `failed`."],
            "activity_outcome": outcome("The activity's outcome, for an event to a channel and an activity."),
        ],
    ]

    private static func outcome(_ description: String) -> JSONValue {
        let words: [JSONValue] = Outcome.allCases.filter(\.isFinal).map { .string($0.rawValue) }
        return ["type": "string", "enum": .array(words), "description": .string(description)]
    }

    private static func content(_ type: String, _ schema: JSONValue) -> JSONValue {
        ["required": true, "content": .object([.init(type, ["schema": schema])])]
    }

    private static func responses(_ route: Route) -> JSONValue {
        let type: String
        let schema: JSONValue
        switch route.work {
        case .events: (type, schema) = ("application/x-ndjson", ["type": "string"])
        case .envelope: (type, schema) = (FrameEnvelope.contentType, ["type": "string", "format": "binary"])
        case .receipts, .changes: (type, schema) = ("text/event-stream", ["type": "string"])
        case .command("publish", _): (type, schema) = ("application/json", acknowledgement)
        case .command, .lint, .schema, .description, .code, .budget:
            (type, schema) = ("application/json", ["type": "object"])
        }
        return .object([
            .init(
                "\(route.success)",
                ["description": .string(route.summary), "content": .object([.init(type, ["schema": schema])])]),
            .init(
                "default",
                [
                    "description": "Error",
                    "content": ["application/problem+json": ["schema": ["$ref": "#/components/schemas/Problem"]]],
                ]),
        ])
    }
}
