/// One run of an activity, from its start to its end, as its backend knows it.
final class Match {
    struct Start {
        var audience: Audience
        var dueAt: Int64
        let alert: String
        let hasFallback: Bool
        /// Whether an erasure removed it before it was due.
        var isDropped = false
    }

    struct Request {
        let path, body, id: String
    }

    private static let idleTime = 8 * Time.hour
    private static let staleTime = Time.hour

    let number: Int
    let name: String
    var starts: [Start] = []
    var state = 0
    var lastEventAt: Int64 = 0
    var updatedAt: Int64?
    var turnsStale = true
    /// When the backend last changed anything, which phones need a moment to follow.
    var changedAt: Int64 = 0
    var isOver = false
    var isCancelled = false
    /// Whether the next run has cut it short, so that no card may stay.
    var isReplaced = false
    /// The phones whose card had no token yet when an erasure removed a later run, and with it this one's end.
    var forgottenPhones: Set<Int> = []
    /// The entries of its timeline that are still to come.
    var entries: [Plan.Entry] = []
    var pastEntries: [Plan.Entry] = []
    var lastEntryAt: Int64 = 0
    /// The events that the backend has published for it.
    var requests: [Request] = []
    var lastRequestAt: Int64 = 0
    /// The numbers of the entries that are not due yet, or were withdrawn in time.
    var withheld: Set<Int> = []
    /// The users whose cards the backend has ended, and whether the server surely had a device of theirs to end.
    var endedFor: [String: Bool] = [:]
    var restartedAt: Int64 = .min

    init(number: Int, name: String) { (self.number, self.name) = (number, name) }

    var firstDueAt: Int64 { starts.map(\.dueAt).min() ?? 0 }
    var idleEnd: Int64 {
        let lastStart = starts.filter { !$0.isDropped }.map(\.dueAt).max()
        return max(lastEventAt, lastStart ?? 0, entries.last?.at ?? 0) + Self.idleTime
    }

    func isOpen(at time: Int64) -> Bool { !isOver && time < idleEnd }

    /// A later start or a refresh may have a later stale date than the last update, but need not.
    func mayBeStale(at time: Int64) -> Bool {
        turnsStale && entries.isEmpty && time >= max(updatedAt ?? firstDueAt, lastEntryAt) + Self.staleTime
    }

    func isSurelyStale(at time: Int64) -> Bool {
        let last = starts.map(\.dueAt).reduce(lastEventAt, max)
        return turnsStale && entries.isEmpty && time > last + Self.staleTime + Time.minute
    }

    func audiences(dueBy time: Int64) -> Set<Audience> { Set(starts.filter { $0.dueAt <= time }.map(\.audience)) }

    /// The last request of the backend, or timer that has fired.
    func lastChange(before time: Int64) -> Int64 {
        (starts.map(\.dueAt) + [idleEnd]).filter { $0 <= time && !isOver }.reduce(changedAt, max)
    }

    /// Whether phones have had time to follow the last change.
    func isCalm(at time: Int64) -> Bool { time - changedAt >= Person.settlingTime && !hasTimer(near: time) }

    /// Whether one of its timers fires so close to this time that either order would be right.
    func hasTimer(near time: Int64) -> Bool {
        !isOver && (-10 * Time.second...2 * Time.minute).contains(time - idleEnd)
            || (entries.map(\.at) + [lastEntryAt]).contains { abs(time - $0) <= 10 * Time.second }
            || starts.contains {
                $0.dueAt > changedAt && (-10 * Time.second...Person.settlingTime).contains(time - $0.dueAt)
            }
    }
}

extension [Match] {
    /// A start names its match in the attributes, and any other push in its alert.
    func match(of push: Push) -> Match? {
        let number = push.content.attributes?.run ?? push.alert.flatMap { Int($0.split(separator: " ")[1]) }
        return first { $0.number == number }
    }
}
