public import Codes
internal import Loops

/// The node's ROUTER for producers and admins: bytes in and out, with everything that goes wrong counted.
///
/// Threads: the core, which owns the socket. It decides nothing: what messages mean is `Wire`'s, who may send them the
/// allow-list's and the core's.
public final class ProducerPort {
    /// What has happened at the port so far; only grows.
    public struct Statistics: Sendable, Equatable {
        /// Messages handed on.
        public var received: UInt64 = 0
        /// Messages with too many frames, dropped here.
        public var tooManyFrames: UInt64 = 0
        /// Messages handed out.
        public var sent: UInt64 = 0
        /// Answers that found the producer's queue full and were dropped.
        public var sendsFull: UInt64 = 0
        /// Answers whose producer was gone.
        public var sendsUnreachable: UInt64 = 0
        /// Answers that failed otherwise.
        public var sendsFailed: UInt64 = 0
        /// TCP connections accepted.
        public var accepted: UInt64 = 0
        /// Connections whose handshake succeeded.
        public var handshakesSucceeded: UInt64 = 0
        /// Handshakes that broke off: garbage, other protocols, time-outs, port scans.
        public var handshakesFailed: UInt64 = 0
        /// Handshakes refused because of the key.
        public var handshakesRefused: UInt64 = 0
        /// Connections that ended, among them those cut because of a frame above the limit.
        public var disconnected: UInt64 = 0
        /// Connections that were ended here.
        public var cut: UInt64 = 0
        /// Those among them that had taken an identity which libzmq gives.
        public var claims: UInt64 = 0
    }

    /// A connection over which something was heard.
    public struct Connection: Sendable, Equatable {
        /// As `Multipart.connection`.
        public let number: UInt64
        /// As `Multipart.userID`.
        public let userID: String
    }

    /// What became of a connection.
    public enum Change: Sendable, Equatable {
        /// Its first message has come.
        case heard(Connection)
        /// It is gone.
        case ended(Connection)
        /// It had taken an identity that libzmq gives, which nobody does by chance, and was cut.
        case claimed(Connection)
    }

    /// How much of a connection lies in libzmq.
    public struct Load: Sendable {
        /// Nil while nothing was heard.
        public let connection: Connection?
        /// Names the connection for `cut`.
        public let descriptor: Int32
        /// When it was accepted, in milliseconds since boot.
        public let acceptedAt: Int64
        /// Bytes that have come and were not read as part of a message, heartbeats among them, and answers that the
        /// peer has not taken. While nothing was heard: those that belong to no message that is whole.
        public let waitingBytes: Int
    }

    /// Where producers connect to, with the port that was chosen.
    public let endpoint: String
    /// The socket, for `SocketPoll`.
    public let socket: Socket
    private let monitor: SocketMonitor
    private var buffer = Multipart()
    private var counters = Statistics()
    private var connections = ConnectionTable()
    private var handshakes: HandshakeWatch
    /// Hears of every connection that was refused before it showed a key; of others the `Authenticator` tells.
    public var whenRefused: @Sendable (RefusedConnection) -> Void = { _ in }
    private let identities: GivenIdentities

    /// Binds `endpoint`. With `Security.server` an `Authenticator` must already run in `context`.
    public init(
        context: MessagingContext, endpoint: String, security: Security,
        options: SocketOptions = SocketOptions()
    ) throws(Fault) {
        var options = options
        options.security = security
        socket = try Socket(.router, context: context, options: options)
        monitor = try SocketMonitor(socket, context: context)
        identities = try GivenIdentities(of: socket, context)
        self.endpoint = try socket.bind(endpoint)
        handshakes = HandshakeWatch(self.endpoint)
    }

    /// Lets `poll` end its wait when messages wait, or `takeChanges` has something to do: who is refused is gone a
    /// moment after he came, and only until then can be asked where he is. Gives the place of the messages.
    public func add(to poll: SocketPoll) -> SocketPoll.Place {
        _ = monitor.add(to: poll)
        return poll.add(socket)
    }

    /// What has happened so far.
    public var statistics: Statistics {
        readMonitor()
        return counters
    }

