internal import Codes
internal import LiveActivity
internal import Wire

/// `POST /v1/requests`, which carries one request of the producer protocol. The CLI uses it with `--url`.
extension APIRequest {
    package var hasEnvelope: Bool { if case .envelope = route.work { true } else { false } }

    /// Decodes the producer-protocol frames in `body`, and replaces the header's `seq` with `sequence`. Callers that
    /// use the same token share a session, so their own sequence numbers could collide.
    func unwrap(_ body: [UInt8], sequence: Int64) throws(Refused) -> ProducerMessage {
        guard var frames = FrameEnvelope.decode(body), frames.count >= 2, let fields = Self.fields(of: frames[1]) else {
            throw Refused(HTTPResponse(refusing: .malformed, "The body must hold the frames of one protocol request"))
        }
        let header = JSONValue.object(fields.filter { $0.name != "seq" } + [.init("seq", .integer(sequence))])
        frames[1] = Array(header.line.utf8)
        let message = try read(frames).get()
        switch message {
        case .hello, .bye, .batch:
            throw Refused(HTTPResponse(refusing: .badField, "This command needs a ZeroMQ session", field: "command"))
        default: return message
        }
    }

    private static func fields(of header: [UInt8]) -> [JSONValue.Member]? {
        let limits = JSONLimits(bytesMax: ProducerProtocol.publishHeaderBytesMax)
        return (try? JSONValue(parsing: header.span, limits: limits))?.object
    }
}
