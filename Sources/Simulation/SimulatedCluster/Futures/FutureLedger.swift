internal import Wire

/// I38: everything that was acknowledged for the future fires once, or was replaced, or was reported as lost.
final class FutureLedger {
    private(set) var futures: [Future] = []
    /// How far the cluster's time may be from the world's.
    var clockError: Int64 = 0
    /// By activity: a time in which it had no owner before a recovery, so that no entry can have been skipped.
    var outages: [Int: Range<Int64>] = [:]

    func add(_ future: Future) { futures.append(future) }

    func futures(of activity: Int) -> [Future] { futures.filter { $0.activity == activity } }

    /// Whether the cluster owes nothing more for it.
    func isSettled(_ future: Future) -> Bool {
        guard future.isAcknowledged, !future.hasFired, !future.isReportedLost, !future.isExcused,
            future.replacement == nil
        else { return true }
        // Of several entries that are due, only the last is published.
        return outages[future.activity]?.contains(future.dueAt) != true
            && futures.contains {
                $0.carrier == future.carrier && $0.number > future.number && ($0.hasFired || $0.isReportedLost)
            }
    }

    /// Notes a push, and returns what is wrong with it. `user` is the owner of a push-to-start token.
    func problem(with push: StoryPush, user: String?, now: Int64) -> String? {
        let number: Int? = push.alertNumber ?? push.number
        let found: Future? = futures.first { push.isStart ? $0.users.contains(user ?? "") : $0.number == number }
        guard let future = found else { return push.isStart ? "a start goes to a device that nobody named" : nil }
        future.hasFired = true
        if now + clockError < min(future.dueAt, future.movingTo ?? .max) { return "\(future.name) is sent early" }
        if let replacedAt = future.replacement?.acknowledgedAt, replacedAt + clockError < future.dueAt {
            return "\(future.name) is sent although it was replaced or cancelled at \(replacedAt)"
        }
        // The push can overtake the import's response that names it.
        if future.awaitsRevival { future.isRevivedUnnamed = true }
        return push.hasAlert && !future.alerted.insert(push.address).inserted ? "\(future.name) alerts twice" : nil
    }

    /// Notes what a recovery or an import has named, and returns what is wrong with that.
    func problem(withReport plan: PlanView, of name: String, isLost: Bool, now: Int64) -> String? {
        guard let future = futures.first(where: { $0.id == plan.id && StoryActivity.name($0.activity) == name }) else {
            return "\(plan.id) of \(name) is named, and nobody published it"
        }
        guard isLost else {
            future.awaitsRevival = false
            future.isRevivedUnnamed = false
            return nil
        }
        future.isReportedLost = true
        return plan.dueAt > SimulatedClock.start + now + 1_000 ? "\(future.name) is lost before its time" : nil
    }

    /// `wasAttempted` says whether a start has a record of its devices. One that faults cut short is not repeated.
    func problemAtRest(wasAttempted: (Future) -> Bool) -> String? {
        if let revived = futures.first(where: \.isRevivedUnnamed) {
            return "\(revived.name) was revived by an import that did not name it"
        }
        return futures.first { !isSettled($0) && !($0.isStart && wasAttempted($0)) }.map {
            "\($0.name) was neither sent, nor replaced, nor reported as lost"
        }
    }
}
