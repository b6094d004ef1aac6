internal import CZeroMQ
public import Codes
internal import Loops

/// One libzmq socket.
///
/// Threads: exactly one owner, which the type enforces by not being Sendable; make it inside the actor or loop that
/// uses it. Never blocks: waiting is `SocketPoll`'s job.
public final class Socket {
    /// The ZeroMQ socket types that Carillon uses.
    public enum Kind: Sendable {
        /// Many peers, told apart by routing identity.
        case router
        /// One or more interchangeable peers.
        case dealer
        /// Exactly one peer, in this process.
        case pair
    }

    /// The result of a send.
    public enum SendResult: Sendable, Equatable {
        /// libzmq has taken the message.
        case sent
        /// The peer's queue is full or, for `send(_:to:)` on a DEALER, no peer is connected.
        case full
        /// No peer has this routing identity or, for a send with a `SendFlight`, libzmq accepts no message now.
        case unreachable
        /// Any other error, with libzmq's message.
        case failed(String)
    }

    /// The result of a receive.
    public enum ReceiveResult: Sendable, Equatable {
        /// A message is in the buffer.
        case received
        /// No message is waiting.
        case empty
        /// A message had more than `framesMax` frames. The buffer holds the first ones, and the rest were dropped.
        case tooManyFrames
    }

    let pointer: UnsafeMutableRawPointer
    private let context: MessagingContext
    private let kind: Kind
    private let framesMax: Int
    private let message: UnsafeMutablePointer<zmq_msg_t>
    private var closed = false
    var isOpen: Bool { !closed }
    /// Whether the last call on the socket found no incoming message, so that `descriptor` will signal the next one. If
    /// false, a call may have consumed a waiting message's signal, so `SocketPoll` checks before it sleeps.
    var isSettled = false {
        didSet { wasFoundEmpty = false }
    }
    /// Whether the last `SocketPoll` wait found no message. Any use of the socket resets it, as does
    /// `SocketMonitor.takeCalm`.
    var wasFoundEmpty = false

    /// Opens a socket with all of `options`; throws when one is refused.
    public init(_ kind: Kind, context: MessagingContext, options: SocketOptions = SocketOptions()) throws(Fault) {
        guard let socket = zmq_socket(context.pointer, kind.number) else {
            let code: Code = zmq_errno() == EMFILE ? .outOfResources : .badEndpoint
            throw Fault(code, "zmq_socket: \(ZMQError.last.text)")
        }
        pointer = socket
        self.context = context
        self.kind = kind
        framesMax = options.framesMax
        message = .allocate(capacity: 1)
        try apply(options, kind: kind)
    }

    deinit {
        close()
        message.deallocate()
    }

    /// Closes the socket. Queued messages may still be sent for `SocketOptions.lingerMilliseconds`. Later calls do
    /// nothing.
    public func close() {
        guard !closed else { return }
        closed = true
        zmq_close(pointer)
    }

    /// The `ZMQ_EVENTS` flags: whether a receive or a send would succeed now.
    var events: Int32 {
        var events: Int32 = 0
        var size = MemoryLayout<Int32>.size
        guard isOpen, zmq_getsockopt(pointer, ZMQ_EVENTS, &events, &size) == 0 else { return 0 }
        isSettled = events & Int32(ZMQ_POLLIN) == 0
        return events
    }

    /// The `ZMQ_FD`, which becomes readable when the socket's state may have changed. See `SocketPoll` for its use.
    var descriptor: Int32 {
        var descriptor: Int32 = -1
        var size = MemoryLayout<Int32>.size
        return isOpen && zmq_getsockopt(pointer, ZMQ_FD, &descriptor, &size) == 0 ? descriptor : -1
    }

    /// Whether a message waits.
    var isReadable: Bool { events & Int32(ZMQ_POLLIN) != 0 }

    /// Listens at `endpoint`, for example `tcp://0.0.0.0:7400`; returns the endpoint with the port that was chosen for
    /// `:0` or `:*`. For a host name, it listens on each of the name's addresses that this machine has.
    @discardableResult
    public func bind(_ endpoint: String) throws(Fault) -> String {
        isSettled = false
        // libzmq takes every name for that of a network interface.
        guard let named = Endpoint(named: endpoint), !LocalAddresses.isInterface(named.host) else {
            try listen(at: endpoint)
            return lastEndpoint
        }
        for address in try LocalAddresses.of(named.host) {
            try listen(at: named.at(address).description)
        }
        return endpoint
    }

