internal import CLinux

/// Ends this process when the one that started it ends.
///
/// `PR_SET_PDEATHSIG` is only the fallback: it fires when the *thread* that started the child ends, and a Swift parent
/// may start children from a pool whose idle threads end after seconds.
package enum ParentWatch {
    /// Starts a thread that sends SIGTERM to this process when its parent exits. Call it after blocking the process's
    /// signals, so that the thread that waits for signals receives it.
    package static func start() {
        let descriptor = crl_pidfd_open(getppid())
        guard descriptor >= 0 else {
            _ = crl_end_with_parent()
            return
        }
        LoopThread(name: "parent").start {
            var waiting = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
            while poll(&waiting, 1, -1) != 1 {}
            kill(getpid(), SIGTERM)
        }
    }
}
