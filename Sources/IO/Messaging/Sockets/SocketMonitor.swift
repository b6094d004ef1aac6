internal import CZeroMQ
public import Codes

/// Reports the connection events of a socket.
///
/// Threads: the owner of the socket.
public final class SocketMonitor {
    /// A connection event.
    public enum Event: Sendable, Equatable {
        /// The socket has begun to listen, on this file descriptor.
        case listening(descriptor: Int32)
        /// A client's TCP connection was accepted, with this file descriptor.
        case accepted(descriptor: Int32)
        /// An outgoing TCP connection was established; the handshake follows.
        case connected
        /// There is no TCP connection, and another attempt follows.
        case redialing
        /// The peer is authenticated and may send.
        case handshakeSucceeded
        /// The handshake broke off.
        case handshakeFailed(Failure)
        /// The handshake was refused by ZAP; `status` is its code, 400 for a key that is not allowed.
        case handshakeRefused(status: UInt32)
        /// A connection closed. Its descriptor may already have been reused.
        case disconnected(descriptor: Int32)
    }

    /// Why a handshake broke off, as far as libzmq tells.
    public enum Failure: Sendable, Equatable {
        /// The client has encrypted for another server's key.
        case wrongServerKey
        /// One side uses CURVE, the other does not.
        case otherMechanism
        /// Garbage, a time-out, or the peer went away.
        case brokenOff
    }

    /// The most events that `stop` drains: an upper bound on what libzmq can have queued for this monitor.
    private static let queueMax = 20_000
    /// ZMTP's greeting, and CURVE's WELCOME command with its frame header.
    private static let welcomeBytes: Int64 = 64 + 2 + 168

    private let observed: Socket
    private let pair: Socket
    private var buffer = Multipart()
    private var stopped = false
    /// The descriptor of the outgoing connection whose handshake is under way.
    private var handshaking: Int32?

    /// Watches `socket` from now on. `redialing` is reported only if `tellsRedials` is set.
    public init(_ socket: Socket, context: MessagingContext, tellsRedials: Bool = false) throws(Fault) {
        let endpoint = "inproc://monitor-\(UInt(bitPattern: socket.pointer))"
        let events =
            ZMQ_EVENT_LISTENING | ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED
            | ZMQ_EVENT_DISCONNECTED
            | ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL | ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL
            | ZMQ_EVENT_HANDSHAKE_FAILED_AUTH | (tellsRedials ? ZMQ_EVENT_CONNECT_RETRIED : 0)
        guard zmq_socket_monitor(socket.pointer, endpoint, events) == 0 else {
            throw Fault(.badEndpoint, "zmq_socket_monitor: \(ZMQError.last.text)")
        }
        observed = socket
        var options = SocketOptions()
        options.receiveHighWater = 10_000
        pair = try Socket(.pair, context: context, options: options)
        try pair.connect(endpoint)
    }

    /// Makes `poll` wake up when a connection event is waiting, and returns the poll entry.
    public func add(to poll: SocketPoll) -> SocketPoll.Place { poll.add(pair) }

    /// Whether the last poll found no event, so that a loop need not call `next` in this turn.
    var isCalm: Bool { pair.wasFoundEmpty }

    /// Returns whether the last poll found no event. Until the next poll, further calls return false, so that the
    /// caller checks `next` itself.
    func takeCalm() -> Bool {
        defer { pair.wasFoundEmpty = false }
        return isCalm
    }

    /// Takes the next event; nil when there is none.
    public func next() -> Event? {
        while pair.receive(into: &buffer) == .received {
            guard let frame = buffer.frames.first, frame.count == 6 else { continue }
            let number = UInt16(frame[0]) | UInt16(frame[1]) << 8
            let value = frame[2...].reversed().reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
            guard let event = Self.event(Int32(number), value) else { continue }
            handshaking = event == .connected ? Int32(truncatingIfNeeded: value) : nil
            return event
        }
        return nil
    }

    /// Whether the server of a CURVE client has proved its key, and has yet to say whether it accepts the client's.
    /// libzmq has no event for that, but the kernel counts the bytes. It holds for the events that `next` has returned.
    package var isAwaitingAdmission: Bool {
        handshaking.flatMap(SocketDescriptor.bytes)?.received == Self.welcomeBytes
    }

    private static func event(_ number: Int32, _ value: UInt32) -> Event? {
        switch number {
        case ZMQ_EVENT_LISTENING: .listening(descriptor: Int32(truncatingIfNeeded: value))
        case ZMQ_EVENT_ACCEPTED: .accepted(descriptor: Int32(truncatingIfNeeded: value))
        case ZMQ_EVENT_CONNECTED: .connected
        case ZMQ_EVENT_CONNECT_RETRIED: .redialing
        case ZMQ_EVENT_HANDSHAKE_SUCCEEDED: .handshakeSucceeded
        case ZMQ_EVENT_DISCONNECTED: .disconnected(descriptor: Int32(truncatingIfNeeded: value))
        case ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL: .handshakeFailed(.brokenOff)
        case ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL: .handshakeFailed(failure(Int32(bitPattern: value)))
        case ZMQ_EVENT_HANDSHAKE_FAILED_AUTH: .handshakeRefused(status: value)
        default: nil
        }
    }

    private static func failure(_ value: Int32) -> Failure {
        switch value {
        case ZMQ_PROTOCOL_ERROR_ZMTP_CRYPTOGRAPHIC: .wrongServerKey
        case ZMQ_PROTOCOL_ERROR_ZMTP_MECHANISM_MISMATCH: .otherMechanism
        default: .brokenOff
        }
    }

    /// Stops monitoring. `deinit` calls this too, because libzmq's thread would block forever without a reader.
    public func stop() {
        guard !stopped else { return }
        stopped = true
        // Drain the queue first. If it is full, libzmq's thread blocks while holding the lock that `zmq_socket_monitor`
        // needs.
        var left = Self.queueMax
        while left > 0, pair.receive(into: &buffer) == .received { left -= 1 }
        if observed.isOpen { zmq_socket_monitor(observed.pointer, nil, 0) }
        pair.close()
    }

    deinit { stop() }
}
