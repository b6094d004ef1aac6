public import Codes
import Loops

/// A node's sockets to the other nodes. It sends and receives opaque messages, and counts every failure.
///
/// On each plane one DEALER is bound and only read from, and each peer has one DEALER that is only written to. Replies
/// use the replying node's own outgoing link. Peers are identified by the name in their certificate.
///
/// Invariants:
/// - Nothing is queued for a disconnected peer, and sending never blocks. A message that cannot be sent now is lost,
///   and the protocols retry or repair it.
/// - The bytes queued for a peer are limited on each plane, except that a single message may exceed the limit.
/// - With encryption, a received message is passed on only if its connection's certificate is still allowed.
///
/// Threads: the core, which owns the sockets.
public final class MeshPort {
    /// Longest message in bytes; callers must not exceed it. Receivers drop messages with too many frames.
    public static let messageBytesMax = 4 << 20
    /// The longest ZeroMQ frame in bytes, including encryption. A peer that sends a longer one is disconnected. This
    /// also limits what an unauthenticated peer can make the node buffer per connection before its handshake fails.
    public static let frameBytesMax: Int64 = 65_536
    /// The frame size into which longer messages are split. Encryption adds 33 bytes to each frame.
    static let partBytes = Int(frameBytesMax) - 256
    /// The most peers. Each uses two sockets, which the context's `socketsMax` must allow for.
    public static let peersMax = 1000

    /// The result of a send.
    public enum SendResult: Sendable, Equatable {
        /// libzmq has queued the message. It may still be lost if the connection fails.
        case sent
        /// The peer's send queue is full.
        case full
        /// The peer is not connected.
        case unreachable
        /// The peer's endpoint is unknown, or its certificate is missing.
        case unknown
    }

    /// A received message.
    public struct Message: Sendable {
        /// The message's bytes, in one piece.
        public let bytes: [UInt8]
        /// The name in the sender's certificate. Empty without encryption, or if all nodes share one certificate.
        public let name: String
        fileprivate let connection: UInt64
    }

    final class Peer {
        var control: MeshLink?
        var data: MeshLink?
        var endpoints: [MeshPlane: String] = [:]
        /// The name in the peer's certificate, under which its public keys are looked up.
        let certificate: String
        var isHeard = false

        init(certificate: String) { self.certificate = certificate }

        subscript(plane: MeshPlane) -> MeshLink? {
            get { plane == .control ? control : data }
            set { if plane == .control { control = newValue } else { data = newValue } }
        }
    }

    /// The listening socket of one `MeshPlane` (control or data), with its connections and counters.
    ///
    /// It is a DEALER, because a ROUTER keeps a routing identity for each peer, and libzmq 4.3 mishandles two
    /// connections with the same one: it either never reads the new one, or stops reading the old one and aborts at
    /// that connection's next heartbeat. A node that wakes from a pause finds such pairs from every peer.
    final class Inlet {
        let endpoint: String
        let socket: Socket
        let monitor: SocketMonitor
        var buffer = Multipart()
        var statistics = MeshStatistics()
        var handshakes: HandshakeWatch
        var connections = ConnectionTable()
        /// The total number of messages read from `socket`, including those that were then dropped.
        var taken: UInt64 = 0

        init(_ plane: MeshPlane, context: MessagingContext, settings: MeshSettings) throws(Fault) {
            var options = MeshPort.options(plane, settings)
            if let security = settings.security {
                options.security = .server(certificate: security.certificate, domain: MeshSettings.Security.domain)
            }
            socket = try Socket(.dealer, context: context, options: options)
            monitor = try SocketMonitor(socket, context: context)
            endpoint = try socket.bind(plane == .control ? settings.control : settings.data)
            handshakes = HandshakeWatch(
                endpoint, wrongKey: settings.security?.sharedName == nil ? .serverKeyWrong : .secretsDiffer)
        }
    }

