internal import CLinux

/// Signals as values: blocked before any thread starts, then awaited by the main thread.
struct Signals {
    private var set = sigset_t()

    /// Blocks the signals in this thread and all that it starts from now on.
    init(_ signals: Int32...) {
        sigemptyset(&set)
        for signal in signals { sigaddset(&set, signal) }
        pthread_sigmask(SIG_BLOCK, &set, nil)
    }

    /// Gives the signals back their default effect, but for those in `kept`.
    func release(except kept: Int32...) {
        var released = set
        for signal in kept { sigdelset(&released, signal) }
        pthread_sigmask(SIG_UNBLOCK, &released, nil)
    }

    /// Waits for one of them.
    mutating func next() -> Int32 {
        var signal: Int32 = 0
        while sigwait(&set, &signal) != 0 {}
        return signal
    }

    /// Waits for one of them; nil when none came in time.
    mutating func next(withinSeconds seconds: Int) -> Int32? {
        var time = timespec(tv_sec: seconds, tv_nsec: 0)
        let signal = sigtimedwait(&set, nil, &time)
        return signal > 0 ? signal : nil
    }
}
