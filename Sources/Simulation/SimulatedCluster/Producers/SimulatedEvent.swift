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
    /// The world time from which it must not be sent, in milliseconds.
    var expiresAt: Int64?
    /// A start that adds to an audience is not among the numbered events, so its alert has the number 0.
    var isInvitation: Bool = false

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
        hasAlert ? "\"alert\":{\"title\":\"\(mark.instance)\",\"body\":\"\(isInvitation ? 0 : mark.number)\"}," : ""
    }

    /// The event as its producer sends it.
    func message(_ sequence: Int64, of producer: Producer) -> ProducerMessage? {
        guard let id = EventID(bytes: mark.eventID) else { return nil }
        let key = producer.key
        let audience: Audience? =
            kind == .start && producer.startsByTopic ? Audience(topics: Fan.topics(of: producer.index)) : nil
        let activity = producer.partner.flatMap { Target(app: key.app, kind: .activity, name: $0.key.name) }
        // An event for two names must not name an instance.
        let instance = activity == nil ? UInt32(mark.instance) : nil
        guard let target = Target(app: key.app, kind: key.kind, name: key.name, instance: instance) else { return nil }
        return .publish(
            Publish(
                sequence: sequence, target: target, id: id,
                payload: payload, event: kind, important: important,
                revision: producer.namesRevisions ? Int64(mark.number) : nil,
                notBeforeMilliseconds: notBefore.map { SimulatedClock.start + $0 },
                expiresAtMilliseconds: expiresAt.map { SimulatedClock.start + $0 },
                receipts: ReceiptChecks.areWanted(mark), activity: activity,
                user: kind == .start && audience == nil
                    ? String(decoding: StartDevice.user(mark.producer), as: UTF8.self) : "",
                fallback: kind == .start && producer.wantsFallbacks, audience: audience))
    }
}
