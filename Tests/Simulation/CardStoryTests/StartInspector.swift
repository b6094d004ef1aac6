@testable import CarillonKit

/// Checks that each start for one phone is needed, since iOS takes few. A fault therefore cannot excuse itself by
/// using up a budget.
@MainActor final class StartInspector {
    private struct Start {
        let at: Int64
        let isRenewal: Bool
        /// How many starts in a row, this one included, have not become a card.
        var lostCount: Int
        /// Whether a list came so shortly before the provider took it that the server may have sent it first.
        let mayPrecedeList: Bool
        /// When a first start expires, after which it is repeated if no token has shown that it arrived.
        var overdueAt: Int64?
        var arrivedAt: Int64 = 0
    }

    /// Something that may need one further start of a match, or without a match of each.
    private struct Cause {
        let match: Int?
        let at: Int64
        var usedBy: Set<Int> = []
    }

    /// The settings of the stories' app.
    private static let startsPerHour = 10
    private static let renewalAge = 450 * Time.minute
    private static let limitRetry = 5 * Time.minute
    private static let repeatPause = 15 * Time.minute

    private let timeline: Timeline
    private let screen: any Screen
    private let person: Person
    private let referee: Referee
    private let nodeCount: Int
    private var latest: [Int: Start] = [:]
    /// The matches whose start was lost in a crash or went to a former token, until a later one arrives.
    private var undelivered: Set<Int> = []
    private var causes: [Cause] = []
    private var generations: Set<String> = []
    /// The last hour's starts, and their fallbacks without a match.
    private var recent: [(at: Int64, match: Match?)] = []
    /// Since when all starts surely count towards one hourly limit.
    private var countedSince: Int64?
    private var limitEnd: Int64 = 0
    private(set) var listedAt: Int64 = 0
    /// When that list reached a node. Its response also waits for the checks in the same request.
    private(set) var listArrivedAt: Int64 = 0
    /// The cards that have filled the phone in its last lists, and when they were first listed together.
    private var fullList: (cards: Set<String>, since: Int64)?
    private var endedAddresses: Set<String> = []
    private var arrivals: [Int64] = []
    private var lastFullAt: Int64 = 0
    private var userReturnedAt: Int64?
    /// Whether the last list was full, and had a card running eight hours after its start was sent.
    private var listsOverdueCard = false

    init(_ timeline: Timeline, _ screen: any Screen, _ person: Person, _ referee: Referee, nodeCount: Int) {
        (self.timeline, self.screen, self.person, self.referee) = (timeline, screen, person, referee)
        self.nodeCount = nodeCount
    }

    // MARK: What the server can know

    var isLimited: Bool { timeline.now < limitEnd }
    var wasListedFull: Bool { fullList != nil }

    func hasStarted(_ match: Match) -> Bool { latest[match.number] != nil }

    /// Whether the phone has listed the cards that fill it, and none of them is about to go.
    func isKnownFull(among matches: [Match]) -> Bool {
        guard let fullList, person.knownSince != nil, timeline.now > fullList.since + 3 * Time.second else {
            return false
        }
        let cards = screen.shownCards.filter { $0.stage == .running }
        return Set(cards.map(\.id)) == fullList.cards
            && cards.allSatisfy { card in
                person.expectation(of: matches[card.match - 1], at: timeline.now) != .noCard
                    && !endedAddresses.contains(card.address ?? "")
                    && timeline.now < card.startedAt - card.delay + Handset.lifetime
            }
    }

    /// Whether the first list with a free place is so recent that the waiting start cannot have arrived yet.
    var hasJustListedRoom: Bool { !wasListedFull && timeline.now < lastFullAt + 10 * Time.second }

    /// Whether the server may be filling a place that has just become free.
    func hasJustGainedRoom(among matches: [Match]) -> Bool {
        // A card that has missed its renewal on a crowded phone is started a minute after its time limit.
        if hasCardRunOut(within: Time.minute + Person.settlingTime) { return true }
        return wasListedFull && matches.contains { !$0.isCalm(at: timeline.now) || isStarting($0) }
    }

