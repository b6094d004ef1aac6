import Foundation

/// The cards that the phone has or recently had, and why each stopped. Decides what the server is told about a name.
struct CardLedger: Codable, Equatable {
    enum Status: String, Codable {
        case running, ended, dismissed
        /// The app has called `end`.
        case closed
        /// Went with the eight-hour limit, a setting or an app update, or at the server's request. It may come back.
        case removed
        /// Disappeared while nothing observed it, so the cause is unknown.
        case vanished
        /// Another card of the same name took its place.
        case replaced
        /// Belonged to a user who has signed out.
        case disowned

        /// Whether the user or the app has probably chosen to be rid of the card.
        var isRefusal: Bool { self == .dismissed || self == .vanished || self == .closed }
    }

    struct Entry: Codable, Equatable {
        let id: String
        /// The card's label, or that of the pushed card whose place it has taken.
        var card: CarillonCard
        let firstSeen: Date
        var token: String?
        var status: Status = .running
        var stoppedAt: Date?
        /// Stored before the kit ends the card, so that a relaunch finishes the job.
        var mustRemove: Bool = false
        // The fields below are optional, so that state files without them can be read.
        /// Whether iOS did not list it as running when it was last asked.
        var isMissing: Bool?
        /// Whether it was on the screen together with a newer card of its name.
        var hadSuccessor: Bool?
        /// When the server learned that it has stopped.
        var reportedAt: Date?
        /// Whether only an earlier build of the app has seen it. Installing a build can remove running cards.
        var isOfEarlierBuild: Bool?

        /// Whether it was started by push and gets no updates, as before the user taps Allow.
        var isUnreachable: Bool { status == .running && card.generation > 0 && !card.channel && token == nil }

        /// Whether it was started by push, and has ended so recently that the server still knows for whom.
        func isEndedPush(now: Date) -> Bool {
            status == .ended && !mustRemove && card.generation > 0
                && now.timeIntervalSince(stoppedAt ?? now) < CardLedger.listingTime
        }

        /// Whether the server has known of its end for so long that a repeated report could hit the name's next card.
        func isLongOver(now: Date) -> Bool {
            [.ended, .removed].contains(status) && now.timeIntervalSince(reportedAt ?? now) >= CardLedger.listingTime
        }
    }

    /// A little less than eight hours, because the kit sees a card only after its start.
    private static let systemLimit: TimeInterval = 8 * 3600 - 300
    private static let serverMargin: TimeInterval = 600
    /// A first start that arrives this soon after the app's own card is for the same run.
    private static let crossingTime: TimeInterval = 600
    /// How long a stopped card stays in the list once the server has it. Its name may be used again after that.
    private static let listingTime: TimeInterval = 3600
    private static let retention: TimeInterval = 24 * 3600
    private static let reportedCardsMax: Int = 64

    /// The cards of one activity are ordered by instance, then generation, then arrival.
    private(set) var entries: [Entry] = []

    /// For each name, the newest card that no other has replaced.
    var current: [Entry] { Self.lastOfEachName(entries.filter { $0.status != .replaced && $0.status != .disowned }) }

    /// Whether iOS would drop another start.
    var isFull: Bool { entries.filter { $0.status == .running }.count >= 5 }

    /// Whether a card that counts as running is not in iOS's list.
    var hasMissing: Bool { entries.contains { $0.status == .running && $0.isMissing == true } }

    /// Whether a missing card is young enough to be running, or to have been swiped away.
    func hasDoubtful(now: Date) -> Bool {
        entries.contains {
            $0.status == .running && $0.isMissing == true && now.timeIntervalSince($0.firstSeen) < Self.systemLimit
        }
    }

    /// Whether a card of the last minute was taken for a former user's, although it may have been the next user's.
    func hasJustDisownedStart(now: Date) -> Bool {
        entries.contains { $0.status == .disowned && $0.card.generation > 0 && now < $0.firstSeen + 60 }
    }

    /// What the server is told: the running cards, each name's newest, and those that were refused. It repeats a start
    /// that is missing here.
    func listed(now: Date) -> [Entry] {
        let own: [Entry] = entries.filter {
            $0.status != .disowned && now.timeIntervalSince($0.reportedAt ?? now) < Self.listingTime
        }
        let newest = Set<String>(Self.lastOfEachName(own).map(\.id))
        let all: [Entry] = own.filter { newest.contains($0.id) || $0.status == .running || $0.status.isRefusal }
        return Array(
            all.sorted { $0.stoppedAt ?? .distantFuture > $1.stoppedAt ?? .distantFuture }.prefix(Self.reportedCardsMax)
        )
    }

