public import Codes
internal import Loops

/// The node's ROUTER socket for producers and admins. It sends and receives opaque messages, and counts every failure.
///
/// The port has no policy: `Wire` decodes the messages, and the allow-list and the core authorize the senders.
///
/// Threads: the core, which owns the socket.
public final class ProducerPort {
    /// The port's cumulative counters.
    public struct Statistics: Sendable, Equatable {
        /// Messages received and passed to the caller.
        public var received: UInt64 = 0
        /// Messages with too many frames; the excess frames were dropped.
        public var tooManyFrames: UInt64 = 0
        /// Messages handed to libzmq for sending.
        public var sent: UInt64 = 0
        /// Responses dropped because the producer's queue was full.
        public var sendsFull: UInt64 = 0
        /// Responses dropped because the producer had disconnected.
        public var sendsUnreachable: UInt64 = 0
        /// Responses that failed for another reason.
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
        /// Connections that this node cut.
        public var cut: UInt64 = 0
        /// Connections cut for claiming a routing identity that libzmq may generate.
        public var claims: UInt64 = 0
    }

    /// A connection that has delivered at least one message.
    public struct Connection: Sendable, Equatable {
        /// As `Multipart.connection`.
        public let number: UInt64
        /// As `Multipart.userID`.
        public let userID: String
    }

    /// A change in the state of a connection.
    public enum Change: Sendable, Equatable {
        /// The connection's first message has arrived.
        case heard(Connection)
        /// The connection is gone.
        case ended(Connection)
        /// The connection was cut for claiming a routing identity that libzmq may generate, which is never an accident.
        case claimed(Connection)
        /// The result of `countHidden`.
        case hidden(count: Int)
        /// The connection has delivered its first message after `countHidden` counted it.
        case wasHidden(Connection)
    }

    /// How many bytes libzmq buffers for a connection.
    public struct Load: Sendable {
        /// Nil until the first message arrives.
        public let connection: Connection?
        /// Names the connection for `cut`.
        public let descriptor: Int32
        /// When it was accepted, in milliseconds since boot.
        public let acceptedAt: Int64
        /// Received bytes that were not read as part of a message (including heartbeats), plus responses that the peer
        /// has not acknowledged. Before the first message, it counts the bytes that form no complete message.
        public let waitingBytes: Int
    }

    /// Where producers connect to, with the port that was chosen.
    public let endpoint: String
    /// The socket, for `SocketPoll`.
    public let socket: Socket
    private let monitor: SocketMonitor
    private var spare: Multipart?
    private var counters = Statistics()
    private var connections = ConnectionTable()
    private var handshakes: HandshakeWatch
    /// Called for each connection refused before presenting a key; `Authenticator` reports the other refusals.
    public var whenRefused: @Sendable (RefusedConnection) -> Void = { _ in }
    private var identities: GivenIdentities
    /// When hidden connections were last counted, in milliseconds since boot.
    private var countedAt = Int64.min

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

    /// Lets `poll` wake up when messages wait or `takeChanges` has work. A refused connection closes almost at once,
    /// and its address can only be read before that. Returns the poll entry for messages.
    public func add(to poll: SocketPoll) -> SocketPoll.Place {
        _ = monitor.add(to: poll)
        return poll.add(socket)
    }

    /// What has happened so far.
    public var statistics: Statistics {
        readMonitor()
        return counters
    }

    /// Passes at most `budget` messages to `body` and returns how many were taken; fewer than `budget` means that the
    /// socket is drained. A message with too many frames is truncated, so `framesMax` must exceed the frame count of
    /// every valid message, or a truncated one could pass as valid.
    /// Messages that have `bytesMax` bytes together use up the whole budget.
    public func receive(budget: Int, bytesMax: Int = .max, _ body: (Multipart) -> Void) -> Int {
        var bytes: Int = 0
        // A stored property would be copied for every call of `body`.
        var buffer = spare.take() ?? Multipart()
        defer { spare = buffer }
        for taken in 0..<budget {
            let result = socket.receive(into: &buffer)
            guard result != .empty else { return taken }
            if !connections.read(buffer.connection, bytes: buffer.wireBytes), !introduce(buffer) { continue }
            if result == .received { counters.received += 1 } else { counters.tooManyFrames += 1 }
            body(buffer)
            bytes += buffer.wireBytes
            if bytes >= bytesMax { break }
        }
        return budget
    }

