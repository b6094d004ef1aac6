import CarillonActivityTypes
import Codes
import LiveActivity
import Wire

/// The `carillon` object in a start's attributes, by which the app knows what a card belongs to.
struct CardLabel {
    /// ActivityKit requires an alert in every start.
    private static let emptyAlert: [UInt8] = Array(#"{"title":"","body":""}"#.utf8)
    /// As long as the channel IDs that APNs issues.
    private static let sampleChannel: [UInt8] = [UInt8](repeating: UInt8(ascii: "A"), count: 24)
    /// More than the label without its name, the empty alert, the subscription and the timestamp need together.
    private static let additionsMax: Int = 400

    let activity: String
    let instance: UInt32
    let generation: UInt16
    let isOnChannel: Bool

    /// The start with this label. A quiet one also loses its alert text and sound.
    func added(to start: [UInt8], isQuiet: Bool) -> [UInt8] {
        guard var root = RawObject(start), var aps = RawObject(root["aps"] ?? []) else { return start }
        if var attributes = RawObject(aps["attributes"] ?? []) {
            let name: String = JSONValue.string(activity).line
            let numbers: String = #""instance":\#(instance),"generation":\#(generation)"#
            attributes["carillon"] = Array(#"{"activity":\#(name),\#(numbers),"channel":\#(isOnChannel)}"#.utf8)
            aps["attributes"] = attributes.bytes
        }
        if isQuiet {
            aps["alert"] = Self.emptyAlert
            aps["sound"] = nil
            aps["interruption-level"] = Array(#""passive""#.utf8)
        }
        root["aps"] = aps.bytes
        return root.bytes
    }

    /// Whether the start fits into a push in every language and generation.
    static func fits(_ start: [UInt8], activity: String, targets: StartTargets?) -> Bool {
        let longest: [UInt8]? = targets?.alerts.map(\.json).max { $0.count < $1.count }
        let texts: Int = start.count + (longest?.count ?? 0) + 6 * activity.utf8.count
        guard texts + additionsMax > RequestKind.start.payloadBytesMax else { return true }
        var subscription: StartPayload.Subscription = .token
        if targets?.topics.isEmpty == false { subscription = .channel(sampleChannel) }
        if StartPayload.choosesSubscription(start) { subscription = .unchanged }
        let label = CardLabel(activity: activity, instance: .max, generation: .max, isOnChannel: false)
        let variants: [(isQuiet: Bool, alert: [UInt8]?)] = [(false, nil), (false, longest), (true, nil)]
        return variants.allSatisfy { isQuiet, alert in
            let labeled: [UInt8] = label.added(to: start, isQuiet: isQuiet)
            return StartPayload(start: labeled, update: nil, alert: alert, subscription: subscription) != nil
        }
    }

    static func sizeFault(of start: PublishInput) -> Fault? {
        guard !fits(start.payload, activity: start.key.name, targets: start.targets) else { return nil }
        let detail: String =
            "the start exceeds \(RequestKind.start.payloadBytesMax) bytes once attributes.carillon is added "
            + "(identify_cards); shorten the alert, the attributes or the state"
        return Fault(.tooLarge, detail)
    }
}
