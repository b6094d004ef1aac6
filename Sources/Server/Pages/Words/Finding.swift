internal import LiveActivity

/// One statement about a key, a token or a start, with the next step. It says only what the nodes have recorded.
struct Finding {
    /// Whether it can explain a phone that is not updating.
    var isCause: Bool = true
    let fact: HTML
    var advice: String = ""
    var about: HTML = ""
}

extension Finding {
    /// The reason of a `refused` start that was never sent to APNs.
    private static let activitiesOff: String = "activities-off"

    /// The status of a channel or activity as a whole. `events` is its timeline, if that was fetched.
    init(key: KeyRow, events: [JSONValue], now: Int64) {
        if let problem = Self.failedStart(of: key, events: events) ?? Self.problem(of: key)
            ?? Self.audienceProblem(of: key)
        {
            self = problem
        } else if key.event == "end", key.unsent == nil {
            self.init(
                isCause: false, fact: "\(key.link) has ended.",
                advice: "To use the name again, publish with `begin=true`.")
        } else if key.event == "start", key.unsent == nil, let pending = Self.starts(of: key, in: "pending") {
            self.init(isCause: false, fact: pending.fact, advice: pending.advice)
        } else {
            self = Self.progress(of: key, now: now)
        }
    }

    /// The status of a token. `key` is nil for a token that belongs to the device.
    init(token: JSONValue, key: KeyRow?, app: String, now: Int64) {
        if let rejection = Self.rejection(token.text("quarantine"), app: app) {
            self = rejection
        } else if let key {
            let first = Finding(fact: "The first update for this token is still pending.")
            let isBehind: Bool = token["is_behind"]?.bool == true
            self = Self.problem(of: key) ?? (isBehind ? first : Self.progress(of: key, now: now))
        } else if token.text("kind") == "start" {
            let type: String = token.text("attributes_type").isEmpty ? "all types" : token.text("attributes_type")
            self.init(isCause: false, fact: "A push-to-start token is registered for \(type).")
        } else {
            self.init(isCause: false, fact: "A token for fallback notifications is registered.")
        }
    }

    /// The status of a push-to-start. `lacksToken` means that a complete search found no update token for it.
    init(start: JSONValue, key: KeyRow, lacksToken: Bool) {
        let state: String = start.text("reason") == Self.activitiesOff ? Self.activitiesOff : start.text("state")
        if state == "channel", let problem = Self.channelProblem(of: key) {
            self = problem
        } else if key.event == "end", state == "channel" || state == "pending" {
            self.init(isCause: false, fact: "APNs accepted the start. \(key.link) has ended since.")
        } else if state == "channel", key.event == "update", key.details["has_automatic_channel"] != nil {
            self = Self.problem(of: key) ?? Self.progress(of: key, now: 0)
        } else if state == "refused", ["expired", "ended", "unregistered"].contains(start.text("reason")) {
            self.init(fact: "The start was withdrawn before it was sent (\(start.text("reason"))).")
        } else if state == "sending", let problem = Self.stall(of: key) {
            self = problem
        } else if state == "joined", lacksToken, key.event != "end" {
            self.init(
                fact: "The device's update token for \(key.link) is no longer registered.",
                advice: "It was unregistered, or APNs reported it as invalid. The app must register a new token.")
        } else {
            let words = Words.start(state)
            let reason: HTML = start.text("reason").isEmpty ? "" : " <code>\(start.text("reason"))</code>"
            self.init(
                isCause: !["joined", "channel", "sending", "pending", "ended"].contains(state),
                fact: "\(words.fact)\(reason)",
                advice: state == "channel" ? Self.channelHint(key) : words.advice)
        }
    }

    private static func rejection(_ quarantine: String, app: String) -> Finding? {
        switch quarantine {
        case "wrong-environment":
            Finding(
                fact: "APNs rejected a token as invalid in this environment (BadDeviceToken).",
                advice: """
                    The token may be incomplete or from the other environment. \
                    Xcode debug builds use sandbox tokens; TestFlight and App Store builds use production tokens. \
                    Register the token with its `environment`, or check `environment` in `[app.\(app)]`. \
                    The token is retried when the app's settings change.
                    """)
        case "environment-unavailable":
            Finding(
                fact: "A token is in the app's other APNs environment, where pushes are failing.",
                advice: "Run `carillon status` for the reason. The token is retried every 10 s.")
        case "wrong-topic":
            Finding(
                fact: "APNs rejected a token that belongs to another app (DeviceTokenNotForTopic).",
                advice: "Compare `bundle_id` in `[app.\(app)]` with the app on the phone.")
        case "dead":
            Finding(fact: "APNs reported that a token is no longer valid.", advice: "The app must register a new one.")
        default: nil
        }
    }

    /// An earlier start that reached no device, which explains why a later event has no update token.
    private static func failedStart(of key: KeyRow, events: [JSONValue]) -> Finding? {
        guard key.isTokenless, key.event != "start" else { return nil }
        let state: String = "no-start-token"
        let count: Int64 = key.details.metric("start_counts", state)
        let isInTimeline: Bool = events.contains { $0.metric("instance") == key.instance && $0.text("reason") == state }
        guard count == key.details.metric("start_counts", "known"), count > 0 || isInTimeline else { return nil }
        return Finding(
            fact: "The start of \(key.link) was not delivered: \(Words.failure(state)).",
            advice: Words.start(state).advice)
    }