    let context: MessagingContext
    let settings: MeshSettings
    let control: Inlet
    let data: Inlet
    let resolver: NameResolver
    var peers: [String: Peer] = [:]
    var senders: MeshGuard
    /// The address of each peer's latest incoming connection, by the name in its certificate.
    var sources: [String: String] = [:]
    var linksMade: UInt64 = 0
    var resolving: [UInt64: String] = [:]
    /// Whether a look-up was ever started. A cluster with only numeric endpoints need not poll for results.
    var hasAskedResolver = false
    var answers: [NameResolver.Answer] = []
    var nextPollAt: Int64 = 0
    var boundsAt: Int64 = 0

    /// Binds the listening sockets of both planes. If `settings.security` is set, an `Authenticator` that admits node
    /// certificates must already run in `context`.
    public init(context: MessagingContext, settings: MeshSettings) throws(Fault) {
        self.context = context
        self.settings = settings
        resolver = NameResolver(settings.lookUp)
        senders = MeshGuard(settings.security?.allowList, sharedName: settings.security?.sharedName)
        _ = senders.refresh()
        control = try Inlet(.control, context: context, settings: settings)
        data = try Inlet(.data, context: context, settings: settings)
        // Read the listening events now, so that the listeners' TCP segment size is set before peers connect.
        for plane in MeshPlane.allCases { readMonitor(plane) }
    }

    static func options(_ plane: MeshPlane, _ settings: MeshSettings) -> SocketOptions {
        var options = SocketOptions()
        options.lingerMilliseconds = 0
        // This caps the number of queued messages. Each link also caps the bytes that it has in flight.
        options.sendHighWater = plane == .control ? 256 : 10_000
        options.frameBytesMax = frameBytesMax
        options.framesMax = (messageBytesMax + partBytes - 1) / partBytes
        options.heartbeatMilliseconds = 2000
        options.heartbeatTimeoutMilliseconds = 6000
        options.handshakeMilliseconds = 3000
        options.reconnectMilliseconds = 100
        options.reconnectMillisecondsMax = 1000
        options.ioThread = settings.ioThreads.map { plane == .control ? $0.control : $0.data }
        return options
    }

    subscript(plane: MeshPlane) -> Inlet { plane == .control ? control : data }

    /// The endpoint on which the control or data socket listens, with the actual port if port 0 was configured.
    public func endpoint(_ plane: MeshPlane) -> String { self[plane].endpoint }

    /// The cumulative message and connection counters of the control or the data sockets.
    public func statistics(_ plane: MeshPlane) -> MeshStatistics {
        readMonitor(plane)
        return self[plane].statistics
    }

    /// Lets `poll` wake up when messages wait or `maintain` has work. Returns the poll entries of both planes, so that
    /// the caller can save a system call by skipping a plane that is not readable.
    @discardableResult
    public func add(to poll: SocketPoll) -> (control: SocketPoll.Place, data: SocketPoll.Place) {
        _ = poll.add(resolver.wakeup)
        for plane in MeshPlane.allCases { _ = self[plane].monitor.add(to: poll) }
        return (poll.add(control.socket), poll.add(data.socket))
    }

    // MARK: Sending

    /// Sends a message to a peer on the control plane. It never blocks: a message that cannot be queued is dropped.
    @discardableResult
    public func sendControl(_ bytes: [UInt8], to peer: String) -> SendResult { send(bytes, .control, to: peer) }

    /// Sends a data message to a peer. Messages on one connection arrive in order, but any of them may be lost.
    @discardableResult
    public func sendData(_ bytes: [UInt8], to peer: String) -> SendResult { send(bytes, .data, to: peer) }

    private func send(_ bytes: [UInt8], _ plane: MeshPlane, to peer: String) -> SendResult {
        let inlet = self[plane]
        guard let link = peers[peer]?[plane] else {
            inlet.statistics.sendsUnknown += 1
            return .unknown
        }
        let result = link.send(bytes)
        inlet.statistics.count(result, bytes: bytes.count)
        return switch result {
        case .sent: .sent
        case .full: .full
        case .unreachable, .failed: .unreachable
        }
    }

