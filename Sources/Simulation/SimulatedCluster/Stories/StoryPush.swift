internal import LiveActivity

/// A push that APNs has accepted, as a phone reads it.
struct StoryPush {
    /// The token or channel ID.
    let address: String
    let expirationSeconds: Int64
    let root: JSONValue
    private let aps: JSONValue

    init(to address: String, body: [UInt8], expirationSeconds: Int64 = 0) {
        self.address = address
        self.expirationSeconds = expirationSeconds
        root = (try? JSONValue(parsing: body.span)) ?? .null
        aps = root["aps"] ?? .null
    }

    var isStart: Bool { aps["event"]?.string == "start" }
    var isEnd: Bool { aps["event"]?.string == "end" }
    var isFallback: Bool { aps["event"] == nil }
    /// An end that takes the card off the Lock Screen at once, as after a renewal or a sign-out.
    var isRemoval: Bool { isEnd && date ?? .max < timestamp - 1_800 }
    var timestamp: Int64 { aps["timestamp"]?.integer ?? 0 }
    /// The dismissal date of an end, and otherwise the stale date.
    var date: Int64? { aps[isEnd ? "dismissal-date" : "stale-date"]?.integer }
    var hasAlert: Bool { aps["alert"]?["title"]?.string?.isEmpty == false }
    var channel: String? { aps["input-push-channel"]?.string }
    var label: JSONValue? { aps["attributes"]?["carillon"] }
    /// The number that a backend has put into a start's attributes.
    var startNumber: Int? { aps["attributes"]?["start"]?.integer.map { Int($0) } }
    var generation: UInt16 { UInt16(clamping: label?["generation"]?.integer ?? 0) }

    /// The index of the activity, and the number of the event whose state or fallback this is.
    var activity: Int? { field("a", orAlert: "title") }
    var number: Int? { field("n", orAlert: "body") }
    /// The number in its alert, which may be another event's than its state.
    var alertNumber: Int? { aps["alert"]?["body"]?.string.flatMap { Int($0) } }

    private func field(_ name: String, orAlert part: String) -> Int? {
        if isFallback { return aps["alert"]?[part]?.string.flatMap { Int($0) } }
        return aps["content-state"]?[name]?.integer.map { Int($0) }
    }
}
