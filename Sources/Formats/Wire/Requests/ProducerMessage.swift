import Codes

/// Everything that a producer or an admin may send to a node.
public enum ProducerMessage: Hashable, Sendable {
    /// Opens a session.
    case hello(Hello)
    /// Publishes a start, update or end.
    case publish(Publish)
    /// Many publishes and registrations, each with its own response.
    case batch(Batch)
    /// Asks for the latest event of a channel or activity, with its payload.
    case get(Get)
    /// Asks what became of an event.
    case status(StatusQuery)
    /// Registers an update token for an activity, or a push-to-start or ordinary token for a device.
    case register(Registration)
    /// Removes a registered token.
    case unregister(Registration)
    /// Asks for an activity's tokens and starts.
    case activity(ActivityQuery)
    /// Deletes everything that is stored for a channel or activity.
    case forget(Forget)
    /// Creates, deletes, lists or shows channels.
    case channel(ChannelRequest)
    /// Checks that the node responds. The `pong` response echoes the sequence number.
    case ping(sequence: Int64)
    /// Closes the session; answered by `bye` once everything before it is answered.
    case bye(sequence: Int64)
    /// Reader or admin: asks for a document, such as the node's status, its shards or an event's trace.
    case nodeStatus(DocumentQuery)
    /// Admin: resumes shards that are waiting for missing replicas, and accepts the loss of those replicas' data.
    case recover(ShardRecovery)
    /// Admin: removes a member that will never return.
    case remove(MemberRemoval)
    /// Reader or admin: reports on rebalancing. Admin: drains nodes, sets weights, pauses rebalancing.
    indirect case placement(PlacementRequest)
    /// Admin: asks the node to read its configuration again.
    case reload(Reload)
    /// Changes or lists devices and topics, registers many update tokens, or manages cards and schedules.
    indirect case devices(DeviceRequest)

    /// The request's sequence number.
    public var sequence: Int64 {
        switch self {
        case .hello(let message): message.sequence
        case .publish(let message): message.sequence
        case .batch(let message): message.sequence
        case .get(let message): message.sequence
        case .activity(let message): message.sequence
        case .forget(let message): message.sequence
        case .status(let message): message.sequence
        case .register(let message), .unregister(let message): message.sequence
        case .channel(let message): message.sequence
        case .nodeStatus(let message): message.sequence
        case .placement(let message): message.sequence
        case .recover(let message): message.sequence
        case .remove(let message): message.sequence
        case .reload(let message): message.sequence
        case .devices(let message): message.sequence
        case .ping(let sequence), .bye(let sequence): sequence
        }
    }

    /// The right needed to send this message.
    public var right: Right { traits.right }

    /// How a node authorizes, rate-limits and audits this request.
    package var traits: RequestTraits {
        switch self {
        case .hello, .ping, .bye: .session()
        case .batch: .session(dependsOnOrder: true)
        case .publish(let message): message.traits
        case .get(let message): message.traits
        case .activity(let message): message.traits
        case .forget(let message): message.traits
        case .status(let message): message.traits
        case .register(let message): message.traits(command: "register")
        case .unregister(let message): message.traits(command: "unregister")
        case .channel(let message): message.traits
        case .nodeStatus(let message): message.traits
        case .placement(let message): message.traits
        case .recover(let message): message.traits
        case .remove(let message): message.traits
        case .reload(let message): message.traits
        case .devices(let message): message.traits
        }
    }
}

extension ProducerMessage {
    /// Decodes a message from its frames, excluding the routing identity. Invalid input gives a fault and never traps.
    public static func decode(_ frames: [[UInt8]]) -> Result<ProducerMessage, WireFault> {
        do throws(WireFault) {
            return .success(try read(frames))
        } catch {
            return .failure(error)
        }
    }

    private static func read(_ frames: [[UInt8]]) throws(WireFault) -> ProducerMessage {
        var header = try HeaderReader.open(
            frames, headerBytesMax: ProducerProtocol.publishHeaderBytesMax,
            framesMax: ProducerProtocol.requestFramesMax)
        guard let command = try header.name("command", limit: 32) else {
            throw header.fault("command", "missing")
        }
        let message = try read(command, &header, frames)
        try header.finish()
        return message
    }

