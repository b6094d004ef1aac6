internal import Wire

/// The workload of the plan `futures`, which takes the place of a story's phones and activities.
final class Futures {
    let ledger = FutureLedger()
    private(set) var backends: [FutureBackend] = []
    /// Whether the nodes run with `--restored`.
    var isRestored: Bool = false
    /// The first fault in what a recovery or an import has named.
    private(set) var problem: String?
    private var dice: Dice

    init(seed: UInt64, chaosMilliseconds chaos: Int64, client: StoryClient, apple: inout AppleSide) {
        dice = Dice(seed: seed ^ 0x1f83_d9ab_fb41_bd6b)
        // Those with eight phones are split, in the seeds that split audiences.
        let casts: [(kind: FutureBackend.Kind, phones: Int)] = [
            (.timelines, 8), (.timelines, 1), (.timelines, 1), (.timelines, 1), (.scheduledUpdates, 1),
            (.userStarts, 24), (.userStarts, 24), (.topicStart, 8),
        ]
        for (index, cast) in casts.enumerated() {
            backends.append(
                FutureBackend(index, cast.kind, phones: cast.phones, client: client, ledger: ledger, apple: &apple))
        }
        backends[2].endsFrom = dice.between(chaos / 2, chaos)
    }

    func step() { for backend in backends { backend.step(&dice) } }

    func prepareForOutage(at time: Int64) {
        backends[3].endsFrom = time
        backends[7].endsFrom = time
        for backend in backends { backend.stepNow(&dice) }
    }

    /// Replaces, clears or ends what a backup has.
    func changeTimelines() {
        for backend in backends where backend.kind != .userStarts { backend.stepNow(&dice) }
    }

    func record(_ plan: PlanView, of name: String, isLost: Bool, now: Int64) {
        let found: String? = ledger.problem(withReport: plan, of: name, isLost: isLost, now: now)
        problem = problem ?? found
    }

    func user(of token: String) -> String? { backends.lazy.flatMap(\.users).first { $0.token == token }?.name }

    func republishLostStarts() {
        for future in ledger.futures where future.isStart && future.isReportedLost {
            if !future.hasFired, !future.wasChanged { backends[future.activity].republish(future) }
        }
    }

    /// A new cluster is about to get a backup that was taken at this time.
    func returnToBackup(from time: Int64) {
        for future in ledger.futures {
            if future.sentAt > time {
                future.isExcused = true
                future.replacement = nil
            } else if future.replacement?.sentAt ?? .min > time {
                future.replacement = nil
                future.awaitsRevival = true
            }
        }
    }
}
