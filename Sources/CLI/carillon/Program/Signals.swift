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

    /// Lets the signals end the process again, but for those in `kept`.
    func release(except kept: Int32...) {
        var released = set
        for signal in kept { sigdelset(&released, signal) }
        // The kernel skips the default action for the first process of a container. That one ends by itself, with the
        // status that shells and container engines report for a process that the signal has killed.
        if getpid() == 1 {
            var action = sigaction()
            action.__sigaction_handler.sa_handler = { _exit(128 + $0) }
            for signal in 1...SIGSYS where sigismember(&released, signal) == 1 { sigaction(signal, &action, nil) }
        }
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
