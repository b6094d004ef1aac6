import Foundation

/// The newest report for each subject, in the order of sending. Sent reports stay for a while to suppress repeats.
struct Outbox: Codable, Equatable {
    struct Entry: Codable, Equatable {
        let id: UUID
        let report: Report
        var settledAt: Date?
        var isAccepted: Bool = false
    }

    private static let refreshInterval: TimeInterval = 48 * 3600
    private var entries: [Entry] = []

    var pending: [Entry] { entries.filter { $0.settledAt == nil } }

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

    func contains(_ report: Report) -> Bool { entries.contains { $0.report == report } }

    mutating func moveToEnd(_ id: UUID) { entries = entries.filter { $0.id != id } + entries.filter { $0.id == id } }

    mutating func remove(subject: String) { entries.removeAll { $0.report.subject == subject } }

    mutating func removeAllButSignOuts() { entries.removeAll { $0.report.formerUser == nil } }

    /// Does nothing if the entry was replaced while it was being sent.
    mutating func settle(_ id: UUID, isAccepted: Bool, now: Date) {
        guard let index = entries.firstIndex(where: { $0.id == id }) else { return }
        (entries[index].settledAt, entries[index].isAccepted) = (now, isAccepted)
    }

    /// Forgets old and refused reports, so that those which still hold are sent again.
    mutating func expire(now: Date) {
        entries.removeAll { entry in
            guard let settledAt = entry.settledAt else { return false }
            return !entry.isAccepted || abs(now.timeIntervalSince(settledAt)) >= Self.refreshInterval
        }
    }
}
