internal import Codes
internal import LiveActivity
public import Wire

/// Converts a node's messages to HTTP responses.
extension APIRequest {
    /// Converts a node's message to an HTTP response.
    public func response(_ message: GatewayMessage) -> HTTPResponse {
        if hasEnvelope {
            var response = HTTPResponse(
                200, FrameEnvelope.encode(message.frames()), contentType: FrameEnvelope.contentType)
            if case .nack(let nack) = message { response.refusal = nack }
            return response
        }
        switch message {
        case .nack(var nack):
            if route.takesEventID, nack.field == "id" { nack.field = "Idempotency-Key" }
            return HTTPResponse(refusing: nack)
        case .state(let state): return HTTPResponse(route.success, Self.body(message, payload: state.payload))
        case .nodeStatus(_, let document), .devices(_, let document): return HTTPResponse(route.success, document)
        case .channel(let response) where response.action != .list && response.action != .reconcile:
            return HTTPResponse(route.success, Self.single(response))
        default: return HTTPResponse(route.success, Self.body(message))
        }
    }

    /// Builds the response to a batch, with one result for each event, in order: as `{"results":[…]}` if `isWrapped`,
    /// and otherwise as NDJSON.
    public func response(_ responses: [(item: Item, response: HTTPResponse)], isWrapped: Bool = false) -> HTTPResponse {
        if let refusal = refusal(ofBatch: responses) { return refusal }
        var body: [UInt8] = []
        for (item, response) in responses {
            var json = JSONWriter()
            json.beginObject()
            if case .success(.publish(let publish)) = item, publish.put?.digest.hasID != false {
                json.member("id", publish.id.description)
            }
            json.member("status", Int64(response.status))
            json.name(!isWrapped ? "answer" : response.status == route.success ? "ack" : "error")
            json.raw(response.body)
            json.endObject()
            body += json.bytes + [UInt8(ascii: isWrapped ? "," : "\n")]
        }
        if isWrapped { return HTTPResponse(route.success, Array(#"{"results":["#.utf8) + body.dropLast() + "]}".utf8) }
        return HTTPResponse(route.success, body, contentType: "application/x-ndjson")
    }

    /// Returns one error response for the whole batch if none of its events could be parsed, or the caller cannot
    /// publish to the app at all. Nil if each event should get its own result.
    private func refusal(ofBatch responses: [(item: Item, response: HTTPResponse)]) -> HTTPResponse? {
        guard !responses.contains(where: { $0.response.status == route.success }) else { return nil }
        if responses.allSatisfy({ (try? $0.item.get()) == nil }) { return responses.first?.response }
        return responses.first { $0.response.refusesWholeApp }?.response
    }

    /// Whether this is the batch route, whose body has many events and whose response has a result for each.
    public var hasLines: Bool {
        if case .events = route.work { return true }
        return false
    }

    /// The message's JSON header as sent over ZeroMQ, without `command` and `seq`, and with `payload` if given.
    static func body(_ message: GatewayMessage, payload: [UInt8]? = nil) -> [UInt8] {
        var body = members(of: message)
        guard let payload else { return body }
        body.removeLast()
        return body + Array(#","payload":"#.utf8) + payload + [UInt8(ascii: "}")]
    }

    /// Returns a message's JSON header without its leading `command` and `seq` fields.
    private static func members(of message: GatewayMessage) -> [UInt8] {
        var header: [UInt8] = message.header()
        let start: Int = header.withUnsafeBufferPointer { bytes in
            var rest: Slice<UnsafeBufferPointer<UInt8>> = bytes.dropFirst(#"{"command":""#.utf8.count)
            rest = rest.drop { $0 != UInt8(ascii: "\"") }.dropFirst()
            let sequence: String.UTF8View = #","seq":"#.utf8
            if rest.starts(with: sequence) {
                rest = rest.dropFirst(sequence.count).drop { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
            }
            return rest.startIndex + (rest.first == UInt8(ascii: ",") ? 1 : 0)
        }
        header.removeSubrange(1..<start)
        return header
    }

    /// Returns the JSON of the response's first channel alone, without the `channels` list around it.
    private static func single(_ response: ChannelsAnswer) -> [UInt8] {
        let body = body(.channel(response))
        guard let all = try? JSONValue(parsing: body.span, limits: JSONLimits(bytesMax: 1 << 20)),
            let channel = all["channels"]?[0]
        else { return body }
        return Array(channel.line.utf8)
    }
}
