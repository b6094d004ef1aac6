internal import CLinux

/// A level-triggered epoll instance. Each watched descriptor is identified by a tag that the caller chooses.
///
/// Threads: one loop thread, except the initializer.
public final class Poller {
    /// One descriptor's readiness.
    public struct Readiness: Sendable {
        /// The tag that was passed to `Poller.add` with the descriptor.
        public let tag: UInt64
        /// Reading will not block, or there is an error or hang-up to be read.
        public let readable: Bool
        /// Writing will not block.
        public let writable: Bool
    }

    private let epoll: Int32
    private var buffer = [epoll_event](repeating: epoll_event(), count: 256)

    /// Opens the epoll descriptor. Traps if the process is out of descriptors, so call it only at startup.
    public init() {
        epoll = epoll_create1(Int32(EPOLL_CLOEXEC))
        precondition(epoll >= 0, "epoll_create1: errno \(crl_errno())")
    }

    deinit { close(epoll) }

    /// Readable while a watched descriptor is ready, so that another poller can watch this one.
    package var descriptor: Int32 { epoll }

    /// Watches `descriptor` for reading, and with `writable` for writing too. It traps if the kernel refuses, because
    /// the loop would never wake, so use `addIfPossible` after startup.
    public func add(_ descriptor: Int32, tag: UInt64, writable: Bool = false) {
        let isAdded = addIfPossible(descriptor, tag: tag, writable: writable)
        precondition(isAdded, "epoll_ctl: errno \(crl_errno())")
    }

    /// Watches a descriptor without trapping, for use after startup. Returns false when the kernel refuses, for lack of
    /// memory or at `fs.epoll.max_user_watches`; the caller must then close the connection.
    public func addIfPossible(_ descriptor: Int32, tag: UInt64, writable: Bool = false) -> Bool {
        control(EPOLL_CTL_ADD, descriptor, tag, writable)
    }

    /// Changes the tag, and whether write readiness is wanted. The kernel allocates nothing for that, so it cannot fail
    /// for a descriptor that is watched.
    public func change(_ descriptor: Int32, tag: UInt64, writable: Bool) {
        _ = control(EPOLL_CTL_MOD, descriptor, tag, writable)
    }

    /// Stops watching; call before closing the descriptor.
    public func remove(_ descriptor: Int32) {
        var event = epoll_event()
        epoll_ctl(epoll, EPOLL_CTL_DEL, descriptor, &event)
    }

    private func control(_ operation: Int32, _ descriptor: Int32, _ tag: UInt64, _ writable: Bool) -> Bool {
        var event = epoll_event()
        event.events = EPOLLIN.rawValue | (writable ? EPOLLOUT.rawValue : 0)
        event.data.u64 = tag
        return epoll_ctl(epoll, operation, descriptor, &event) == 0
    }

    /// Waits up to `milliseconds` (-1: for ever, 0: not at all) and calls `body` for each ready descriptor.
    public func wait(milliseconds: Int32, _ body: (Readiness) -> Void) {
        let count = epoll_wait(epoll, &buffer, Int32(buffer.count), milliseconds)
        guard count > 0 else { return }
        let failed = EPOLLERR.rawValue | EPOLLHUP.rawValue
        for event in buffer[0..<Int(count)] {
            body(
                Readiness(
                    tag: event.data.u64,
                    readable: event.events & (EPOLLIN.rawValue | failed) != 0,
                    writable: event.events & (EPOLLOUT.rawValue | failed) != 0))
        }
    }
}