    /// Whether a card has reached its time limit so recently, on a phone that was full during its life.
    func hasCardRunOut(within duration: Int64) -> Bool {
        (wasListedFull || timeline.now < lastFullAt + Handset.lifetime)
            && arrivals.contains { (0...duration).contains(timeline.now - $0 - Handset.lifetime) }
    }

    /// Whether the server still counts a card that has run out, as it does for five minutes after a list that showed
    /// the card beyond its time.
    var awaitsPlaceOfOverdueCard: Bool {
        guard listsOverdueCard, timeline.now <= listedAt + 5 * Time.minute + Person.settlingTime else { return false }
        return hasCardRunOut(within: 6 * Time.minute)
    }

    /// Whether a start has just left, or a card's age calls for one about now.
    func isStarting(_ match: Match) -> Bool {
        guard let start = latest[match.number] else { return false }
        let age = timeline.now - start.at
        return age < 5 * Time.second || (-Time.second...Person.settlingTime).contains(age - Self.renewalAge)
            || wasListedFull && (-Time.second...Time.minute + Person.settlingTime).contains(age - Handset.lifetime)
    }

    /// Whether the card's renewal is due, and may be waiting for the next event of a stale match.
    func awaitsEventForRenewal(_ match: Match) -> Bool {
        guard let start = latest[match.number], match.mayBeStale(at: timeline.now) else { return false }
        return timeline.now - start.at >= Self.renewalAge || start.isRenewal && start.lostCount > 0
    }

    // MARK: Events

    func allowOne(of match: Match?) { causes.append(Cause(match: match?.number, at: timeline.now)) }

    /// Another name of the phone has its own generations, list and hourly count.
    func forget() { (generations, countedSince, fullList) = ([], nil, nil) }

    /// The user's own records are older than the guest's cards, which are started once more.
    func noteReturnOfUser() { userReturnedAt = timeline.now }

    /// The starts of a topic that was left no longer count towards the hourly limit.
    func noteUnfollow() { countedSince = nil }

    /// The next owner cannot know that the start never left, so it counts towards the hourly limit.
    func noteLostStart(of match: Int?) {
        countTowardsLimit(nil)
        if let match { undelivered.insert(match) }
    }

    func noteList(runningCount: Int, arrivedAt: Int64? = nil) {
        let running = screen.shownCards.filter { $0.stage == .running }
        let cards = Set(running.map(\.id))
        listsOverdueCard =
            screen.isFull && running.contains { $0.startedAt - $0.delay + Handset.lifetime <= timeline.now }
        (listedAt, listArrivedAt) = (timeline.now, arrivedAt ?? timeline.now)
        // The list may have crossed a start on its way.
        for (match, start) in latest where timeline.now < max(start.at + 4 * Time.second, start.arrivedAt + 500) {
            causes.append(Cause(match: match, at: timeline.now))
        }
        if wasListedFull { lastFullAt = timeline.now }
        guard screen.isFull, runningCount == cards.count else { return fullList = nil }
        if fullList?.cards != cards { fullList = (cards, timeline.now) }
    }

    func noteArrival(of match: Int) {
        undelivered.remove(match)
        latest[match]?.lostCount = 0
        latest[match]?.arrivedAt = timeline.now
        arrivals = arrivals.suffix(30) + [timeline.now]
        referee.withdraw([.failover, .heldRepeat, .cardLimit, .startBudget], for: match)
    }

    func noteSettled(reportedAt time: Int64) {
        countedSince = countedSince ?? timeline.now
        if time >= limitEnd, !screen.isFull { causes.removeAll { $0.at <= time } }
        // After three quick repeats, the next needs a report that comes when their pause is over.
        for (match, start) in latest where start.lostCount > 3 && time < start.at + Self.repeatPause {
            referee.grant(.rateLimit, for: match, until: .firstReport(after: start.at + Self.repeatPause))
        }
    }