    /// Whether the server has yet to learn of a card that was taken away, rather than ended or eight hours old.
    func hasUnreportedRemoval(now: Date) -> Bool {
        listed(now: now).contains { entry in
            guard let stoppedAt = entry.stoppedAt, entry.reportedAt == nil else { return false }
            let hasExpired: Bool =
                entry.status == .removed && stoppedAt.timeIntervalSince(entry.firstSeen) >= Self.systemLimit
            return entry.mustRemove || entry.status != .ended && !hasExpired
        }
    }

    mutating func noteListAccepted(now: Date) {
        for index in entries.indices where entries[index].status != .running && entries[index].reportedAt == nil {
            entries[index].reportedAt = now
        }
    }

    mutating func noteAppUpdate() {
        for index in entries.indices where entries[index].status == .running { entries[index].isOfEarlierBuild = true }
    }

    /// Notes which cards iOS lists as running.
    mutating func noteRunning(_ ids: Set<String>) {
        var names: Set<String> = []
        for index in entries.indices.reversed() where entries[index].status == .running {
            entries[index].isMissing = !ids.contains(entries[index].id)
            guard entries[index].isMissing == false else { continue }
            entries[index].isOfEarlierBuild = nil
            if !names.insert(entries[index].card.activity).inserted { entries[index].hadSuccessor = true }
        }
    }

    /// Records a card that iOS lists.
    mutating func add(_ activity: ActivitySnapshot, card: CarillonCard, now: Date) {
        if let index = index(activity.id) {
            let wasMissed: Bool =
                [.vanished, .removed].contains(entries[index].status) && entries[index].isMissing == true
            guard wasMissed, !entries[index].mustRemove, activity.state == .running else { return }
            entries[index].status = .running
            entries[index].stoppedAt = nil
            entries[index].reportedAt = nil
            return
        }
        for (index, old) in entries.enumerated() where old.card.activity == card.activity {
            // The server may have sent this card before it learned of the refusal.
            let stands: Bool =
                old.status.isRefusal && old.card.instance == card.instance && old.card.generation < card.generation
            if !stands, old.status != .running, old.status != .disowned { entries[index].status = .replaced }
        }
        entries.insert(Entry(id: activity.id, card: card, firstSeen: now), at: position(of: card, now: now))
    }

    /// A start is overtaken only by moments. A much older card with a higher instance is of a forgotten activity.
    private func position(of card: CarillonCard, now: Date) -> Int {
        func isNewer(_ entry: Entry) -> Bool {
            let isLeftOver: Bool =
                card.generation > 0 && now.timeIntervalSince(entry.firstSeen) >= Self.listingTime
                && entry.card.activity == card.activity && entry.card.instance != card.instance
            return !isLeftOver
                && (entry.card.instance ?? 0, entry.card.generation) > (card.instance ?? 0, card.generation)
        }
        let first: Int = (entries.lastIndex { $0.card.activity == card.activity && !isNewer($0) } ?? -1) + 1
        return entries[first...].firstIndex(where: isNewer) ?? entries.count
    }

    /// The server dates a stop by its report. Near the card's time limit, it would take an early swipe for that limit,
    /// and an end for that of a new card if the name has been used again.
    mutating func restateLateReports(now: Date, isUnsent: (Entry) -> Bool) {
        for (index, entry) in entries.enumerated() where entry.reportedAt == nil {
            let late: Date = entry.firstSeen + Self.systemLimit - (entry.status == .ended ? 0 : Self.serverMargin)
            guard now >= late, entry.stoppedAt ?? now < late, isUnsent(entry) else { continue }
            if entry.status == .ended { entries[index].status = .removed }
            if entry.status == .vanished { entries[index].status = .dismissed }
        }
    }

    mutating func setToken(_ token: String, of id: String) {
        if let index = index(id) { entries[index].token = token }
    }

