import CarillonActivityTypes
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// The `carillon` object in a start's attributes, by which the app knows what a card belongs to.
struct CardLabel {
    /// The alert of a silent start, because ActivityKit requires an alert in every start.
    static let emptyAlert: [UInt8] = Array(#"{"title":"","body":""}"#.utf8)
    /// A placeholder with the length of a real APNs channel ID, for checking the size of a start.
    private static let sampleChannel = [UInt8](repeating: UInt8(ascii: "A"), count: 24)
    /// An upper bound on the bytes that Carillon adds to a start: the label without its activity and attribute names,
    /// an empty alert, the channel or token field, and the timestamp.
    private static let additionsMax: Int = 450
    private static let plainBytes = Set<UInt8>(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".utf8)

    let activity: String
    let instance: UInt32
    let generation: UInt16
    let isOnChannel: Bool
    /// The name of a string attribute to which the label is also appended (`card_attribute`), for attribute types that
    /// cannot have a `carillon` property.
    let attribute: String?
    /// When the start was composed. A phone that gets it promptly need not report the card.
    var sentAt: WallTime?

    /// Returns the start's payload with this label in its attributes. With `isQuiet`, its alert text and sound are
    /// removed.
    func added(to start: [UInt8], isQuiet: Bool) -> [UInt8] {
        guard var root = RawObject(start), var aps = RawObject(root["aps"] ?? []) else { return start }
        if var attributes = RawObject(aps["attributes"] ?? []) {
            let name: String = JSONValue.string(activity).line
            let numbers: String = #""instance":\#(instance),"generation":\#(generation)"#
            let time: String = sentAt.map { #","sent_at_ms":\#($0)"# } ?? ""
            attributes["carillon"] = Array(#"{"activity":\#(name),\#(numbers),"channel":\#(isOnChannel)\#(time)}"#.utf8)
            if let attribute, let text = Self.text(of: attributes[attribute]) {
                attributes[attribute] = Array(JSONValue.string(appended(to: text)).line.utf8)
            }
            aps["attributes"] = attributes.bytes
        }
        root["aps"] = aps.bytes
        return isQuiet ? Self.silenced(root.bytes) : root.bytes
    }

    static func silenced(_ start: [UInt8]) -> [UInt8] {
        guard var root = RawObject(start), var aps = RawObject(root["aps"] ?? []) else { return start }
        aps["alert"] = emptyAlert
        aps["sound"] = nil
        aps["interruption-level"] = Array(#""passive""#.utf8)
        root["aps"] = aps.bytes
        return root.bytes
    }

    /// The start with this alert in place of its own, or of its silence.
    static func alerting(_ start: [UInt8], with alert: [UInt8]) -> [UInt8] {
        guard var root = RawObject(start), var aps = RawObject(root["aps"] ?? []) else { return start }
        aps["alert"] = alert
        aps["interruption-level"] = nil
        root["aps"] = aps.bytes
        return root.bytes
    }

    /// Whether the start fits into a push in every language and generation, leaving out `sentAt`.
    static func fits(_ start: [UInt8], activity: String, targets: StartTargets?, attribute: String?) -> Bool {
        let longest: [UInt8]? = targets?.alerts.map(\.json).max { $0.count < $1.count }
        let texts: Int = start.count + (longest?.count ?? 0) + 9 * activity.utf8.count + (attribute?.utf8.count ?? 0)
        guard texts + additionsMax > RequestKind.start.payloadBytesMax else { return true }
        var subscription: StartPayload.Subscription = .token
        if targets?.topics.isEmpty == false { subscription = .channel(sampleChannel) }
        if StartPayload.choosesSubscription(start) { subscription = .unchanged }
        // Measure the longest label. Without a suffix, that is the one with `"channel":false`. With a suffix, it is the
        // one on a channel, because `channel` is two bytes longer than `token`.
        let label = CardLabel(
            activity: activity, instance: .max, generation: .max, isOnChannel: attribute != nil, attribute: attribute)
        let variants: [(isQuiet: Bool, alert: [UInt8]?)] = [(false, nil), (false, longest), (true, nil)]
        return variants.allSatisfy { isQuiet, alert in
            let labeled: [UInt8] = label.added(to: start, isQuiet: isQuiet)
            return StartPayload(start: labeled, update: nil, alert: alert, subscription: subscription) != nil
        }
    }

    /// Why the start cannot take its label. One that is too large goes without it, unless the label `isNeeded` or
    /// `card_attribute` asks for it.
    static func fault(of start: PublishInput, attribute: String?, isNeeded: @autoclosure () -> Bool) -> Fault? {
        if let attribute, let aps = RawObject(RawObject(start.payload)?["aps"] ?? []),
            text(of: RawObject(aps["attributes"] ?? [])?[attribute]) == nil
        {
            return Fault(.badField, "attributes.\(attribute) must be a string, because card_attribute names it")
        }
        guard !fits(start.payload, activity: start.key.name, targets: start.targets, attribute: attribute),
            attribute != nil || isNeeded()
        else { return nil }
        let cause: String = attribute == nil ? "its devices need it to identify their cards" : "card_attribute"
        let detail: String =
            "the start exceeds \(RequestKind.start.payloadBytesMax) bytes once attributes.carillon is added "
            + "(\(cause)); shorten the alert, the attributes or the state"
        return Fault(.tooLarge, detail)
    }

    /// Decodes a JSON string. Returns "" for a missing or null value, and nil for a value of any other type.
    private static func text(of json: [UInt8]?) -> String? {
        guard let json, !json.elementsEqual("null".utf8) else { return "" }
        return json.first == UInt8(ascii: "\"") ? JSONText.string(json.span, 1..<(json.count - 1)) : nil
    }

    /// Returns `text` with this label appended as a URL fragment, so that a deep link keeps its path and query.
    private func appended(to text: String) -> String {
        let name: String = PercentCoding.encode(Array(activity.utf8), keeping: Self.plainBytes.contains)
        let separator: String = text.unicodeScalars.contains("#") ? "&" : "#"
        // Kits up to 0.4 read only the last field, and take everything after its third colon for the name.
        let time: String = sentAt.map { "carillon_sent_at_ms=\($0)&" } ?? ""
        return
            "\(text)\(separator)\(time)carillon=\(instance):\(generation):\(isOnChannel ? "channel" : "token"):\(name)"
    }
}
