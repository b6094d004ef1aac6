internal import CLinux
internal import CarillonLocalCluster
internal import CarillonTerminal
internal import Loops

/// Removes the demo's keys, data and logs when it is interrupted.
enum InterruptedDemo {
    /// Removal is retried, because the cluster's processes still write files while they exit.
    private static let attempts = 50

    /// Starts a thread that waits for one of the blocked `signals`, removes the directory and exits the process.
    static func watch(_ signals: Signals, removing directory: String?) {
        LoopThread(name: "signals").start {
            var signals = signals
            let signal = signals.next()
            if ColorPolicy.isTerminal(1) { Descriptor.writeAll(1, "\u{1B}[?25h\n") }
            for _ in 0..<attempts {
                guard let directory, access(directory, F_OK) == 0 else { break }
                LocalCluster.remove(directory)
            }
            _exit(128 + signal)
        }
    }
}
