import CarillonPrimitives
import Codes
package import LiveActivity

/// The data message that stands for a Live Activity push on Android (Docs/Protocol/Android.md).
package struct FCMMessage {
    /// FCM's limit on the total size of the keys and values in a message's `data`.
    package static let bytesMax: Int = 4_096
    package static let fleetingSeconds: Int64 = 60
    /// From this age on, an update gets its full TTL instead of `fleetingSeconds`, because the resend
    /// (`Offer.Subject.reminder`) that would replace it may already have happened.
    private static let fleetingAgeSecondsMax: Int64 = 45
    /// For how long a phone keeps a card that gets no message.
    package static let cardSeconds: Int64 = 48 * 3_600
    private static let storedSecondsMax: Int64 = 2_419_200
    /// The shortest time for which a card stays after an end with an alert, because a phone sounds an alert only for a
    /// card that it shows.
    private static let alertSeconds: Int64 = 15
    /// The latest stale or dismissal date that is sent: the end of the year 9999, in seconds since 1970.
    private static let dateMax: Double = 253_402_300_799
    /// An upper bound on the bytes that a message's keys and numbers add to the payload.
    private static let additionsMax: Int = 250

    package private(set) var data: [(key: String, value: String)] = []
    package let isHighPriority: Bool
    package let ttlSeconds: Int64
    private var isWhole: Bool = true

    /// Builds the message; nil if the item has no envelope, or is a start that is too large.
    ///
    /// To fit, any event but a start drops the attributes. The stale date goes next, since it may be only a default. An
    /// update or end then drops its state and its alert too, if necessary. Such an update asks the phone to fetch it.
    package init?(_ item: PushItem, nowSeconds: Int64) {
        guard let card = item.envelope?.content else { return nil }
        let aps: RawObject? = Self.aps(of: item.payload)
        let alert: [UInt8]? = item.quiet || Self.hasBlankAlert(aps, event: item.event) ? nil : aps?["alert"]
        isHighPriority = item.priority == 10 || item.event != .update || alert != nil
        ttlSeconds = Self.ttl(of: item, isFleeting: card.isFleeting, nowSeconds: nowSeconds)
        let isRemoval: Bool = item.offer.subject == .dismissal
        data = [("carillon", isRemoval ? "remove" : item.event.name)]
        add("activity", card.activity)
        data += [("instance", String(card.instance)), ("generation", String(card.generation))]
        data.append(("timestamp", String(item.timestampSeconds)))
        if card.floor > 0 { data.append(("floor", String(card.floor))) }
        if let began = card.began { data.append(("began", String(began.milliseconds))) }
        guard !isRemoval else { return }
        add("state", aps?["content-state"])
        add("alert", alert)
        if let date = Self.seconds(aps?["stale-date"]) { data.append(("stale_date", String(date))) }
        if let date = Self.seconds(aps?["dismissal-date"]) {
            let alerts: Bool = data.contains { $0.key == "alert" }
            data.append(("dismissal_date", String(alerts ? max(date, nowSeconds + Self.alertSeconds) : date)))
        }
        let essential: Int = data.count
        if let start = Self.aps(of: card.start), let type = start["attributes-type"], type.count >= 2 {
            data.append(("type", JSONText.string(type.span, 1..<type.count - 1)))
            add("attributes", start["attributes"])
        }
        if size > Self.bytesMax, item.event != .start { data.removeLast(data.count - essential) }
        for key in item.event == .start ? ["stale_date"] : ["stale_date", "state", "alert"] where size > Self.bytesMax {
            data.removeAll { $0.key == key }
            if key == "state", item.event == .update { data[0].value = "check" }
            isWhole = false
        }
        guard size <= Self.bytesMax else { return nil }
    }

    /// Whether a published payload fits into a message for the activity, even with the longest instance, generation and
    /// timestamp.
    package static func fits(_ payload: [UInt8], activity: [UInt8], event: EventKind) -> Bool {
        guard payload.count + activity.count + additionsMax > bytesMax else { return true }
        var card = CardEnvelope.Content(activity: activity, instance: .max, generation: .max, floor: .max)
        card.began = WallTime(milliseconds: 9_999_999_999_999)
        card.start = payload
        var item = PushItem(
            keyHandle: 0, sequence: 0, timestampSeconds: 9_999_999_999, event: event, important: false, quiet: false,
            priority: 5, expirationSeconds: 0, expiresAtMilliseconds: nil, payload: payload,
            layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .replace))
        item.envelope = CardEnvelope(card)
        return FCMMessage(item, nowSeconds: item.timestampSeconds)?.isWhole == true
    }

    /// Whether the payload's alert has no text, localization key or sound. That is how a backend starts a card quietly.
    package static func hasBlankAlert(_ payload: [UInt8], event: EventKind) -> Bool {
        hasBlankAlert(aps(of: payload), event: event)
    }

    private static func hasBlankAlert(_ aps: RawObject?, event: EventKind) -> Bool {
        guard let alert = aps?["alert"] else { return false }
        // iOS plays a sound outside the alert only for a start.
        return [alert, event == .start ? aps?["sound"] : nil].compactMap(\.self).allSatisfy { bytes in
            (try? JSONValue(parsing: bytes.span)).map(isBlank) ?? false
        }
    }

    private static func isBlank(_ value: JSONValue) -> Bool {
        if let fields = value.object { return fields.allSatisfy { isBlank($0.value) } }
        return value.string?.allSatisfy(\.isWhitespace) ?? true
    }

    /// The request's JSON, beginning with the quote that closes the token or installation ID.
    var bodyAfterTarget: [UInt8] {
        let priority: String = isHighPriority ? "high" : "normal"
        var body: [UInt8] = Array(#"","android":{"priority":"\#(priority)","ttl":"\#(ttlSeconds)s"},"data":"#.utf8)
        body += JSONValue.object(data.map { JSONValue.Member($0.key, .string($0.value)) }).line.utf8
        return body + "}}".utf8
    }

    private var size: Int { data.reduce(0) { $0 + $1.key.utf8.count + $1.value.utf8.count } }

    private mutating func add(_ key: String, _ value: [UInt8]?) {
        guard let value, key == "activity" || !value.elementsEqual("null".utf8) else { return }
        data.append((key, String(decoding: value, as: UTF8.self)))
    }

    /// Converts a payload's date, which may be any JSON number, to whole seconds in `0...dateMax`, because phones parse
    /// only digits. Nil if it is missing or not a number.
    private static func seconds(_ date: [UInt8]?) -> Int64? {
        date.flatMap { Double(String(decoding: $0, as: UTF8.self)) }.map { Int64(min(max(0, $0), dateMax)) }
    }

    private static func ttl(of item: PushItem, isFleeting: Bool, nowSeconds now: Int64) -> Int64 {
        let own: Int64 = min(max(0, item.expirationSeconds - now), storedSecondsMax)
        if item.event == .end, item.expiresAtMilliseconds == nil, own > 0 { return max(own, cardSeconds) }
        return isFleeting && now - item.timestampSeconds < fleetingAgeSecondsMax ? min(own, fleetingSeconds) : own
    }

    private static func aps(of payload: [UInt8]) -> RawObject? { RawObject(payload)?["aps"].flatMap { RawObject($0) } }
}
