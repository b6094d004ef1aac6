internal import LiveActivity
package import Wire

/// Asks for the outcome of an acknowledged event on one key, and adds it to the ack.
package struct OutcomeQuery: Sendable {
    /// The fields of an outcome that are not added to the ack, because the caller already has them.
    private static let knownFields: Set<String> = ["app", "channel", "activity", "instance", "id"]

    private let key: Key
    private let id: EventID
    private let fieldPrefix: String

    /// Returns the queries for an acknowledged event: one, or two if it went to both a channel and an activity.
    package static func all(for publish: Publish, _ ack: Ack) -> [OutcomeQuery] {
        let id: EventID = ack.put?.id ?? publish.id
        let first = OutcomeQuery(key: publish.target.name.with(instance: ack.instance), id: id, fieldPrefix: "")
        guard let activity = publish.activity, let half = ack.activity else { return [first] }
        let key: Key = activity.name.with(instance: half.instance)
        return [first, OutcomeQuery(key: key, id: publish.id, fieldPrefix: "activity_")]
    }

    package func message(sequence: Int64) -> ProducerMessage {
        .status(StatusQuery(sequence: sequence, target: Target(key: key), id: id))
    }

    package func adding(_ report: EventReport, to ack: HTTPResponse) -> HTTPResponse {
        guard var body = RawObject(ack.body), let fields = RawObject(APIRequest.body(.receipt(report))) else {
            return ack
        }
        for name in fields.names where !Self.knownFields.contains(name) { body[fieldPrefix + name] = fields[name] }
        return HTTPResponse(ack.status, body.bytes, header: ack.header)
    }
}