    /// Hands at most `budget` messages to `body`; returns how many were taken. Fewer than `budget` means that nothing
    /// more waits. One with too many frames comes without the last ones: `framesMax` has to be more than any good
    /// message has, so that it is refused and not taken for another.
    public func receive(budget: Int, _ body: (Multipart) -> Void) -> Int {
        for taken in 0..<budget {
            let result = socket.receive(into: &buffer)
            guard result != .empty else { return taken }
            if !connections.read(buffer.connection, bytes: buffer.wireBytes), !introduce() { continue }
            if result == .received { counters.received += 1 } else { counters.tooManyFrames += 1 }
            body(buffer)
        }
        return budget
    }

    /// Takes note of a connection at its first message; false when it is not to be heard.
    private func introduce() -> Bool {
        // It is in the monitor before its first message is here.
        readMonitor()
        guard !identities.isClaimed(by: buffer.identity, connections: counters.handshakesSucceeded) else {
            counters.claims += 1
            connections.note(.claimed(Connection(number: buffer.connection, userID: buffer.userID)))
            cut(buffer.descriptor)
            return false
        }
        connections.heard(
            buffer.connection, of: buffer.userID, as: buffer.identity, on: buffer.descriptor)
        _ = connections.read(buffer.connection, bytes: buffer.wireBytes)
        return true
    }

    /// Sends frames to the connection `identity`; never waits. Whatever is not `sent` is counted and lost: producers
    /// time out and send again.
    @discardableResult
    public func send(_ frames: [[UInt8]], to identity: [UInt8]) -> Socket.SendResult {
        let result = socket.send(frames, to: identity)
        switch result {
        case .sent:
            counters.sent += 1
            connections.sent(frames, to: identity)
        case .full: counters.sendsFull += 1
        case .unreachable: counters.sendsUnreachable += 1
        case .failed: counters.sendsFailed += 1
        }
        return result
    }

    /// Whether the connection that a message came on is still there.
    public func isOpen(_ connection: UInt64) -> Bool { connections.isOpen(connection) }

    /// The address that a connection comes from, without a port; empty when it is not known.
    public func address(of connection: UInt64) -> String { connections.peer(of: connection)?.host ?? "" }

    /// Open connections, and those among them of which nothing was heard so far.
    public var connectionCounts: (open: Int, unheard: Int) { (connections.open.count, connections.unheardCount) }

    /// Hands to `body` which connections were heard for the first time, and which of those have ended. Call it every
    /// turn: libzmq waits for the reader of a thousand events.
    public func takeChanges(_ body: (Change) -> Void) {
        readMonitor()
        for change in connections.takeChanges() { body(change) }
    }

    /// How much waits of every connection; a call of the kernel or two for each.
    public func loads() -> [Load] {
        readMonitor()
        return connections.loads(isEmpty: !socket.isReadable, messages: counters.received + counters.tooManyFrames)
    }

    /// Ends a connection: libzmq has no way to do it.
    public func cut(_ descriptor: Int32) {
        guard let peer = connections.cut(descriptor) else { return }
        counters.cut += 1
        Descriptor.cut(descriptor, of: peer)
    }

    private func readMonitor() {
        while let event = monitor.next() {
            var peer: PeerAddress?
            if case .accepted(let descriptor) = event { peer = PeerAddress(descriptor) }
            if let refused = handshakes.note(event, from: peer?.host ?? "") { whenRefused(refused) }
            switch event {
            case .accepted(let descriptor):
                counters.accepted += 1
                connections.accepted(descriptor, from: peer, at: Clock.bootMilliseconds())
            case .handshakeSucceeded: counters.handshakesSucceeded += 1
            case .handshakeFailed: counters.handshakesFailed += 1
            case .handshakeRefused: counters.handshakesRefused += 1
            case .disconnected(let descriptor):
                counters.disconnected += 1
                connections.closed(descriptor)
            case .listening, .connected: break
            }
        }
    }

    /// Takes no more and lets go of the port; what was sent may still leave within the linger.
    public func close() {
        monitor.stop()
        socket.close()
    }
}
