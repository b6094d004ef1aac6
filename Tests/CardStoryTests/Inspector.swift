import CarillonKit

/// Compares one phone with what its holder expects.
@MainActor final class Inspector {
    /// What was checked, and how often an exception excused a wrong result.
    struct Tally {
        var screens = 0
        var cards = 0
        var alerts = 0
        var fallbacks = 0
        var excused: [Excuse: Int] = [:]

        mutating func add(_ other: Tally) {
            (screens, cards) = (screens + other.screens, cards + other.cards)
            (alerts, fallbacks) = (alerts + other.alerts, fallbacks + other.fallbacks)
            excused.merge(other.excused, uniquingKeysWith: +)
        }
    }

    private(set) var tally = Tally()
    /// Whether the owner has crashed since the phone's last report.
    var hasMissedFailover = false
    private let timeline: Timeline
    private let handset: any Screen
    private let person: Person
    private var heard: Set<String> = []
    private var offered: Set<String> = []
    /// The start alerts that the phone was waiting for when they were due.
    private var awaited: Set<String> = []
    /// The alerts that must reach APNs soon, by match.
    private var owed: [Int: String] = [:]
    private var starts: Set<String> = []
    private var startTimes: [Int64] = []
    /// Excuses that hold for a match, or with nil for all, until a report after their time.
    private var excuses: [Int?: (excuse: Excuse, until: Int64)] = [:]

    init(_ timeline: Timeline, _ handset: any Screen, _ person: Person) {
        (self.timeline, self.handset, self.person) = (timeline, handset, person)
    }

    func excuse(_ match: Int?, _ excuse: Excuse, for duration: Int64) {
        if excuses[match]?.until ?? 0 < timeline.now + duration { excuses[match] = (excuse, timeline.now + duration) }
    }

    func withdrawExcuse(_ match: Int) { excuses[match] = nil }

    func noteSettled(reportedAt time: Int64) { excuses = excuses.filter { $0.value.until > time } }

    /// Another person, or a new installation that nothing links to the old one, may hear an alert again.
    func forgetAlerts() { heard = [] }

    // MARK: The Lock Screen

    func checkScreen(_ matches: [Match]) {
        guard person.settledSince != nil else { return }
        tally.screens += 1
        for match in matches
        where timeline.now - match.changedAt >= Person.settlingTime && !match.hasTimer(near: timeline.now) {
            let cards = handset.shownCards(of: match.number)
            let hasJustArrived = cards.contains { timeline.now - $0.startedAt < Person.settlingTime }
            guard !hasJustArrived else { continue }
            let expectation = person.isEnabled ? person.expectation(of: match, at: timeline.now) : .noCard
            if expectation == .card { tally.cards += 1 }
            let lacksToken = cards.contains { !$0.getsUpdates }
            if cards.count > (expectation == .noCard ? 0 : 1) {
                report("shows \(cards.count) cards of \(match.name)", match, lacksToken ? .allowPrompt : nil)
            } else if cards.isEmpty, expectation == .card {
                report("has no card of \(match.name)", match, nil)
            } else if let card = cards.first, card.number != match.state {
                report(
                    "shows state \(card.number) of \(match.name), not \(match.state)", match,
                    lacksToken ? .allowPrompt : nil)
            }
        }
    }

    private func report(_ text: String, _ match: Match, _ own: Excuse?) {
        let excuse = own ?? (excuses[match.number] ?? excuses[nil])?.excuse ?? (hasMissedFailover ? .failover : nil)
        guard let excuse else { return timeline.fail("phone \(handset.index) \(text)") }
        timeline.trace("phone \(handset.index) \(text), excused by \(excuse.rawValue)")
        tally.excused[excuse, default: 0] += 1
    }

    // MARK: Pushes

    func checkAccepted(_ push: Push, of match: Match?) {
        if let alert = push.alert { offered.insert(alert) }
        let isStart = push.content.event == "start"
        if isStart || push.content.event == nil { countTowardsLimit() }
        guard isStart, let match else { return }
        if let date = push.content.staleDate, Int64(date * 1_000) <= timeline.now {
            timeline.fail("a start of \(match.name) is already stale")
        }
        let generation = push.content.attributes?.carillon?.generation ?? 0
        if !starts.insert("\(push.address) \(match.number) \(generation)").inserted, person.knownSince != nil {
            report("is sent generation \(generation) of \(match.name) twice", match, nil)
        }
        if person.knownSince != nil, push.address == handset.startToken, person.swiped.contains(match.number),
            person.expectation(of: match, at: timeline.now) == .noCard
        {
            report("is sent a start for \(match.name), which was swiped away", match, nil)
        }
    }

    /// Another name of the phone has a count of its own, so its generations begin again.
    func forgetStarts() { starts = [] }

    private func countTowardsLimit() {
        startTimes = startTimes.filter { $0 > timeline.now - Time.hour } + [timeline.now]
        if startTimes.count >= 10 { excuse(nil, .rateLimit, for: Time.hour) }
    }

    func checkAlert(_ push: Push, of match: Match) {
        guard let alert = push.alert else { return }
        timeline.trace("phone \(handset.index) sounds \(alert)")
        if !heard.insert(alert).inserted { timeline.fail("phone \(handset.index) sounds \(alert) twice") }
        if match.starts.contains(where: { $0.alert == alert && $0.audience.isTopic }), !awaited.contains(alert) {
            timeline.fail("phone \(handset.index) sounds \(alert), although it joined later")
        }
        guard let since = person.knownSince, since <= push.acceptedAt, person.user != nil else { return }
        if person.isMuted(match, at: push.acceptedAt) == true {
            report("sounds \(alert) while it is muted", match, nil)
        }
        let isForeign = match.starts.allSatisfy { !$0.audience.isTopic && !person.audiences.contains($0.audience) }
        if isForeign { timeline.fail("phone \(handset.index) sounds \(alert), which is another user's") }
    }

    func noteDue(_ start: Match.Start) {
        if person.possibleAudiences.contains(start.audience) { awaited.insert(start.alert) }
    }

    // MARK: Alerts that must come

    /// Call it just before the event is published. `isEarlyEnd` means that no start was due yet.
    func expectAlert(_ alert: String, of match: Match, fallback: Bool, isEarlyEnd: Bool) {
        let time = isEarlyEnd ? match.firstDueAt : timeline.now
        guard person.settledSince != nil, timeline.now - match.changedAt >= Person.settlingTime,
            person.expectation(of: match, at: time) == .card, person.isMuted(match, at: time) == false
        else { return }
        let cards = handset.shownCards(of: match.number)
        guard cards.allSatisfy({ timeline.now - $0.startedAt >= Person.settlingTime }) else { return }
        let works = cards.contains(where: \.getsUpdates)
        guard works || fallback && handset is Handset && (isEarlyEnd || !person.isEnabled || !cards.isEmpty) else {
            return
        }
        owed[match.number] = alert
        timeline.after(20 * Time.second) { [self] in
            guard owed[match.number] == alert else { return }
            if works { tally.alerts += 1 } else { tally.fallbacks += 1 }
            if !offered.contains(alert) { report("gets no \(works ? "alert" : "fallback") for \(alert)", match, nil) }
        }
    }

    /// A later change may overtake an alert.
    func releaseAlerts(of match: Int? = nil) { owed = owed.filter { $0.key != match ?? $0.key } }
}

extension Audience {
    var isTopic: Bool { if case .topic = self { true } else { false } }
}