    private static func read(
        _ command: ArraySlice<UInt8>, _ header: inout HeaderReader, _ frames: [[UInt8]]
    ) throws(WireFault) -> ProducerMessage {
        if command.elementsEqual("publish".utf8) { return .publish(try publish(&header, frames)) }
        if let kind = Publish.kind(ofPutCommand: command) {
            return .publish(try Publish.read(put: kind, &header, frames))
        }
        guard header.bytes.count <= ProducerProtocol.requestHeaderBytesMax else {
            let limit: Int = ProducerProtocol.requestHeaderBytesMax
            throw WireFault(.malformed, "the header has \(header.bytes.count) bytes; the limit is \(limit)")
        }
        if command.elementsEqual("batch".utf8) { return .batch(try Batch(&header, frames)) }
        if command.elementsEqual("devices".utf8) { return .devices(try DeviceRequest(&header, frames)) }
        guard frames.count <= ProducerProtocol.framesMax else {
            throw WireFault(.malformed, "unexpected frame count \(frames.count)")
        }
        switch String(decoding: command, as: UTF8.self) {
        case "hello": return .hello(try Hello(&header))
        case "get": return .get(try Get(&header))
        case "status": return .status(try StatusQuery(&header))
        case "activity": return .activity(try ActivityQuery(&header))
        case "forget": return .forget(try Forget(&header))
        case "register": return .register(try Registration(&header))
        case "unregister":
            if let request = try DeviceRequest(unregistering: &header) { return .devices(request) }
            return .unregister(try Registration(&header))
        case "cards": return .devices(try DeviceRequest(&header, isAboutCards: true))
        case "schedule": return .devices(try DeviceRequest(&header, isAboutCards: false))
        case "activities": return .devices(try DeviceRequest(listing: &header))
        case "channel": return .channel(try ChannelRequest(&header))
        case "ping": return .ping(sequence: try header.requireSequence())
        case "bye": return .bye(sequence: try header.requireSequence())
        case "node-status": return .nodeStatus(try DocumentQuery(&header))
        case "placement": return .placement(try PlacementRequest(&header))
        case "shard-recover": return .recover(try ShardRecovery(&header))
        case "member-remove": return .remove(try MemberRemoval(&header))
        case "reload": return .reload(try Reload(&header))
        default: throw header.unknownCommand()
        }
    }

    private static func publish(_ header: inout HeaderReader, _ frames: [[UInt8]]) throws(WireFault) -> Publish {
        var message = try Publish(&header)
        guard frames.count >= 3 else {
            throw WireFault(.malformed, "publish has no payload frame", sequence: message.sequence)
        }
        guard frames[2].count <= ProducerProtocol.payloadBytesMax else {
            throw WireFault(.tooLarge, "the payload has \(frames[2].count) bytes", sequence: message.sequence)
        }
        message.payload = frames[2]
        if frames.count > 3 || message.timeline != nil {
            try TimelineEntry.fill(&message.timeline, from: frames[3...], sequence: message.sequence)
        }
        if message.event == nil, message.isPushToStart {
            // An empty `device` is refused, because it would widen the start to all devices of the user.
            message.user = try header.subject("user")
            message.device = try header.subject("device")
        }
        return message
    }

    /// Encodes the message as ZeroMQ frames, without the routing identity.
    public func frames() -> [[UInt8]] {
        let tag = ProducerProtocol.tag
        switch self {
        case .hello(let message): return [tag, message.header()]
        case .publish(let message):
            if let call = message.put { return message.frames(of: call) }
            guard message.timeline != nil else { return [tag, message.header(), message.payload] }
            return [tag, message.header()] + message.payloadFrames
        case .batch(let message): return [tag, message.header()] + message.itemFrames
        case .get(let message): return [tag, message.header()]
        case .activity(let message): return [tag, message.header()]
        case .forget(let message): return [tag, message.header()]
        case .status(let message): return [tag, message.header()]
        case .register(let message): return [tag, Self.header("register", message)]
        case .unregister(let message): return [tag, Self.header("unregister", message)]
        case .channel(let message): return [tag, message.header()]
        case .ping(let sequence): return [tag, Self.bare("ping", sequence)]
        case .bye(let sequence): return [tag, Self.bare("bye", sequence)]
        case .nodeStatus(let message): return [tag, message.header()]
        case .placement(let message): return [tag, message.header()]
        case .recover(let message): return [tag, message.header()]
        case .remove(let message): return [tag, message.header()]
        case .reload(let message): return [tag, message.header()]
        case .devices(let message): return [tag] + message.frames
        }
    }

    private static func bare(_ command: StaticString, _ sequence: Int64) -> [UInt8] {
        var writer = HeaderWriter(command: command)
        writer.integer("seq", sequence)
        writer.finish()
        return writer.bytes
    }

    private static func header(_ command: StaticString, _ message: Registration) -> [UInt8] {
        var writer = HeaderWriter(command: command)
        message.write(&writer)
        writer.finish()
        return writer.bytes
    }
}