    /// Only the first cause counts, so the dismissal that follows an end is not taken for a swipe.
    mutating func stop(_ id: String, as cause: Status, now: Date) {
        guard let index = index(id), entries[index].status == .running else { return }
        let entry = entries[index]
        let hasPredecessor: Bool = entries[..<index].contains {
            let isOfEarlierRun: Bool = $0.card.instance ?? .max < entry.card.instance ?? 0
            return $0.status == .running && $0.card.activity == entry.card.activity && !isOfEarlierRun
        }
        if cause == .closed || cause == .replaced {
            entries[index].status = cause
        } else if entry.hadSuccessor == true && hasSuccessor(index) || hasPredecessor {
            entries[index].status = .replaced
        } else {
            let hasExpired: Bool = now.timeIntervalSince(entry.firstSeen) >= Self.systemLimit
            let wentWithUpdate: Bool = entry.isOfEarlierBuild == true && entry.isMissing == true && cause != .ended
            entries[index].status = hasExpired || wentWithUpdate ? .removed : cause
        }
        entries[index].stoppedAt = now
    }

    /// Marks cards for removal from the screen.
    mutating func remove(as cause: Status, now: Date, where matches: (Entry) -> Bool) {
        for index in entries.indices where matches(entries[index]) {
            stop(entries[index].id, as: cause, now: now)
            entries[index].mustRemove = true
            if cause == .disowned { entries[index].status = .disowned }
        }
    }

    /// A name has one card, so its ended cards go too, which no push can remove any more. A missing card is left to
    /// `reconcile`, because it may have been swiped away.
    mutating func removeDuplicates(of kept: Entry, sparingOldest: Bool, now: Date) {
        guard kept.isMissing != true else { return }
        let oldest = entries.first {
            $0.status == .running && $0.card.activity == kept.card.activity && ($0.token != nil || $0.card.channel)
                && $0.isMissing != true
        }
        remove(as: .replaced, now: now) {
            // The app's own card may get its token a moment later, and then takes the place of an unreachable one.
            let mayTakeOver: Bool = kept.isUnreachable && $0.card.generation == 0 && $0.status == .running
            let isSpared: Bool = sparingOldest && $0.id == oldest?.id || mayTakeOver
            return $0.id != kept.id && !isSpared && $0.card.activity == kept.card.activity
                && ($0.status != .running || $0.isMissing != true)
        }
    }

    /// Removes each unreachable card beside which the app has started its own. That one takes over the label, so the
    /// server gets the token that it is waiting for.
    mutating func preferOwnCards(now: Date) {
        for pushed in current where pushed.isUnreachable {
            // The wait also lets the end arrive, if the app's card is of a run that this start has replaced.
            guard now >= pushed.firstSeen + Store.State.tokenWait, var own = ownCard(beside: pushed) else { continue }
            own.card = pushed.card
            own.hadSuccessor = nil
            entries = entries.filter { $0.id != own.id }.flatMap { $0.id == pushed.id ? [$0, own] : [$0] }
            remove(as: .replaced, now: now) { $0.id == pushed.id }
        }
    }

    var mayPreferOwnCard: Bool { current.contains { $0.isUnreachable && ownCard(beside: $0) != nil } }

    private func ownCard(beside pushed: Entry) -> Entry? {
        let earliest: Date = pushed.firstSeen - (pushed.card.generation == 1 ? Self.crossingTime : 0)
        return entries.last {
            let isReachable: Bool = $0.status == .running && $0.isMissing != true && $0.token != nil
            let isOfRun: Bool = [nil, pushed.card.instance].contains($0.card.instance) && $0.firstSeen >= earliest
            return $0.card.activity == pushed.card.activity && $0.card.generation == 0 && isReachable && isOfRun
        }
    }

    /// Stops the cards that iOS no longer shows, and forgets old ones.
    mutating func reconcile(shown: Set<String>, now: Date) {
        for entry in entries where !shown.contains(entry.id) { stop(entry.id, as: .vanished, now: now) }
        entries.removeAll { !shown.contains($0.id) && now.timeIntervalSince($0.stoppedAt ?? now) > Self.retention }
    }

    private func hasSuccessor(_ index: Int) -> Bool {
        entries[(index + 1)...].contains { $0.card.activity == entries[index].card.activity && $0.status != .replaced }
    }

    private func index(_ id: String) -> Int? { entries.firstIndex { $0.id == id } }

    private static func lastOfEachName(_ entries: [Entry]) -> [Entry] {
        var names: Set<String> = []
        return entries.reversed().filter { names.insert($0.card.activity).inserted }
    }
}
