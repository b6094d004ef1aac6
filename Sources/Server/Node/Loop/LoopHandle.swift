internal import CarillonConfiguration
internal import Loops

/// The part of `CoreLoop` that any thread may use: its threads, and the results that others wait for, such as the end
/// of a handoff. It stays usable when the loop is stuck or has ended.
final class LoopHandle: Sendable {
    let thread: LoopThread
    /// Runs channel management requests and the steps of a stop.
    let tasks = TaskThread(name: "tasks")
    /// Runs configuration reloads, which can block for a long time on a slow file system.
    let reloads = TaskThread(name: "reload")
    /// Called when the node must restart; the argument says whether it keeps its data directory.
    private let whenOver: CarillonNode.WhenOver
    /// Signalled when the handoff of shards is complete or impossible.
    private let handedOff = Wakeup()
    /// Whether the cluster had removed this node when its handoff of shards ended.
    private let wasRemoved = Lock(false)
    /// The settings of the latest successful reload.
    private let reloaded = Lock<Settings?>(nil)
    private let wasUnconfirmed = Lock<Bool>(false)
    /// Signalled when the loop has ended.
    private let ended = Wakeup()

    init(thread: LoopThread, whenOver: @escaping CarillonNode.WhenOver) {
        self.thread = thread
        self.whenOver = whenOver
    }

    /// Whether the run ended before peers had confirmed its data directory.
    var endedUnconfirmed: Bool { wasUnconfirmed.withLock { $0 } }
    var hasLeft: Bool { wasRemoved.withLock { $0 } }
    var reloadedSettings: Settings? { reloaded.withLock { $0 } }

    func waitForHandoff(milliseconds: Int64) { handedOff.wait(milliseconds: milliseconds) }

    /// Waits for the loop's thread to exit; returns false on a timeout.
    func join(milliseconds: Int64) -> Bool {
        guard ended.wait(milliseconds: milliseconds) else { return false }
        thread.join()
        return true
    }

    // MARK: From the core thread

    func didReload(_ settings: Settings) { reloaded.withLock { $0 = settings } }

    func didHandOff(hasLeft: Bool) {
        wasRemoved.withLock { $0 = hasLeft }
        handedOff.signal()
    }

    func didEndUnconfirmed() { wasUnconfirmed.withLock { $0 = true } }

    func didEnd() { ended.signal() }

    func requestRestart(keepsDirectory: Bool) { whenOver(keepsDirectory) }
}