    /// Registers a connection at its first message. Returns false if the message must be dropped.
    private func introduce(_ buffer: Multipart) -> Bool {
        // The monitor reports a connection before its first message arrives.
        readMonitor()
        if let count = identities.finishProbe(with: buffer) {
            connections.note(.hidden(count: count))
            return false
        }
        guard !identities.isClaimed(by: buffer.identity, handshakes: counters.handshakesSucceeded) else {
            counters.claims += 1
            connections.note(.claimed(Connection(number: buffer.connection, userID: buffer.userID)))
            cut(buffer.descriptor)
            return false
        }
        connections.heard(
            buffer.connection, of: buffer.userID, as: buffer.identity, on: buffer.descriptor)
        if connections.read(buffer.connection, bytes: buffer.wireBytes), identities.heard(buffer.identity),
            let entry = connections.open[buffer.descriptor], entry.acceptedAt <= countedAt
        {
            connections.note(.wasHidden(Connection(number: buffer.connection, userID: buffer.userID)))
        }
        return true
    }

    /// Begins to count the *hidden* connections since the port was opened: those that chose a routing identity and have
    /// delivered no message. The result arrives as `Change.hidden` after a later `receive`.
    public func countHidden() {
        readMonitor()
        countedAt = Clock.bootMilliseconds()
        identities.beginProbe(handshakes: counters.handshakesSucceeded)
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

    /// The number of open connections, and how many of them have not delivered a message yet.
    public var connectionCounts: (open: Int, unheard: Int) { (connections.open.count, connections.unheardCount) }

    /// Whether the last poll saw no monitor events, so that no connection was opened or closed.
    public var isCalm: Bool { monitor.isCalm }

    /// Tells `body` which connections have delivered their first message, and which of those have closed. Call it every
    /// turn: libzmq blocks once a thousand monitor events are unread.
    public func takeChanges(_ body: (Change) -> Void) {
        if !monitor.takeCalm() { readMonitor() }
        for change in connections.takeChanges() { body(change) }
    }

    /// The buffered bytes of every connection, at one or two system calls each.
    public func loads() -> [Load] {
        readMonitor()
        return connections.loads(isEmpty: !socket.isReadable, messages: counters.received + counters.tooManyFrames)
    }

    /// Shuts a connection down through its descriptor, because libzmq has no API for that.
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
            case .listening, .connected, .redialling: break
            }
        }
    }

    /// Closes the port, after giving producers half a second to receive their responses.
    ///
    /// Connections that are still backed up are cut first. libzmq stops reading a lingering connection, and aborts the
    /// process if its peer goes away before a heartbeat.
    public func close() {
        guard socket.isOpen else { return }
        wait(milliseconds: 500) { connections.backedUp.isEmpty }
        let slow = connections.backedUp
        for descriptor in slow { cut(descriptor) }
        wait(milliseconds: 500) { slow.allSatisfy { connections.open[$0] == nil } }
        identities.close()
        monitor.stop()
        socket.close()
    }

    private func wait(milliseconds: Int64, until isOver: () -> Bool) {
        let poll = SocketPoll()
        _ = monitor.add(to: poll)
        let deadline = Clock.bootMilliseconds() + milliseconds
        readMonitor()
        while !isOver(), Clock.bootMilliseconds() < deadline {
            poll.wait(milliseconds: 5)
            readMonitor()
        }
    }
}
