internal import LiveActivity
internal import Wire

/// One event as its producer made it; sent again under the same event ID until it is answered.
struct SimulatedEvent: Sendable {
    var mark: EventMark
    var kind: EventKind
    var important: Bool
    var hasAlert: Bool
    /// The earliest world time at which the event may be sent, in milliseconds.
    var notBefore: Int64?

    private static let opening = "{\"aps\":{"

    /// The payload; the alert is the first member of `aps`.
    var payload: [UInt8] {
        Array(
            (Self.opening + alert + "\"event\":\"\(kind.name)\"," + attributes
                + "\"content-state\":{\"k\":\(mark.producer),"
                + "\"i\":\(mark.instance),\"n\":\(mark.number)}}}").utf8)
    }

    private var attributes: String { kind == .start ? "\"attributes-type\":\"Score\",\"attributes\":{}," : "" }

    private var alert: String {
        hasAlert ? "\"alert\":{\"title\":\"\(mark.instance)\",\"body\":\"\(mark.number)\"}," : ""
    }

    /// The event as its producer sends it.
    func message(_ sequence: Int64, key: Key) -> ProducerMessage? {
        guard let id = EventID(bytes: mark.eventID) else { return nil }
        return .publish(
            Publish(
                sequence: sequence, target: Target(key: key.with(instance: UInt32(mark.instance))), id: id,
                payload: payload, event: kind, important: important, revision: Int64(mark.number),
                notBeforeMilliseconds: notBefore.map { SimulatedClock.start + $0 },
                receipts: ReceiptChecks.areWanted(mark),
                user: kind == .start ? String(decoding: StartDevice.user(mark.producer), as: UTF8.self) : ""))
    }
}
