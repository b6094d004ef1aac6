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
        /// Handshakes that `Authenticator` refused, because the client's key is not allowed or has exceeded a limit.
        public var handshakesRefused: UInt64 = 0
        /// Connections that ended for any reason, including a frame above `SocketOptions.frameBytesMax`.
        public var disconnected: UInt64 = 0
        /// Connections that this node shut down with `ProducerPort.cut`.
        public var cut: UInt64 = 0
        /// Connections shut down because the client chose a routing identity that libzmq might generate later.
        public var claims: UInt64 = 0
    }

    /// A connection that has delivered at least one message.
    public struct Connection: Sendable, Equatable {
        /// The connection's unique number, which its messages carry in `Multipart.connection`.
        public let number: UInt64
        /// The `Certificate.userID` with which the peer authenticated. Empty without CURVE.
        public let userID: String
    }

    /// A change in the state of a connection.
    public enum Change: Sendable, Equatable {
        /// The connection's first message has arrived.
        case heard(Connection)
        /// A connection that had delivered a message has closed.
        case ended(Connection)
        /// The connection was shut down because its client chose a routing identity that libzmq might generate later,
        /// which never happens by accident.
        case claimed(Connection)
        /// The result of `countHidden`: how many connections chose their routing identity and have delivered no
        /// message.
        case hidden(count: Int)
        /// A connection that `countHidden` had counted as silent has now delivered its first message.
        case wasHidden(Connection)
    }

    /// How many bytes libzmq buffers for a connection.
    public struct Load: Sendable {
        /// The connection's number and user ID. Nil until its first message arrives.
        public let connection: Connection?
        /// The connection's file descriptor, which `ProducerPort.cut` takes.
        public let descriptor: Int32
        /// When the connection was accepted, in milliseconds since boot.
        public let acceptedAt: Int64
        /// Received bytes that were not read as part of a message (including heartbeats), plus responses that the peer
        /// has not acknowledged. Before the first message, it counts the bytes that form no complete message.
        public let waitingBytes: Int
    }

    /// The endpoint on which the port listens, with the actual port number if 0 was configured.
    public let endpoint: String
    /// The socket, for `SocketPoll`.
    public let socket: Socket
    private let monitor: SocketMonitor
    private var spare: Multipart?
    private var counters = Statistics()
    /// The number of ZeroMQ messages that were read. One with a `JoinedFrame` holds several of the caller's.
    private var readCount: UInt64 = 0
    private var connections: ConnectionTable
    private var handshakes: HandshakeWatch
    /// Called for each connection refused before presenting a key; `Authenticator` reports the other refusals.
    public var whenRefused: @Sendable (RefusedConnection) -> Void = { _ in }
    private var identities: GivenIdentities
    /// When `countHidden` was last called, in milliseconds since boot.
    private var countedAt = Int64.min
    /// When the socket last had no message, in milliseconds since boot. No unread message has waited in it for longer.
    package private(set) var emptyAt: Int64 = Clock.bootMilliseconds()

    /// Binds `endpoint`. With `Security.server` an `Authenticator` must already run in `context`.
    public init(
        context: MessagingContext, endpoint: String, security: Security,
        options: SocketOptions = SocketOptions()
    ) throws(Fault) {
        var options = options
        options.security = security
        let isInsecure: Bool = if case .insecure = security { true } else { false }
        connections = ConnectionTable(numbersAreDescriptors: isInsecure)
        socket = try Socket(.router, context: context, options: options)
        monitor = try SocketMonitor(socket, context: context)
        identities = try GivenIdentities(of: socket, context)
        self.endpoint = try socket.bind(endpoint)
        handshakes = HandshakeWatch(self.endpoint)
    }

    /// Makes `poll` wake up for messages and for connection events, and returns the poll entry for messages. Events
    /// must be read promptly, because a refused connection closes almost at once and its address is then lost.
    public func add(to poll: SocketPoll) -> SocketPoll.Place {
        _ = monitor.add(to: poll)
        return poll.add(socket)
    }

    /// The port's cumulative counters, including the latest connection events.
    public var statistics: Statistics {
        readMonitor()
        return counters
    }

    /// Passes at most `budget` messages to `body`, and returns how many were read. Fewer than `budget` means that none
    /// is left. Once they total `bytesMax` bytes, it stops early and returns `budget`. A `JoinedFrame` is passed on
    /// whole, so the result may exceed the budget.
    ///
    /// A message with too many frames is truncated, so `SocketOptions.framesMax` must exceed the frame count of every
    /// valid message, or a truncated one could pass as valid.
    public func receive(budget: Int, bytesMax: Int = .max, _ body: (Multipart) -> Void) -> Int {
        var bytes: Int = 0
        // The buffer is moved into a local variable, because a stored property would be copied for each `body` call.
        var buffer = spare.take() ?? .unpacking
        defer { spare = buffer }
        let began: Int64 = Clock.bootMilliseconds()
        var taken: Int = 0
        while taken < budget {
            let result = socket.receive(into: &buffer)
            guard result != .empty else {
                emptyAt = began
                connections.recentlyClosed.forgetUnheard()
                return taken
            }
            taken += 1
            guard let sender = noteRead(buffer) ? .connected : identifySender(of: buffer) else { continue }
            buffer.sender = sender
            readCount += 1
            if result == .received { counters.received += 1 } else { counters.tooManyFrames += 1 }
            if buffer.isFromRequestSocket { connections.setEnvelope(buffer.takeEnvelope(), of: buffer.connection) }
            body(buffer)
            while buffer.advance() {
                taken += 1
                counters.received += 1
                body(buffer)
            }
            bytes += buffer.wireBytes
            if bytes >= bytesMax { break }
        }
        return max(taken, budget)
    }

    private func noteRead(_ buffer: Multipart) -> Bool {
        connections.read(
            buffer.connection, bytes: buffer.wireBytes, wasPacked: buffer.wasPacked, wasJoined: buffer.wasJoined)
    }

    /// Handles a connection's first message, and those of a closed one. Returns nil if the message must be dropped.
    private func identifySender(of buffer: Multipart) -> Multipart.Sender? {
        // Read the monitor first, because its `accepted` event for this connection precedes the first message.
        readMonitor()
        if let count = identities.finishProbe(with: buffer) {
            connections.record(.hidden(count: count))
            return nil
        }
        guard !identities.isClaimed(by: buffer.identity, handshakes: counters.handshakesSucceeded) else {
            counters.claims += 1
            connections.record(.claimed(Connection(number: buffer.connection, userID: buffer.userID)))
            cut(buffer.descriptor)
            return nil
        }
        if buffer.descriptor >= 0, connections.recentlyClosed[buffer.connection] == nil { introduce(buffer) }
        if let closed = connections.recentlyClosed[buffer.connection] { return closed.wasCut ? .cut : .gone }
        return connections.recentlyClosed.hasUnheard(on: buffer.descriptor) ? .uncertain : .connected
    }

    /// Registers a connection at its first message, even if it has closed since.
    private func introduce(_ buffer: Multipart) {
        let number: UInt64 = buffer.connection
        let descriptor: Int32 = buffer.descriptor
        connections.noteReceived(number, of: buffer.userID, as: buffer.identity, on: descriptor)
        if !noteRead(buffer) { connections.noteReceivedAfterClose(number, of: buffer.userID, on: descriptor) }
        let acceptedAt: Int64? =
            connections.recentlyClosed[number]?.acceptedAt ?? connections.open[descriptor]?.acceptedAt
        if identities.noteReceived(buffer.identity), let acceptedAt, acceptedAt <= countedAt {
            connections.record(.wasHidden(Connection(number: number, userID: buffer.userID)))
        }
    }

    /// Whether every message that has arrived was read. If so, `emptyAt` advances.
    package func checkIsEmpty() -> Bool {
        let now: Int64 = Clock.bootMilliseconds()
        guard !socket.isReadable else { return false }
        emptyAt = now
        return true
    }

    /// Starts counting the *hidden* connections: all those since the port was opened that chose their own routing
    /// identity and delivered no message. The result arrives as `Change.hidden` after a later `receive`.
    public func countHidden() {
        readMonitor()
        countedAt = Clock.bootMilliseconds()
        identities.beginProbe(handshakes: counters.handshakesSucceeded)
    }

    /// Sends one message to the connection with routing identity `identity`, without blocking. Unless the result is
    /// `sent`, the message is dropped and counted; the producer will time out and repeat its request.
    @discardableResult
    public func send(_ frames: [[UInt8]], to identity: [UInt8]) -> Socket.SendResult {
        count(connections.send(frames, to: identity, on: socket), messages: 1)
    }

    /// Whether the connection with this routing identity has sent a `JoinedFrame`, and so can read one.
    package func joins(_ identity: [UInt8]) -> Bool { connections.joins(identity) }

    /// Sends several messages likewise, to a connection that `joins`.
    package func send(joined frame: JoinedFrame, to identity: [UInt8]) -> Socket.SendResult {
        count(connections.send([frame.bytes], mayPack: false, to: identity, on: socket), messages: UInt64(frame.count))
    }

    private func count(_ result: Socket.SendResult, messages: UInt64) -> Socket.SendResult {
        switch result {
        case .sent: counters.sent += messages
        case .full: counters.sendsFull += messages
        case .unreachable: counters.sendsUnreachable += messages
        case .failed: counters.sendsFailed += messages
        }
        return result
    }

    /// Whether the connection with this number (`Multipart.connection`) is still open.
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
        return connections.loads(isEmpty: checkIsEmpty(), messages: readCount)
    }

    /// Shuts a connection down through its descriptor, because libzmq has no API for that.
    public func cut(_ descriptor: Int32) {
        guard let peer = connections.cut(descriptor) else { return }
        counters.cut += 1
        SocketDescriptor.cut(descriptor, of: peer)
    }

    private func readMonitor() {
        while let event = monitor.next() {
            var peer: PeerAddress?
            if case .accepted(let descriptor) = event { peer = PeerAddress(descriptor) }
            if let refused = handshakes.observe(event, from: peer?.host ?? "") { whenRefused(refused) }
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
            case .listening, .connected, .redialing: break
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
