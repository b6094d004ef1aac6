import Foundation

/// The newest report for each subject, in the order of sending. Sent reports stay for a while to suppress repeats.
///
/// They are sent in rounds, each from the first report. A failure ends the round, unless the report may be passed.
struct Outbox: Codable, Equatable {
    struct Entry: Codable, Equatable {
        let id: UUID
        let report: Report
        var settledAt: Date?
        var isAccepted: Bool = false
        var failures: Int?
        /// Whether it has failed in this round.
        var isPassed: Bool?
        /// When it is dropped unsent.
        var expiresAt: Date?

        var isUntriedToken: Bool { report.body.token != nil && settledAt == nil && failures == nil }
    }

    private static let refreshInterval: TimeInterval = 48 * 3600
    private static let failuresInOrder: Int = 3
    /// A restart that gets through much later would bring up a card that the user no longer expects.
    private static let interceptedRestartTime: TimeInterval = 3600
    private var entries: [Entry] = []

    var pending: [Entry] { entries.filter { $0.settledAt == nil } }
    var settled: [Entry] { entries.filter { $0.settledAt != nil } }

    func isAccepted(_ report: Report) -> Bool { acceptanceTime(of: report) != nil }

    func acceptanceTime(of report: Report) -> Date? {
        entries.first { $0.report == report && $0.isAccepted }?.settledAt
    }

    mutating func put(_ report: Report) {
        remove(subject: report.subject)
        entries.append(Entry(id: UUID(), report: report))
    }

    mutating func putIfChanged(_ report: Report) {
        if !contains(report) { put(report) }
    }

    /// Like `putIfChanged`, but a token that replaces another goes before the unsent choices, which may cause starts.
    mutating func putToken(_ report: Report) {
        guard !contains(report) else { return }
        let replaces: Bool = entries.contains { $0.report.subject == report.subject }
        put(report)
        guard replaces, let first = entries.firstIndex(where: { $0.settledAt == nil && $0.report.isChoice }) else {
            return
        }
        entries.insert(entries.removeLast(), at: first)
    }

    func contains(_ report: Report) -> Bool { entries.contains { $0.report == report } }

    /// Notes a failure with `outcome` or without a response, and returns whether later reports may go first.
    mutating func noteFailure(of id: UUID, _ outcome: CarillonResponse.Outcome?, now: Date) -> Bool {
        guard let index = entries.firstIndex(where: { $0.id == id }) else { return false }
        let report: Report = entries[index].report
        let failures: Int = min(Self.failuresInOrder, (entries[index].failures ?? 0) + 1)
        let mayBeItsOwnFault: Bool = outcome == .intercepted || outcome != nil && report.mayWait
        let isPassed: Bool = failures == Self.failuresInOrder || mayBeItsOwnFault && !report.decidesOwner
        entries[index].failures = failures
        entries[index].isPassed = isPassed
        if outcome == .intercepted, report.isRestart, entries[index].expiresAt == nil {
            entries[index].expiresAt = now + Self.interceptedRestartTime
        }
        return isPassed
    }

    mutating func removeExpired(now: Date) { entries.removeAll { ($0.expiresAt ?? .distantFuture) <= now } }

    mutating func beginRound() {
        for index in entries.indices { entries[index].isPassed = nil }
    }

    mutating func remove(subject: String) { entries.removeAll { $0.report.subject == subject } }

    mutating func removeAllButSignOuts() { entries.removeAll { $0.report.formerUser == nil } }

    /// Does nothing if the entry was replaced while it was being sent. Reports that have passed a sign-out or a
    /// token are sent again, because it may have undone them.
    mutating func settle(_ id: UUID, isAccepted: Bool, now: Date) {
        guard let index = entries.firstIndex(where: { $0.id == id }) else { return }
        entries[index].settledAt = now
        entries[index].isAccepted = isAccepted
        guard entries[index].report.decidesOwner else { return }
        for later in entries.indices.dropFirst(index + 1) where entries[later].report.isRepeatable {
            entries[later].settledAt = nil
            entries[later].isAccepted = false
        }
        // A preparation that has been passed would register the former user again.
        let passed: [UUID] = entries[..<index].filter(\.report.preparesSignOut).map(\.id)
        entries.removeAll { passed.contains($0.id) }
    }

    /// Reopens the user's sign-out if it was refused, as for lack of the session that has now returned.
    mutating func retrySignOut(of user: String) {
        for index in entries.indices where entries[index].report.formerUser == user && !entries[index].isAccepted {
            entries[index].settledAt = nil
        }
    }

    /// Forgets old and refused reports, so that those which still hold are sent again.
    mutating func expire(now: Date, keepsSignOuts: Bool = false) {
        let mayRepeatChoices: Bool = pending.contains(where: \.report.decidesOwner)
        entries.removeAll { entry in
            guard let settledAt = entry.settledAt, !(mayRepeatChoices && entry.report.isChoice) else { return false }
            guard entry.isAccepted else { return !keepsSignOuts || entry.report.formerUser == nil }
            return abs(now.timeIntervalSince(settledAt)) >= Self.refreshInterval
        }
    }
}
