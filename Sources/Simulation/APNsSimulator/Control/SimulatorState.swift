package import LiveActivity

/// A snapshot of the simulator, returned by `SimulatorControl.state`.
package struct SimulatorState: Sendable, Hashable {
    /// What the activities of a channel or of an app's tokens show.
    package struct Shown: Sendable, Hashable {
        /// Activities that show the same timestamp and content.
        package struct Group: Sendable, Hashable {
            /// Their timestamp; nil: they show nothing.
            package let timestampSeconds: Int64?
            /// How many of the activities are on online devices.
            package let online: Int
            /// Offline.
            package let offline: Int
            /// Ended.
            package let ended: Int
        }

        /// Activities on devices that are online.
        package let online: Int
        /// Offline.
        package let offline: Int
        /// Ended.
        package let ended: Int
        /// Online ones that show the newest timestamp that APNs accepted for them.
        package let currentOnline: Int
        /// The newest content state shown, nil when nothing is shown.
        package let newestState: JSONValue?
        /// What they show, newest timestamp first; only the newest groups.
        package let groups: [Group]
    }

    /// One channel.
    package struct Channel: Sendable, Hashable {
        /// Channel ID.
        package let id: String
        /// Bundle ID.
        package let app: String
        /// Storage policy, 0 or 1.
        package let policy: Int
        /// Messages accepted.
        package let accepted: Int
        /// What devices show.
        package let shown: Shown
    }

    /// The activity tokens of one app.
    package struct Tokens: Sendable, Hashable {
        /// Bundle ID.
        package let app: String
        /// How many.
        package let count: Int
        /// Messages accepted.
        package let accepted: Int
        /// What devices show.
        package let shown: Shown
    }

    /// Devices.
    package let devices: Int
    /// Devices that are online.
    package let devicesOnline: Int
    /// Channels of all apps.
    package let channelCount: Int
    /// Counters by name, as in Docs/Simulator.md: `went_back`, `rang_twice`, `decode_failures` …
    package let counters: [String: Int]
    /// Error answers by reason.
    package let refusedByReason: [String: Int]
    /// Channels, as many as asked for.
    package let channels: [Channel]
    /// Tokens of each app that has activities with tokens.
    package let tokensByApp: [Tokens]

    /// A counter by its name; 0 for one that does not exist.
    package func counter(_ name: String) -> Int { counters[name] ?? 0 }
}

extension SimulatorState {
    init(_ value: JSONValue) {
        devices = value.count("devices")
        devicesOnline = value.count("devices_online")
        channelCount = value.count("channel_count")
        counters = (value["counters"] ?? .null).counts
        refusedByReason = (value["counters"]?["refused_by_reason"] ?? .null).counts
        channels = (value["channels"]?.array ?? []).map(Channel.init)
        tokensByApp = (value["tokens_by_app"]?.array ?? []).map(Tokens.init)
    }
}

extension SimulatorState.Channel {
    init(_ value: JSONValue) {
        id = value["id"]?.string ?? ""
        app = value["app"]?.string ?? ""
        policy = value.count("policy")
        accepted = value.count("accepted")
        shown = SimulatorState.Shown(value["shown"] ?? .null)
    }
}

extension SimulatorState.Tokens {
    init(_ value: JSONValue) {
        app = value["app"]?.string ?? ""
        count = value.count("activity_tokens")
        accepted = value.count("accepted")
        shown = SimulatorState.Shown(value["shown"] ?? .null)
    }
}

extension SimulatorState.Shown {
    init(_ value: JSONValue) {
        online = value.count("online")
        offline = value.count("offline")
        ended = value.count("ended")
        currentOnline = value.count("current_online")
        // A plain `nil` would become `JSONValue.null` here.
        newestState = value["newest_state"].flatMap { $0 == JSONValue.null ? Optional<JSONValue>.none : $0 }
        groups = (value["groups"]?.array ?? []).map { group in
            Group(
                timestampSeconds: group["stamp"]?.integer, online: group.count("online"),
                offline: group.count("offline"),
                ended: group.count("ended"))
        }
    }
}

extension JSONValue {
    fileprivate func count(_ name: String) -> Int { Int(self[name]?.integer ?? 0) }

    fileprivate var counts: [String: Int] {
        var counts: [String: Int] = [:]
        for member in object ?? [] {
            if let number = member.value.integer { counts[member.name] = Int(number) }
        }
        return counts
    }
}
