internal import LiveActivity
internal import Wire

/// The schemas of each route's request and response bodies, by media type. JSON comes first, because OpenAPI client
/// generators use the first type.
extension Route {
    typealias Content = [(type: String, schema: Schema)]

    private static let json: String = "application/json"
    private static let lines: Content = [("application/x-ndjson", .text.meaning("One object per line."))]
    private static let frames: Content = [(FrameEnvelope.contentType, .text.with("format", "binary"))]

    var requestContent: Content {
        switch body {
        case .none: return []
        // Lint routes take any JSON, because their purpose is to diagnose bad payloads.
        case .payload where !takesEventID: return [(Self.json, .anything)]
        case .payload:
            let text: String = #"To add a timeline, send `{"payload":…,"timeline":[…]}` with the fields of `Event`."#
            return [(Self.json, Schema.payload.meaning(text))]
        case .put: return [(Self.json, self === Self.end ? .endRequest : .putRequest)]
        case .members(let members): return [(Self.json, record(members))]
        case .records(let members): return [(Self.json, .either(record(members), .list(record(members))))] + Self.lines
        case .lines: return [(Self.json, self === Self.putBatch ? Schema.putBatch : Schema.batch)] + Self.lines
        case .source: return [("text/plain", .text.meaning("Swift source."))]
        case .envelope: return Self.frames
        }
    }

    var responseContent: Content {
        switch work {
        case .command: [(Self.json, commandResponse)]
        case .put: [(Self.json, .putAck)]
        case .events: [(Self.json, Schema.batchResult)] + Self.lines
        case .lint: [(Self.json, .lintReport)]
        case .envelope: Self.frames
        case .receipts, .changes: [("text/event-stream", .text)]
        case .schema, .description, .backendDescription, .code, .budget, .log: [(Self.json, .anyObject)]
        }
    }

    /// The route's producer-protocol command and action, such as `devices list`. Empty if it has no command.
    private var command: String {
        guard case .command(let name, let fixed) = work else { return "" }
        return fixed["action"].map { "\(name) \($0)" } ?? name
    }

    private var isAboutActivity: Bool { parts.contains(.member("activity")) }

    private func record(_ members: [RouteMember]) -> Schema {
        let token: String = isAboutActivity ? "UpdateToken" : "DeviceToken"
        let names: [String: String] = [
            "devices update": "DeviceUpdate", "devices remove": "SignOut", "devices erase": "Erasure",
            "register": token, "unregister": token + "Removal", "cards restart": "CardHolder",
            "cards end": "CardHolder", "cards check": "CardCheck", "schedule move": "ScheduleMove",
            "schedule cancel": "ScheduleCancellation",
        ]
        let schema: Schema = .request(members)
        return names[command].map(schema.named) ?? schema
    }

    private var commandResponse: Schema {
        switch command {
        case "publish": .ack
        case "status": .eventOutcome
        case "get": .state
        case "activity": .activity
        case "activities": .activityPage
        case "register" where isAboutActivity: .either(.registered, .bulkResult)
        case "unregister" where !isAboutActivity: .either(.registered, .removed)
        case "register", "unregister", "forget": .registered
        case "devices update": .bulkResult
        case "devices remove", "devices erase": .removed
        case "devices list": .devicePage
        case "devices topic": .topic
        case "cards restart", "cards end": .changedCards
        case "cards check": .verdict
        case "schedule move", "schedule cancel": .changedStarts
        case "channel create", "channel show", "channel restore": .channel
        case "channel list", "channel reconcile": .channelPage
        default: .anyObject
        }
    }
}
