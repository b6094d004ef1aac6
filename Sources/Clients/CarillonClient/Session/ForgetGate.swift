import LiveActivity
import Wire

/// Keeps a `forget` and the events of its name in the order in which they were handed over.
///
/// Events that come after a `forget` wait here until it has its result. So all events of its name that are elsewhere in
/// the session are older, and it waits for them. The gate keeps no books while no `forget` is pending.
struct ForgetGate {
    /// The numbers of the pending `forget` requests, by name and in order.
    private var forgets: [Key: [Int64]] = [:]
    /// The events that wait here. Requests with a number below an event's `mark` were handed over before it.
    private var deferred: [(submission: Submission, mark: Int64)] = []
    /// The mark of each name's first event that waits here.
    private var firstMarks: [Key: Int64] = [:]
    /// How many events of each name are past the gate and have no result yet.
    private var passed: [Key: Int] = [:]

    /// Whether a `forget` is pending.
    var isActive: Bool { !forgets.isEmpty }
    /// How many events wait here.
    var count: Int { deferred.count }

    /// Notes a `forget`. The first one asks `unsettled` for the events that the session already has.
    mutating func add(forget sequence: Int64, of name: Key, unsettled: () -> [Submission]) {
        if !isActive { for submission in unsettled() { count(submission, by: 1) } }
        forgets[name, default: []].append(sequence)
    }

    /// Whether all events of the name that were handed over before this `forget` have their results.
    func allows(forget sequence: Int64, of name: Key) -> Bool {
        passed[name] == nil && firstMarks[name] ?? .max > sequence
    }

    /// Removes a `forget` that has its result, and returns the events that may go on now.
    mutating func remove(forget sequence: Int64, of name: Key) -> [Submission] {
        forgets[name]?.removeAll { $0 == sequence }
        if forgets[name]?.isEmpty == true { forgets[name] = nil }
        defer { if !isActive { passed = [:] } }
        guard firstMarks[name] != nil else { return [] }
        let waited = deferred
        deferred = []
        firstMarks = [:]
        return waited.filter { letThrough($0.submission, mark: $0.mark) }.map(\.submission)
    }

    /// Whether an event may go on; otherwise the gate keeps it. An event with two names holds up both.
    mutating func letThrough(_ submission: Submission, mark: Int64) -> Bool {
        let names = submission.publish.names.map(\.name)
        guard names.contains(where: { firstMarks[$0] != nil || forgets[$0]?.first ?? .max < mark }) else {
            count(submission, by: 1)
            return true
        }
        for name in names where firstMarks[name] == nil { firstMarks[name] = mark }
        deferred.append((submission, mark))
        return false
    }

    /// Notes that an event past the gate has its result.
    mutating func settled(_ submission: Submission) { count(submission, by: -1) }

    private mutating func count(_ submission: Submission, by change: Int) {
        for target in submission.publish.names {
            let total = passed[target.name, default: 0] + change
            passed[target.name] = total > 0 ? total : nil
        }
    }
}
