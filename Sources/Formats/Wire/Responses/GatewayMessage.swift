import Codes

/// Everything that a node may send to a producer or an admin.
public enum GatewayMessage: Hashable, Sendable {
    /// The session is open.
    case ready(Ready)
    /// An event is accepted.
    case ack(Ack)
    /// A request is refused.
    case nack(Nack)
    /// The outcome of an event that asked for receipts. Delivery of this message is not guaranteed.
    case receipt(EventReport)
    /// How many publishes may be unanswered from now on.
    case credit(Int)
    /// The response to `get`: the latest event of a channel or activity.
    case state(RecordState)
    /// The response to `status`: the outcome of an event.
    case outcome(sequence: Int64, EventReport)
    /// The response to `register`, `unregister` and `forget`.
    case registered(Registered)
    /// An activity's subscribers and starts.
    case activity(ActivityReport)
    /// The response to a request about channels.
    case channel(ChannelsAnswer)
    /// The response to `ping`, with the node's clock in milliseconds since 1970.
    case pong(sequence: Int64, nowMilliseconds: Int64)
    /// The node is shutting down, and new requests should go to another node.
    case goAway(GoAway)
    /// The response to `bye`: the session is closed, and all earlier requests have been answered.
    case bye(sequence: Int64)
    /// The response to `node-status` and to admin commands such as `reload`: a JSON object in frame 2.
    case nodeStatus(sequence: Int64, document: [UInt8])
    /// The response to a `DeviceRequest`, in frame 2: a JSON object or, for an export, an `ExportPage`.
    case devices(sequence: Int64, document: [UInt8])

    /// The sequence number of the request that this responds to; nil for an unsolicited message.
    public var sequence: Int64? {
        switch self {
        case .ready(let message): message.sequence
        case .ack(let message): message.sequence
        case .nack(let message): message.sequence
        case .receipt, .credit, .goAway: nil
        case .state(let message): message.sequence
        case .outcome(let sequence, _): sequence
        case .registered(let message): message.sequence
        case .activity(let message): message.sequence
        case .channel(let message): message.sequence
        case .devices(let sequence, _): sequence
        case .pong(let sequence, _), .bye(let sequence), .nodeStatus(let sequence, _): sequence
        }
    }
}

extension GatewayMessage {
    /// Encodes the message as ZeroMQ frames, without the routing identity.
    public func frames() -> [[UInt8]] {
        let tag = ProducerProtocol.tag
        switch self {
        case .state(let message): return [tag, message.header(), message.payload]
        case .nodeStatus(_, let document), .devices(_, let document): return [tag, header(), document]
        default: return [tag, header()]
        }
    }

    /// Encodes only the message's JSON header, which is its second frame.
    public func header() -> [UInt8] {
        switch self {
        case .ready(let message): return message.header()
        case .ack(let message): return message.header()
        case .nack(let message): return message.header()
        case .state(let message): return message.header()
        case .registered(let message): return message.header()
        case .activity(let message): return message.header()
        case .channel(let message): return message.header()
        case .goAway(let message): return message.header()
        case .receipt(let outcome): return Self.header("receipt") { outcome.write(&$0) }
        case .credit(let credit): return Self.header("credit") { $0.integer("credit", Int64(credit)) }
        case .bye(let sequence): return Self.header("bye") { $0.integer("seq", sequence) }
        case .nodeStatus(let sequence, _): return Self.header("node-status") { $0.integer("seq", sequence) }
        case .devices(let sequence, _): return Self.header("devices") { $0.integer("seq", sequence) }
        case .outcome(let sequence, let outcome):
            return Self.header("outcome") {
                $0.integer("seq", sequence)
                outcome.write(&$0)
            }
        case .pong(let sequence, let now):
            return Self.header("pong") {
                $0.integer("seq", sequence)
                $0.integer("now_ms", now)
            }
        }
    }

    private static func header(_ command: StaticString, _ body: (inout HeaderWriter) -> Void) -> [UInt8] {
        var writer = HeaderWriter(command: command)
        body(&writer)
        writer.finish()
        return writer.bytes
    }
}

extension GatewayMessage {
    /// Decodes a message from its frames. Invalid input gives a fault and never traps.
    public static func decode(_ frames: [[UInt8]]) -> Result<GatewayMessage, WireFault> {
        do throws(WireFault) {
            return .success(try read(frames))
        } catch {
            return .failure(error)
        }
    }

    private static func read(_ frames: [[UInt8]]) throws(WireFault) -> GatewayMessage {
        var header = try HeaderReader.open(frames, headerBytesMax: ProducerProtocol.answerHeaderBytesMax)
        guard let command = try header.name("command", limit: 32) else {
            throw header.fault("command", "missing")
        }
        if command.elementsEqual("ack".utf8) { return .ack(try Ack(&header)) }
        switch String(decoding: command, as: UTF8.self) {
        case "nack": return .nack(try Nack(&header))
        case "receipt": return .receipt(try EventReport(&header))
        case "credit": return .credit(Int(try header.require("credit", in: 0...Int64(ProducerProtocol.creditMax))))
        case "ready": return .ready(try Ready(&header))
        case "registered": return .registered(try Registered(&header))
        case "activity": return .activity(try ActivityReport(&header))
        case "channel": return .channel(try ChannelsAnswer(&header))
        case "goaway": return .goAway(try GoAway(&header))
        case "bye": return .bye(sequence: try header.requireSequence())
        case "outcome":
            let sequence = try header.requireSequence()
            return .outcome(sequence: sequence, try EventReport(&header))
        case "pong":
            let sequence = try header.requireSequence()
            return .pong(sequence: sequence, nowMilliseconds: try header.time("now_ms"))
        case "state":
            var state = try RecordState(&header)
            state.payload = try body(frames, ProducerProtocol.payloadBytesMax)
            return .state(state)
        case "devices":
            let sequence = try header.requireSequence()
            return .devices(sequence: sequence, document: try body(frames, ProducerProtocol.documentBytesMax))
        case "node-status":
            let sequence = try header.requireSequence()
            return .nodeStatus(sequence: sequence, document: try body(frames, ProducerProtocol.statusBytesMax))
        default: throw header.unknownCommand()
        }
    }

    private static func body(_ frames: [[UInt8]], _ limit: Int) throws(WireFault) -> [UInt8] {
        guard frames.count == 3 else { throw WireFault(.malformed, "frame 2 is missing") }
        guard frames[2].count <= limit else { throw WireFault(.tooLarge, "\(frames[2].count) bytes") }
        return frames[2]
    }
}
