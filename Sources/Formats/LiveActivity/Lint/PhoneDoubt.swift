/// Something in a valid push that real iPhones reportedly drop, delay or play silently (Docs/APNs.md 4.10).
///
/// The reports contradict each other, so a doubt is only a note, and never a warning.
package enum PhoneDoubt: String, CaseIterable, Sendable {
    case alertWithoutTitle = "alert-without-title"
    case alertWithoutBody = "alert-without-body"
    case alertWithoutSound = "alert-without-sound"
    case alertOnEnd = "alert-on-end"
    case staleStart = "start-may-be-stale"
    case endWithoutState = "end-without-state"
    case lowPriority = "priority-5"

    /// The doubts that a payload alone gives rise to.
    package static func all(in payload: [UInt8]) -> [PhoneDoubt] {
        guard let aps = RawObject(RawObject(payload)?["aps"] ?? []) else { return [] }
        return all(
            isEnd: aps["event"]?.elementsEqual(#""end""#.utf8) == true, alert: aps["alert"] ?? [],
            hasState: aps["content-state"]?.first == UInt8(ascii: "{"))
    }

    /// The doubts about a payload that Carillon sends. It puts the alert of an end into an update.
    package static func remaining(in payload: [UInt8]) -> [PhoneDoubt] {
        let doubts: [PhoneDoubt] = all(in: payload)
        guard doubts.contains(.alertOnEnd) else { return doubts }
        let alert: [UInt8] = RawObject(RawObject(payload)?["aps"] ?? [])?["alert"] ?? []
        return doubts.filter { $0 != .alertOnEnd } + all(isEnd: false, alert: alert, hasState: true)
    }

    /// The doubts about a linted payload. A start is taken to be kept for half an hour, the default.
    package static func all(in payload: [UInt8], _ report: PayloadReport, nowMilliseconds: Int64) -> [PhoneDoubt] {
        guard report.isAcceptable else { return [] }
        let turnsStaleSoon: Bool = report.staleDateSeconds ?? .max < nowMilliseconds / 1_000 + 1_800
        return all(in: payload) + (report.event == .start && turnsStaleSoon ? [.staleStart] : [])
    }

    /// `alert` is the JSON of `aps.alert`, or empty.
    package static func all(isEnd: Bool, alert: [UInt8], hasState: Bool) -> [PhoneDoubt] {
        var doubts: [PhoneDoubt] = isEnd && !hasState ? [.endWithoutState] : []
        guard !alert.isEmpty, let value = try? JSONValue(parsing: alert.span), let fields = value.object else {
            return doubts
        }
        let isMeantToRing: Bool = fields.contains { $0.value != .null && $0.value != "" }
        if isEnd { return isMeantToRing ? doubts + [.alertOnEnd] : doubts }
        if value["title"] ?? .null == .null { doubts.append(.alertWithoutTitle) }
        if value["body"] ?? .null == .null { doubts.append(.alertWithoutBody) }
        if isMeantToRing, value["sound"]?.string ?? "" == "" { doubts.append(.alertWithoutSound) }
        return doubts
    }

    package var isOfIncompleteAlert: Bool { self == .alertWithoutTitle || self == .alertWithoutBody }

    /// The field of the payload, or the option, that the doubt is about.
    package var path: String {
        switch self {
        case .alertWithoutTitle: "aps.alert.title"
        case .alertWithoutBody: "aps.alert.body"
        case .alertWithoutSound: "aps.alert.sound"
        case .alertOnEnd: "aps.alert"
        case .staleStart: "stale_after_s"
        case .endWithoutState: "aps.content-state"
        case .lowPriority: "priority"
        }
    }

    /// What may happen, and the remedy. It advises turning on no setting, because a simulated phone or `lint` cannot
    /// know whether that is on already.
    package var text: String {
        switch self {
        case .alertWithoutTitle: "An iPhone may ignore a push whose alert has no title. Add a `title`."
        case .alertWithoutBody:
            "An iPhone may not ring for an alert without a body, and may drop such a start event. Add a `body`."
        case .alertWithoutSound:
            "An iPhone may neither ring nor vibrate for an alert without a sound. Set its `sound` to `default`."
        case .alertOnEnd:
            "An iPhone's card may not ring for the alert of an end. Carillon sends it in an update first, if the end "
                + "has a state and does not expire within 15 s."
        case .staleStart:
            "An iPhone that was offline may drop a start that is stale when it arrives. "
                + "Lower `start_expiration_s` so that the start expires before its stale date."
        case .endWithoutState: "An iPhone may ignore an end without a state. Pass the final state."
        case .lowPriority:
            "A locked iPhone may hold back updates of priority 5 for many minutes. "
                + "Pass `priority` 10 for the changes that must show at once."
        }
    }

    package var json: JSONValue {
        ["rule": .string(rawValue), "severity": "info", "path": .string(path), "text": .string(text)]
    }
}