    /// Whether a peer was connected at the last check in `maintain`. This is only a hint, because the kernel keeps the
    /// connections of a stopped process open.
    public func isReachable(_ peer: String, _ plane: MeshPlane) -> Bool { peers[peer]?[plane]?.isReachable ?? false }

    /// The certificate names of unreachable peers whose host name has no address or whose DNS look-up is overdue.
    public func unknownNames(now: Int64) -> [String] {
        peers.values.filter { $0.control?.isUnknown(now: now) ?? false }.map(\.certificate).sorted()
    }

    /// Bytes that were sent to a peer on the data plane and have not left this process.
    public func dataBytesInFlight(to peer: String) -> Int { peers[peer]?.data?.flight.load.bytes ?? 0 }

    // MARK: Receiving

    /// Reads at most `budget` messages from the control plane, and passes the valid ones to `body`. Returns how many
    /// were read, including dropped ones; fewer than `budget` means that none is left.
    public func receiveControl(budget: Int, _ body: (Message) -> Void) -> Int {
        receive(.control, budget: budget, body)
    }

    /// Reads at most `budget` messages from the data plane, and passes the valid ones to `body`. Returns how many were
    /// read, including dropped ones; fewer than `budget` means that none is left.
    public func receiveData(budget: Int, _ body: (Message) -> Void) -> Int { receive(.data, budget: budget, body) }

    /// The IP address from which a control message came; nil if its connection has closed.
    package func source(of message: Message) -> String? { control.connections.peer(of: message.connection)?.host }

    private func receive(_ plane: MeshPlane, budget: Int, _ body: (Message) -> Void) -> Int {
        let inlet = self[plane]
        if senders.refresh() { nextPollAt = 0 }
        for taken in 0..<budget {
            let result = inlet.socket.receive(into: &inlet.buffer)
            guard result != .empty else { return taken }
            inlet.taken += 1
            countForItsConnection(plane)
            if result == .received { hand(inlet, to: body) } else { inlet.statistics.tooManyFrames += 1 }
        }
        return budget
    }

    private func hand(_ inlet: Inlet, to body: (Message) -> Void) {
        guard let name = senders.name(of: inlet.buffer.userID) else {
            inlet.statistics.revoked += 1
            return
        }
        guard let bytes = Self.whole(inlet.buffer.frames) else { return }
        inlet.statistics.received += 1
        inlet.statistics.receivedBytes += UInt64(bytes.count)
        peers[name]?.isHeard = true
        body(Message(bytes: bytes, name: name, connection: inlet.buffer.connection))
    }

    /// Joins the frames of a message. Most messages have only one.
    private static func whole(_ frames: [[UInt8]]) -> [UInt8]? {
        guard frames.count > 1 else { return frames.first }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(frames.count * partBytes)
        for frame in frames { bytes += frame }
        return bytes
    }

    func readMonitor(_ plane: MeshPlane) {
        let inlet = self[plane]
        while let event = inlet.monitor.next() {
            inlet.statistics.count(event)
            if case .listening(let descriptor) = event { SocketDescriptor.keepSegmentsSmall(descriptor) }
            var peer: PeerAddress?
            if case .accepted(let descriptor) = event {
                peer = PeerAddress(descriptor)
                inlet.connections.accepted(descriptor, from: peer, at: Clock.bootMilliseconds())
            }
            if case .disconnected(let descriptor) = event { inlet.connections.closed(descriptor) }
            if let refused = inlet.handshakes.observe(event, from: peer?.host ?? "") { settings.whenRefused(refused) }
        }
    }

    /// Closes all connections and both ports. Unsent messages are dropped.
    public func close() {
        resolver.stop()
        for peer in peers.values { for plane in MeshPlane.allCases { peer[plane]?.close() } }
        peers = [:]
        for inlet in [control, data] {
            inlet.monitor.stop()
            inlet.socket.close()
        }
    }
}
