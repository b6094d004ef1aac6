internal import Codes
internal import LiveActivity
internal import Wire

/// Turns the repeatable `topic`, `user` and `device` query parameters of a publish into header fields.
struct AudienceQuery {
    /// The parameter that only the query has.
    static let topic: Member = Member(
        name: "topic", kind: .array(.text(128)), meaning: "For a start: the devices that follow these topics.")

    /// The audience lists, which only an event in a batch can have.
    static let lineMembers: [Member] = [
        Member(name: "topics", kind: topic.kind, meaning: topic.meaning),
        Member(name: "users", kind: .array(.text(128)), meaning: "For a start: all devices of these users."),
        Member(name: "devices", kind: .array(.object(pair)), meaning: "For a start: these devices."),
    ]
    private static let pair: [Member] = [
        .text("user", 128, "Your ID for the user."), .text("device", 128, "Your ID for the device.", required: true),
    ]

    private var values: [String: [String]] = [:]

    /// Keeps the parameter and returns true if it names a part of the audience.
    mutating func take(_ name: String, _ value: String) -> Bool {
        guard name == "topic" || name == "user" || name == "device" else { return false }
        values[name, default: []].append(value)
        return true
    }

    /// Writes the fields, or returns a refusal.
    func write(into json: inout JSONWriter) -> HTTPResponse? {
        guard !values.isEmpty else { return nil }
        let (topics, users, devices) = (values["topic"] ?? [], values["user"] ?? [], values["device"] ?? [])
        if topics.isEmpty, users.count <= 1, devices.count <= 1 {
            if let user = users.first { json.member("user", user) }
            if let device = devices.first { json.member("device", device) }
            return nil
        }
        for name in ["topic", "user", "device"] where values[name]?.contains("") == true {
            return HTTPResponse(refusing: .badField, "`\(name)` is empty: give a name, or omit it", field: name)
        }
        guard let audience = Audience(pairing: users, with: devices) else {
            let text: String =
                "Cannot pair \(users.count) users with \(devices.count) devices: "
                + "give one `user` for all devices, or one for each `device`"
            return HTTPResponse(refusing: .badField, text, field: "device")
        }
        let pairs: [JSONValue] = audience.devices.map {
            ["user": $0.user.isEmpty ? JSONValue.null : .string($0.user), "device": .string($0.device)]
        }
        let lists: [(String, [JSONValue])] = [
            ("topics", topics.map(JSONValue.string)), ("users", audience.users.map(JSONValue.string)),
            ("devices", pairs),
        ]
        for (name, list) in lists {
            json.name(name)
            json.value(.array(list))
        }
        return nil
    }
}
