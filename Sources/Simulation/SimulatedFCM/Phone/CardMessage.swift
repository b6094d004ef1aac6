/// The fields of one of Carillon's FCM data messages. Dates and the timestamp are seconds since 1970.
struct CardMessage {
    enum Kind: String {
        case start, update, check, end, remove
    }

    let kind: Kind
    let activity: String
    let instance: UInt64
    let began: Int64?
    let timestamp: Int64
    let generation: Int
    let floor: Int
    let type: String?
    let attributes: String?
    let state: String?
    let alert: String?
    let staleDate: Int64?
    let dismissalDate: Int64?

    /// Returns nil if the message is not Carillon's, lacks a required field, or has a date that is not digits.
    init?(_ data: [String: String]) {
        func number<Number: FixedWidthInteger>(_ key: String) -> Number? { data[key].flatMap { Number($0) } }
        guard let kind: Kind = data["carillon"].flatMap(Kind.init), let activity: String = data["activity"],
            let instance: UInt64 = number("instance"), let generation: Int = number("generation"),
            let timestamp: Int64 = number("timestamp") ?? (kind == .remove ? 0 : nil), timestamp >= 0,
            data["state"] != nil || kind != .start && kind != .update,
            ["stale_date", "dismissal_date"].allSatisfy({ data[$0] == nil || number($0) ?? Int64(-1) >= 0 })
        else { return nil }
        self.kind = kind
        self.activity = activity
        self.instance = instance
        self.timestamp = timestamp
        self.generation = generation
        began = number("began")
        floor = number("floor") ?? 0
        type = data["type"]
        attributes = data["attributes"]
        state = data["state"]
        alert = data["alert"]
        staleDate = number("stale_date")
        dismissalDate = number("dismissal_date")
    }
}
