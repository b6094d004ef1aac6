internal import CLinux

/// Tells a waiting thread, once, that something has happened. Unlike a `Wakeup` it needs no descriptor, so it can be
/// made by a process that has none left.
///
/// Threads: any.
package final class Latch: Sendable {
    private typealias Semaphore = UnsafeMutablePointer<sem_t>

    nonisolated(unsafe) private let semaphore = Semaphore.allocate(capacity: 1)  // POSIX lets any thread post or wait

    /// Duplicates the semaphore's state for the thread sanitizer, which does not know `sem_clockwait`.
    private let isOpen = Lock(false)

    /// Makes a closed latch.
    package init() { sem_init(semaphore, 0, 0) }

    deinit {
        sem_destroy(semaphore)
        semaphore.deallocate()
    }

    /// Ends the current wait, or the next one if no thread is waiting yet.
    package func open() {
        isOpen.withLock { $0 = true }
        sem_post(semaphore)
    }

    /// Waits up to `milliseconds`, and returns whether the latch was opened. Call it once.
    package func wait(milliseconds: Int64) -> Bool {
        var end = timespec()
        clock_gettime(CLOCK_MONOTONIC, &end)
        let nanoseconds = end.tv_nsec + Int(milliseconds % 1000) * 1_000_000
        end.tv_sec += Int(milliseconds / 1000) + nanoseconds / 1_000_000_000
        end.tv_nsec = nanoseconds % 1_000_000_000
        while crl_sem_wait_until(semaphore, &end) != 0, crl_errno() == EINTR {}
        return isOpen.withLock { $0 }
    }
}
