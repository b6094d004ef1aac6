import Foundation

/// The cards that the phone has or recently had, and why each stopped. Decides what the server is told about a name.
struct CardLedger: Codable, Equatable {
    enum Status: String, Codable {
        case running, ended, dismissed
        /// Disappeared while nothing observed it, so the cause is unknown.
        case vanished
        /// Another card of the same name took its place.
        case replaced
        /// Belonged to a user who has signed out.
        case disowned
    }

    struct Entry: Codable, Equatable {
        let id: String
        let card: CarillonCard
        let firstSeen: Date
        var token: String?
        var status: Status = .running
        var stoppedAt: Date?
        /// Stored before the kit ends the card, so that a relaunch finishes the job.
        var mustRemove: Bool = false
    }

    private static let systemLimit: TimeInterval = 8 * 3600
    private static let retention: TimeInterval = 24 * 3600
    private static let reportedCardsMax: Int = 64

    /// Ordered by instance, then generation, then arrival.
    private(set) var entries: [Entry] = []

    /// For each name, the newest running card, or else the one that stopped last.
    var current: [Entry] { Self.lastOfEachName(entries.filter { $0.status != .replaced && $0.status != .disowned }) }

    /// The newest card of each name, running or not. The server repeats a start that is missing here.
    var received: [CarillonCard] {
        Self.lastOfEachName(entries.filter { $0.status != .disowned })
            .sorted { $0.stoppedAt ?? .distantFuture > $1.stoppedAt ?? .distantFuture }
            .prefix(Self.reportedCardsMax).map(\.card)
    }

    /// Records a card that iOS lists.
    mutating func add(_ activity: ActivitySnapshot, card: CarillonCard, now: Date) {
        if let index = index(activity.id) {
            guard entries[index].status == .vanished, activity.state == .running else { return }
            (entries[index].status, entries[index].stoppedAt) = (.running, nil)
            return
        }
        for index in entries.indices where entries[index].card.activity == card.activity {
            if [.ended, .dismissed, .vanished].contains(entries[index].status) { entries[index].status = .replaced }
        }
        let next = entries.firstIndex {
            ($0.card.instance ?? 0, $0.card.generation) > (card.instance ?? 0, card.generation)
        }
        entries.insert(Entry(id: activity.id, card: card, firstSeen: now), at: next ?? entries.count)
    }

    mutating func setToken(_ token: String, of id: String) {
        if let index = index(id) { entries[index].token = token }
    }

    /// Only the first cause counts, so the dismissal that follows an end is not taken for a swipe.
    mutating func stop(_ id: String, as cause: Status, now: Date) {
        guard let index = index(id), entries[index].status == .running else { return }
        let entry = entries[index]
        if entries.contains(where: { $0.id != id && $0.status == .running && $0.card.activity == entry.card.activity })
        {
            entries[index].status = .replaced
        } else {
            entries[index].status = now.timeIntervalSince(entry.firstSeen) >= Self.systemLimit ? .ended : cause
        }
        entries[index].stoppedAt = now
    }

    /// Marks cards for removal from the screen.
    mutating func remove(now: Date, disown: Bool = false, where matches: (Entry) -> Bool) {
        for index in entries.indices where matches(entries[index]) {
            stop(entries[index].id, as: .ended, now: now)
            entries[index].mustRemove = true
            if disown { entries[index].status = .disowned }
        }
    }

    /// The final state of an earlier instance is no duplicate, and stays until its dismissal date.
    mutating func removeDuplicates(of kept: Entry, sparingOldest: Bool, now: Date) {
        let oldest = entries.first { $0.status == .running && $0.card.activity == kept.card.activity }
        remove(now: now) {
            $0.id != kept.id && !(sparingOldest && $0.id == oldest?.id) && $0.card.activity == kept.card.activity
                && ($0.status == .running || $0.card.instance == kept.card.instance)
        }
    }

    /// Stops the cards that iOS no longer shows, and forgets old ones.
    mutating func reconcile(shown: Set<String>, now: Date) {
        for entry in entries where !shown.contains(entry.id) { stop(entry.id, as: .vanished, now: now) }
        entries.removeAll { !shown.contains($0.id) && now.timeIntervalSince($0.stoppedAt ?? now) > Self.retention }
    }

    private func index(_ id: String) -> Int? { entries.firstIndex { $0.id == id } }

    private static func lastOfEachName(_ entries: [Entry]) -> [Entry] {
        var names: Set<String> = []
        return entries.reversed().filter { names.insert($0.card.activity).inserted }
    }
}
