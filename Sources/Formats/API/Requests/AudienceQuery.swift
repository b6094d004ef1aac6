internal import Codes
internal import LiveActivity
internal import Wire

/// Turns the repeatable `topic`, `user` and `device` query parameters of a publish into header fields.
struct AudienceQuery {
    /// The parameters that may be repeated.
    static let names: [String] = ["topic", "user", "device"]

    /// The `topic` query parameter. An event in a batch uses `topics` instead.
    static let topic = RouteMember(
        name: "topic", kind: .array(.text(128)), meaning: "For a start: the devices that follow these topics.")

    /// The `topics`, `users` and `devices` fields, with which an event in a batch names a start's audience.
    static let lineMembers: [RouteMember] = [
        RouteMember(name: "topics", kind: topic.kind, meaning: topic.meaning),
        RouteMember(name: "users", kind: .array(.text(128)), meaning: "For a start: all devices of these users."),
        RouteMember(name: "devices", kind: .array(.object(pair)), meaning: "For a start: these devices."),
    ]
    static let pair: [RouteMember] = [
        .text("user", 128, "Your ID for the user."), .text("device", 128, "Your ID for the device.", required: true),
    ]

    private var values: [String: [String]] = [:]

    /// Stores a `topic`, `user` or `device` query parameter and returns true. Returns false for any other name.
    mutating func accept(_ name: String, _ value: String) -> Bool {
        guard Self.names.contains(name) else { return false }
        values[name, default: []].append(value)
        return true
    }

    /// Writes the stored parameters as fields of the publish header. Returns nil on success, or an error response if a
    /// value is empty or the users cannot be paired with the devices.
    func write(into json: inout JSONWriter) -> HTTPResponse? {
        guard !values.isEmpty else { return nil }
        let topics = values["topic"] ?? []
        let users = values["user"] ?? []
        let devices = values["device"] ?? []
        if topics.isEmpty, users.count <= 1, devices.count <= 1 {
            if let user = users.first { json.member("user", user) }
            if let device = devices.first { json.member("device", device) }
            return nil
        }
        for name in Self.names where values[name]?.contains("") == true {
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
