internal import CLinux

/// An eventfd that ends another thread's wait.
///
/// Threads: `signal` from any thread, `clear` from the thread that waits on `descriptor`.
public final class Wakeup: Sendable {
    /// Becomes readable after `signal`.
    public let descriptor: Int32

    /// Opens the descriptor. Traps if the process is out of descriptors, so use `ifPossible` after startup.
    public init() {
        descriptor = eventfd(0, Int32(EFD_NONBLOCK | EFD_CLOEXEC))
        precondition(descriptor >= 0, "eventfd: errno \(crl_errno())")
    }

    /// Opens the descriptor without trapping, for use after startup. Returns nil if the process is out of descriptors.
    public static func ifPossible() -> Wakeup? {
        let descriptor = eventfd(0, Int32(EFD_NONBLOCK | EFD_CLOEXEC))
        return descriptor >= 0 ? Wakeup(descriptor) : nil
    }

    private init(_ descriptor: Int32) { self.descriptor = descriptor }

    deinit { close(descriptor) }

    /// Wakes the waiting thread now or, if it is not waiting, at its next wait.
    public func signal() {
        var one: UInt64 = 1
        _ = write(descriptor, &one, 8)
    }

    /// Waits up to `milliseconds` for `signal`, and returns whether it was called. It stays signalled until `clear`.
    @discardableResult
    public func wait(milliseconds: Int64 = .max) -> Bool {
        let start = Clock.bootMilliseconds()
        var item = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        var left = milliseconds
        // A signal to the process may end a poll early.
        while poll(&item, 1, Int32(clamping: max(0, left))) <= 0 {
            left = milliseconds - (Clock.bootMilliseconds() - start)
            guard left > 0 else { return false }
        }
        return true
    }

    /// Resets the descriptor, which discards all signals so far.
    public func clear() {
        var count: UInt64 = 0
        _ = read(descriptor, &count, 8)
    }
}