    /// Only the owner's memory holds a repeat that waits for the hourly limit. A start that has left is repeated
    /// only after a list that lacks its card.
    func noteNewOwner() {
        guard isLimited else { return }
        let missed = latest.filter { _, start in start.lostCount > 0 && (listedAt > start.at || start.mayPrecedeList) }
        for match in undelivered.union(missed.keys).sorted() {
            referee.grant(.heldRepeat, for: match, until: .firstReport(after: timeline.now))
        }
    }

    // MARK: Checks

    func checkAccepted(_ push: Push, among matches: [Match]) {
        if push.content.event == "end" { endedAddresses.insert(push.address) }
        if push.content.event == nil, push.alert?.hasPrefix("start") == true { countTowardsLimit(nil) }
        guard push.content.event == "start", let match = matches.match(of: push) else { return }
        // Android shows a card that is stale already.
        if screen is Handset, let date = push.content.staleDate,
            Int64(date * 1_000) <= max(timeline.now, push.expiresAt)
        {
            referee.fail("is sent a start of \(match.name) that may be stale when it arrives")
        }
        countTowardsLimit(push.address == screen.startToken ? match : nil)
        guard push.address == screen.startToken else { return _ = undelivered.insert(match.number) }
        referee.count(.starts)
        let generation = push.content.attributes?.carillon?.generation ?? 0
        if !generations.insert("\(push.address) \(match.number) \(generation)").inserted, person.knownSince != nil {
            referee.fail("is sent generation \(generation) of \(match.name) twice")
        }
        if person.knownSince != nil, person.swiped.contains(match.number),
            person.expectation(of: match, at: timeline.now) == .noCard
        {
            referee.report(.unwantedStart, of: match, "is sent a start of \(match.name), which was swiped away")
        }
        if isKnownFull(among: matches) {
            referee.fail("is sent a start of \(match.name), although it is listed as full")
        }
        checkNeed(of: match, overdueAt: generation == 1 && screen is Handset ? push.expiresAt : nil)
    }

    private func checkNeed(of match: Match, overdueAt: Int64?) {
        let last = latest[match.number]
        let isRenewal = last.map { renews(match, after: $0) } ?? false
        let isRepeat = last.map {
            (listedAt > $0.at ? $0.lostCount > 0 : $0.mayPrecedeList) && timeline.now > $0.at + 10 * Time.second
        }
        latest[match.number] = Start(
            at: timeline.now, isRenewal: isRenewal || isRepeat == true && last?.isRenewal == true,
            lostCount: (last?.lostCount ?? 0) + 1,
            mayPrecedeList: listedAt > 0 && timeline.now < listedAt + Time.second, overdueAt: overdueAt)
        let isOverdue =
            last?.overdueAt.map { timeline.now >= $0 } == true
            && screen.runningCards(of: match).allSatisfy { $0.link == .missing }
        guard !isRenewal, isRepeat != true, !isOverdue else { return }
        let cause = causes.firstIndex { $0.match ?? match.number == match.number && !$0.usedBy.contains(match.number) }
        if let cause {
            causes[cause].usedBy.insert(match.number)
        } else if let userReturnedAt, let last, last.at < userReturnedAt {
            referee.count(.earlierUser)
        } else if last != nil {
            referee.fail("is sent a needless start of \(match.name)")
        }
    }

    /// A renewal is sent once, and not while the match has been stale since it was due. Another attempt is a repeat.
    private func renews(_ match: Match, after last: Start) -> Bool {
        let due = last.at + Self.renewalAge
        return timeline.now + 10 * Time.second >= due && !match.isSurelyStale(at: due)
    }

    private func countTowardsLimit(_ match: Match?) {
        recent = recent.filter { $0.at > timeline.now - Time.hour + Time.second } + [(timeline.now, match)]
        // A topic start counts only until its activity ends.
        let count = recent.count { $0.at >= countedSince ?? .max && $0.match?.isOpen(at: timeline.now) == true }
        if count > Self.startsPerHour * nodeCount { referee.fail("is sent \(count) starts in an hour") }
        guard recent.count >= Self.startsPerHour else { return }
        limitEnd = recent[recent.count - Self.startsPerHour].at + Time.hour + Self.limitRetry + Person.settlingTime
        referee.grant(.rateLimit, for: nil, until: .at(limitEnd))
    }
}
