import Codes
internal import LiveActivity
internal import Wire

/// Builds the most frequent requests without writing and reading a protocol header. Each function returns nil unless
/// that header would certainly be valid, so the protocol's decoder still words every refusal.
extension APIRequest {
    /// An event that has only a target, an ID and a payload.
    func plainEvent(_ request: HTTPRequest, sequence: Int64) -> ProducerMessage? {
        guard query.isEmpty, request.body.count <= ProducerProtocol.payloadBytesMax, !EventBody.isWrapped(request.body),
            let text = try? eventID(request), Self.isPrintableASCII(text), let id = EventID(text),
            let target = plainTarget
        else { return nil }
        return .publish(Publish(sequence: sequence, target: target, id: id, payload: request.body))
    }

    /// A `put` or `end` for the activity in the path.
    func plainPut(_ command: String, body: [UInt8], sequence: Int64) -> Item? {
        guard let target = plainTarget else { return nil }
        do throws(WireFault) {
            var event: Publish = try PutBody.decode(body, as: command == "end" ? .end : .update, for: target)
            event.sequence = sequence
            return .success(.publish(event))
        } catch {
            return .failure(refusal(of: error))
        }
    }

    /// For the route that creates a channel, which is easily taken for a `put`.
    package var refusalOfBody: HTTPResponse? {
        guard route.method == .put, bodyBytesMax == 0 else { return nil }
        let detail: String =
            "This route creates the channel, and takes no body. POST its states to channels/NAME/events"
        return HTTPResponse(refusing: .bodyTooLong, detail)
    }

    /// The target of a path that has just an app and one name.
    private var plainTarget: Target? {
        guard members.count == 2, members.allSatisfy({ Self.isPrintableASCII($0.value) }) else { return nil }
        let kind: Key.Kind = members[1].name == "channel" ? .channel : .activity
        return Target(app: members[0].value, kind: kind, name: members[1].value)
    }

    private static func isPrintableASCII(_ text: String) -> Bool { text.utf8.allSatisfy { (0x20..<0x7F).contains($0) } }
}
