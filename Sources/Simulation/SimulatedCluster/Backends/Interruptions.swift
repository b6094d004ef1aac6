/// What has interrupted the runs of one activity, and so excuses a card or alert too many or too few.
/// Times are the world's.
final class Interruptions {
    /// A call that changes nothing restarts the idle timer only after a third of it.
    private static let silenceMilliseconds: Int64 = Backends.idleMilliseconds * 2 / 3
    /// How long after a silence the responses may still show its automatic end.
    private static let aftermathMilliseconds: Int64 = 20_000

    /// By run: how often its cards may have gone, by an admin's removal or an automatic end.
    private var restarts: [Int: Int] = [:]
    private var idleRuns: Set<Int> = []
    private var resetRuns: Set<Int> = []
    /// When the latest acknowledged call was sent; nil before the first.
    private var calledAt: Int64?
    /// When the backend was last found silent for so long that the activity may have ended.
    private var silentAt: Int64?
    /// The runs for which the present silence has been counted.
    private var countedRuns: Set<Int> = []
    /// Identifies the owners of the activity and its partitions; nil before the first step.
    private var owners: [UInt64]?
    /// When they were found to have changed.
    private var ownerChanges: [(at: Int64, isOrderly: Bool)] = []
    private var pausedTimes: [Int64] = []
    private let endsWhenIdle: Bool
    private let client: StoryClient

    init(endsWhenIdle: Bool, client: StoryClient) {
        self.endsWhenIdle = endsWhenIdle
        self.client = client
    }

    var wasReset: Bool { !resetRuns.isEmpty }

    /// Whether a response may still show an automatic end.
    var mayHaveIdled: Bool { silentAt.map { client.now < $0 + Self.aftermathMilliseconds } ?? false }

    /// Whether an admin or an automatic end may ever have ended a run before its backend did.
    var mayHaveCutShort: Bool { !restarts.isEmpty }

    func mayHaveIdled(in run: Int) -> Bool { idleRuns.contains(run) }

    func restartsAllowed(in run: Int) -> Int { restarts[run] ?? 0 }

    func wasReset(in run: Int) -> Bool { resetRuns.contains(run) }

    func hasChangedOwner(during time: ClosedRange<Int64>) -> Bool { ownerChanges.contains { isNear($0.at, time) } }

    /// Whether an owner has gone without telling its successor what it had sent.
    func hasFailedOver(during time: ClosedRange<Int64>) -> Bool {
        ownerChanges.contains { !$0.isOrderly && isNear($0.at, time) }
    }

    func wasPaused(during time: ClosedRange<Int64>) -> Bool { pausedTimes.contains(where: time.contains) }

    /// A change is found only at the next step, and a push can arrive long after it was sent.
    private func isNear(_ change: Int64, _ time: ClosedRange<Int64>) -> Bool {
        change >= time.lowerBound - Story.latencyMilliseconds && change <= time.upperBound + Story.latencyMilliseconds
    }

    func record(owners latest: [UInt64], isOrderly: Bool) {
        if let owners, latest != owners { ownerChanges.append((client.now, isOrderly)) }
        owners = latest
    }

    func recordPause() { pausedTimes.append(client.now) }

    func recordCall(sentAt time: Int64) {
        calledAt = max(calledAt ?? time, time)
        countedRuns = []
    }

    /// `runs` are those that may be open.
    func recordReset(of runs: Set<Int>, removesCards: Bool) {
        resetRuns.formUnion(runs)
        for run in runs where removesCards { restarts[run, default: 0] += 1 }
    }

    /// Call it at each step, with the runs that may be open. Each silence allows one restart of each.
    func checkSilence(in runs: Set<Int>) {
        guard endsWhenIdle, client.now - (calledAt ?? 0) + client.clockError >= Self.silenceMilliseconds else { return }
        silentAt = client.now
        idleRuns.formUnion(runs)
        for run in runs where countedRuns.insert(run).inserted { restarts[run, default: 0] += 1 }
    }
}