    private func listen(at endpoint: String) throws(Fault) {
        guard zmq_bind(pointer, endpoint) != 0 else { return }
        switch zmq_errno() {
        case EADDRNOTAVAIL, ENODEV: throw Fault(.addressMissing, at: endpoint)
        default: throw Fault(.badEndpoint, ZMQError.last.text, at: endpoint)
        }
    }

    /// Connects, and connects again whenever the connection is lost.
    public func connect(_ endpoint: String) throws(Fault) {
        isSettled = false
        guard zmq_connect(pointer, endpoint) == 0 else { throw Fault(.badEndpoint, ZMQError.last.text, at: endpoint) }
    }

    /// Disconnects from `endpoint`, and drops the messages that are queued for it.
    public func disconnect(_ endpoint: String) {
        isSettled = false
        zmq_disconnect(pointer, endpoint)
    }

    private var lastEndpoint: String {
        var buffer = [CChar](repeating: 0, count: 256)
        var size = buffer.count
        guard zmq_getsockopt(pointer, ZMQ_LAST_ENDPOINT, &buffer, &size) == 0 else { return "" }
        return String(decoding: buffer.prefix(max(0, size - 1)).map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }

    // MARK: Sending

    /// Sends a message, for a ROUTER to the peer `identity`. Never waits; a message goes whole or not at all.
    public func send(_ frames: [[UInt8]], to identity: [UInt8]? = nil) -> SendResult {
        guard !closed, !frames.isEmpty else { return .failed("closed or empty") }
        isSettled = false
        if let identity {
            let result = sendFrame(identity, more: true)
            guard result == .sent else { return result }
        }
        for index in frames.indices {
            let result = sendFrame(frames[index], more: index + 1 < frames.count)
            guard result == .sent else { return result }
        }
        return .sent
    }

    private func sendFrame(_ frame: [UInt8], more: Bool) -> SendResult {
        let flags = ZMQ_DONTWAIT | (more ? ZMQ_SNDMORE : 0)
        while true {
            let sent = frame.withUnsafeBytes { zmq_send(pointer, $0.baseAddress, $0.count, flags) }
            if sent >= 0 { return .sent }
            switch zmq_errno() {
            case EINTR: continue
            case EAGAIN: return .full
            case EHOSTUNREACH: return .unreachable
            default: return .failed(ZMQError.last.text)
            }
        }
    }

    // MARK: Receiving

    /// Takes one message into `buffer`, reusing its storage. Never waits.
    public func receive(into buffer: inout Multipart) -> ReceiveResult {
        guard !closed else { return .empty }
        buffer.begin()
        isSettled = !receiveFrame()
        guard !isSettled else { return .empty }
        defer { zmq_msg_close(message) }
        var isIdentity = kind == .router
        var dropped = false
        while true {
            let body = UnsafeRawBufferPointer(start: zmq_msg_data(message), count: zmq_msg_size(message))
            if isIdentity {
                buffer.setIdentity(body)
                isIdentity = false
            } else if buffer.count < framesMax {
                // The sender's properties are read from the first frame after the routing identity, because after a
                // poll libzmq creates the identity frame without them.
                if buffer.count == 0 { buffer.readOrigin(of: message) }
                buffer.weigh(body)
                let isWhole: Bool = buffer.count == 0 && zmq_msg_more(message) == 0
                if isWhole { buffer.append(whole: body, framesMax: framesMax) } else { buffer.append(body) }
            } else {
                buffer.weigh(body)
                dropped = true
            }
            guard zmq_msg_more(message) == 1, next() else { break }
        }
        buffer.finish()
        return dropped ? .tooManyFrames : .received
    }

    private func next() -> Bool {
        zmq_msg_close(message)
        guard receiveFrame() else {
            // This cannot happen, since messages arrive whole. `message` must still be valid for the caller's close.
            zmq_msg_init(message)
            return false
        }
        return true
    }

    private func receiveFrame() -> Bool {
        zmq_msg_init(message)
        while zmq_msg_recv(message, pointer, ZMQ_DONTWAIT) < 0 {
            if zmq_errno() == EINTR { continue }
            zmq_msg_close(message)
            return false
        }
        return true
    }
}

extension Socket.Kind {
    var number: Int32 {
        switch self {
        case .router: ZMQ_ROUTER
        case .dealer: ZMQ_DEALER
        case .pair: ZMQ_PAIR
        }
    }
}
