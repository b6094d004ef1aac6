internal import CLinux
internal import CZeroMQ

/// A libzmq context: the I/O threads and the inproc names that sockets share. There is one per process, or one per node
/// in tests.
///
/// Threads: any; sockets of one context may live on different threads. Every socket retains its context, so the context
/// ends after the last of them. It then waits for unsent messages for as long as the sockets' linger periods allow.
public final class MessagingContext: @unchecked Sendable {  // libzmq contexts are made for use by many threads
    let pointer: UnsafeMutableRawPointer

    /// Starts a context, or traps if it cannot. One I/O thread carries about 200,000 encrypted or a million plain
    /// messages a second.
    public convenience init(ioThreads: Int32 = 1, socketsMax: Int32 = MessagingContext.usualSocketsMax) {
        guard let context = zmq_ctx_new() else { preconditionFailure("zmq_ctx_new: \(ZMQError.last.text)") }
        self.init(context, ioThreads: ioThreads, socketsMax: socketsMax)
    }

    /// The default limit on the sockets of a context.
    public static let usualSocketsMax: Int32 = 1024

    /// Starts a context with one I/O thread without trapping. Returns nil if the process is out of descriptors.
    public static func ifPossible() -> MessagingContext? {
        zmq_ctx_new().map { MessagingContext($0, ioThreads: 1, socketsMax: usualSocketsMax) }
    }

    private init(_ context: UnsafeMutableRawPointer, ioThreads: Int32, socketsMax: Int32) {
        _ = Self.seeded
        pointer = context
        zmq_ctx_set(context, ZMQ_IO_THREADS, ioThreads)
        zmq_ctx_set(context, ZMQ_MAX_SOCKETS, socketsMax)
    }

    /// Seeds `rand` once, before the first socket. libzmq derives a ROUTER's routing identities from `rand` but never
    /// seeds it, so they would be predictable, and a client that claims the next one aborts the process
    /// (Docs/Security.md).
    private static let seeded: Void = {
        var generator = SystemRandomNumberGenerator()
        srand(generator.next())
    }()

    deinit { while zmq_ctx_term(pointer) != 0 && zmq_errno() == EINTR {} }

    /// Whether the library can encrypt.
    public static var hasCurve: Bool { zmq_has("curve") == 1 }
}
