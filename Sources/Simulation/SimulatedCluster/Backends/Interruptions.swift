/// What has interrupted the runs of one activity, and so excuses a second card or alert. Times are the world's.
final class Interruptions {
    /// A call that changes nothing restarts the idle timer only after a third of it.
    private static let silenceMilliseconds: Int64 = Backends.idleMilliseconds * 2 / 3
    /// How long after a silence the responses may still show its automatic end.
    private static let aftermathMilliseconds: Int64 = 20_000

    /// By run: how often its cards may have gone, by an admin's removal or an automatic end.
    private var restarts: [Int: Int] = [:]
    private var resetRuns: Set<Int> = []
    /// When the latest acknowledged call was sent; nil before the first.
    private var calledAt: Int64?
    /// When the backend was last found silent for so long that the activity may have ended.
    private var silentAt: Int64?
    /// The runs for which the present silence has been counted.
    private var countedRuns: Set<Int> = []
    /// The epoch of the activity's shard, and the times at which it was found to have changed.
    private var epoch: UInt64 = 0
    private var epochChanges: [Int64] = []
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

    func restartsAllowed(in run: Int) -> Int { restarts[run] ?? 0 }

    func wasReset(in run: Int) -> Bool { resetRuns.contains(run) }

    /// A change is found only at the next step, and a start can arrive long after it was sent.
    func hasChangedOwner(from start: Int64, to end: Int64) -> Bool {
        epochChanges.contains { $0 >= start - Story.latencyMilliseconds && $0 <= end + Story.latencyMilliseconds }
    }

    func record(epoch latest: UInt64) {
        if latest != epoch, epoch != 0 { epochChanges.append(client.now) }
        epoch = latest
    }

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
        for run in runs where countedRuns.insert(run).inserted { restarts[run, default: 0] += 1 }
    }
}