    /// A pending event that is late, or that APNs refuses because of the app's settings.
    private static func stall(of key: KeyRow) -> Finding? {
        guard let unsent = key.unsent else { return nil }
        if let advice = Words.settingsAdvice(key.deferral) {
            return Finding(
                fact: "APNs refused the \(key.latest) of \(key.link) (\(key.deferral)). It is being retried.",
                advice: "\(advice) Run `carillon doctor` to test the settings.")
        }
        guard key.isLate else { return nil }
        return Finding(
            fact: "The \(key.latest) of \(key.link) has been pending for \(Format.duration(unsent)).",
            advice: key.waitAdvice)
    }

    /// A problem with the key's latest event.
    private static func problem(of key: KeyRow) -> Finding? {
        if let found = stall(of: key) { return found }
        if key.details["is_start_superseded"]?.bool == true {
            return Finding(
                fact: "The start of \(key.link) was superseded by a later event before it was sent.",
                advice: "Publish the start again with a new event ID. On release 0.2, end the activity first.")
        }
        // A start keeps the outcome of its first pass, although devices can be started later.
        if key.event == "start", key.reason == "no-follower" || key.reason == "no-start-token" {
            let reached: [String] = ["pending", "overdue", "joined", "channel", "dismissed", "ended"]
            if reached.contains(where: { key.details.metric("start_counts", $0) > 0 }) { return nil }
        }
        if key.event == "start", key.reason == "no-follower" {
            return Finding(
                fact: "No device followed the topics of \(key.link) when its start was due.",
                advice: "Check each topic with `carillon topic show`. Devices that follow one later are still started.")
        }
        if key.miss != nil, let off = starts(of: key, in: activitiesOff),
            key.details.metric("start_counts", activitiesOff) == key.details.metric("start_counts", "known")
        {
            return off
        }
        if let miss = key.miss {
            let hint: String = key.isTokenless && key.outcome != "failed" ? channelHint(key) : ""
            return Finding(
                fact: "The \(key.latest) of \(key.link) \(key.reach): \(miss).",
                advice: hint.isEmpty ? key.remedy : hint)
        }
        if !key.newChannelID.isEmpty {
            return Finding(fact: "APNs lost the channel of \(key.link). It has a new ID.", advice: key.channelAdvice)
        }
        if !key.undecodable.isEmpty {
            return Finding(
                fact: "\(key.typeName) cannot decode the latest state of \(key.link).", advice: key.undecodable)
        }
        guard key.outcome == "unknown" else { return nil }
        return Finding(
            fact: "It is unknown whether APNs accepted the \(key.latest) of \(key.link).",
            advice: "If the phone is out of date, publish the state again with a new event ID.")
    }

    /// A problem with some of the key's devices, which the outcome of its latest event does not show.
    private static func audienceProblem(of key: KeyRow) -> Finding? {
        if let found = channelProblem(of: key) ?? rejection(key.details.text("quarantine"), app: key.app) {
            return found
        }
        guard key.event != "end" else { return nil }
        for state in ["refused", "limited", "no-start-token", "overdue", "unknown"] {
            if let found = starts(of: key, in: state) { return found }
        }
        return nil
    }

    private static func starts(of key: KeyRow, in state: String) -> Finding? {
        let unsent: Int64 = state == "refused" ? key.details.metric("start_counts", activitiesOff) : 0
        let count: Int64 = key.details.metric("start_counts", state) - unsent
        guard count > 0 else { return nil }
        let words = Words.start(state)
        return Finding(fact: "\(Format.count(count, "device")): \(words.fact)", advice: words.advice)
    }

    private static func channelProblem(of key: KeyRow) -> Finding? {
        guard key.details["is_input_channel_unknown"]?.bool == true else { return nil }
        return Finding(
            fact: "The start of \(key.link) names a channel that this cluster does not know.",
            advice: "Set `input-push-channel` to an ID from `carillon channel list --app \(key.app)`.")
    }

    private static func channelHint(_ key: KeyRow) -> String {
        guard key.details.metric("start_counts", "channel") > 0, key.details["has_automatic_channel"] == nil else {
            return ""
        }
        return "Updates for this activity must be published to its channel. Check that channel by its name, too."
    }

    private static func progress(of key: KeyRow, now: Int64) -> Finding {
        guard !key.event.isEmpty else { return Finding(isCause: false, fact: "\(key.link) has no events yet.") }
        let event: HTML = "\(key.latest) of \(key.link)"
        let age: String =
            key.acceptedAt.flatMap { now > 0 ? ", published \(Format.duration(now - $0)) ago" : nil } ?? ""
        let fact: HTML =
            if key.unsent != nil {
                "The \(event) is pending: \(key.wait)."
            } else if key.outcome == "apns_accepted" {
                "APNs accepted the \(event)\(age)."
            } else if key.event == "start", key.outcome == "failed" {
                "APNs accepted the \(event) for devices that registered after it was due."
            } else {
                "No response from APNs is on record for the \(event)\(age)."
            }
        return Finding(isCause: false, fact: fact, advice: channelHint(key))
    }
}
