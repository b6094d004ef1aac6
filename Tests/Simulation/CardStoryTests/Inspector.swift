/// Compares one phone with what its holder expects. It checks the Lock Screen, and has the starts and alerts checked.
@MainActor final class Inspector {
    let referee: Referee
    let starts: StartInspector
    let alerts: AlertInspector
    /// Whether the story splits its audiences, as if they were large.
    var hasSplitAudiences = false
    private let timeline: Timeline
    private let screen: any Screen
    private let person: Person
    private var reasons: ReasonInspector
    /// When iOS will end each wanted card that was working at the last check, and that nobody has taken away since.
    private var held: [Int: Int64] = [:]
    /// Those among them that are on a channel, and may have to go for a mute or a restart that is still pending.
    private var yielding: Set<Int> = []
    private var lastMutes: (topics: Set<String?>, since: Int64) = ([], 0)
    /// When the phone made the last report that has had time to take effect.
    private var settledReportAt: Int64 = 0
    /// When the phone last sent a list so late in its background time that no check could follow.
    private var uncheckedListAt: Int64?

    init(_ timeline: Timeline, _ screen: any Screen, _ person: Person, nodeCount: Int) {
        (self.timeline, self.screen, self.person) = (timeline, screen, person)
        referee = Referee(timeline, phone: screen.index)
        starts = StartInspector(timeline, screen, person, referee, nodeCount: nodeCount)
        alerts = AlertInspector(timeline, screen, person, referee, starts)
        reasons = ReasonInspector(timeline, screen, person, referee, starts)
    }

    // MARK: Events

    /// The holder has done something, or something has happened to the phone.
    func disturb(isChoice: Bool) {
        person.disturb(isChoice: isChoice)
        if person.mutes != lastMutes.topics { lastMutes = (person.mutes, timeline.now) }
        noteChange(of: nil)
    }

    /// Something may rightly start or remove the card of a match, or with nil of any.
    func noteChange(of match: Match?) {
        held = held.filter { $0.key != match?.number ?? $0.key }
        alerts.release(match)
        starts.allowOne(of: match)
    }

    /// Call it before the person signs in.
    func noteSignIn(_ user: String) {
        if person.possibleAudiences.filter({ !$0.isTopic && $0 != .user("") }) != [.user(user)] { alerts.forget() }
        starts.forget()
        if person.sessions.contains(where: { !["", user].contains($0) }) { alerts.heardForFormerUser = [] }
        if person.user == "", person.sessions.contains(user) { starts.noteReturnOfUser() }
    }

    /// The phone must be right a moment later, unless something disturbs it meanwhile.
    func noteReport(to node: StoryNode) {
        guard node.isUp else { return }
        let (revision, time, crashes) = (person.revision, timeline.now, node.crashCount)
        timeline.after(Person.settlingTime) { [self] in
            guard person.revision == revision, node.crashCount == crashes else { return }
            person.settle(at: timeline.now)
            alerts.heardForFormerUser = nil
            // An app that was in the foreground already lists nothing.
            settledReportAt = min(time, starts.listedAt)
            referee.noteSettled(reportedAt: settledReportAt)
            starts.noteSettled(reportedAt: settledReportAt)
        }
    }

    func noteListWithoutCheck() { uncheckedListAt = timeline.now }

    /// A crash loses the alerts and starts that are in flight.
    func noteCrash(_ matches: [Match]) {
        alerts.release(nil)
        starts.allowOne(of: nil)
        noteHandoff()
        for match in matches
        where !match.isCalm(at: timeline.now) || starts.isStarting(match) || starts.isLimited
            || starts.hasJustGainedRoom(among: matches) || starts.hasCardRunOut(within: 6 * Time.minute)
        {
            referee.grant(.failover, for: match.number, until: .firstReport(after: timeline.now))
            held[match.number] = nil
        }
    }

    func noteHandoff() {
        reasons.ownerChangedAt = timeline.now
        starts.noteNewOwner()
    }

    func checkAccepted(_ push: Push, among matches: [Match]) {
        let numbers = [push.content.state?.number, push.alert?.split(separator: " ").last.flatMap { Int($0) }]
        for number in numbers.compactMap(\.self) where matches.contains(where: { $0.withheld.contains(number) }) {
            referee.fail("is sent entry \(number), which is not due or was withdrawn")
        }
        alerts.checkAccepted(push)
        starts.checkAccepted(push, among: matches)
    }

    // MARK: The Lock Screen

    /// `why` returns the server's reasons for this device by activity, or nil to leave them unchecked.
    func checkScreen(_ matches: [Match], why: () -> [String: [String]]?) {
        guard person.settledSince != nil else { return }
        referee.count(.screens)
        let (all, explanations) = (screen.shownCards, why())
        // A run that is long over needs a look only if one of its cards is left.
        let recent = matches.filter { match in
            match.number > matches.count - 30 || !match.isOver || all.contains { $0.match == match.number }
        }
        for match in recent where match.isCalm(at: timeline.now) && !starts.isStarting(match) {
            let cards = all.filter { $0.match == match.number }
            guard cards.allSatisfy({ timeline.now - ($0.seenAt ?? $0.startedAt) >= Person.settlingTime }) else {
                continue
            }
            checkRunning(cards.filter { $0.stage == .running }, of: match, among: matches)
            checkEnded(cards, of: match)
            if let explanations, match === matches.last(where: { $0.name == match.name }) {
                reasons.check(explanations[match.name] ?? [], of: match, among: matches)
            }
        }
    }

    private func checkRunning(_ cards: [ShownCard], of match: Match, among matches: [Match]) {
        let expectation = person.isEnabled ? person.expectation(of: match, at: timeline.now) : .noCard
        if person.isLeftOpen(match.number), expectation == .either, cards.isEmpty { referee.count(.undecided) }
        if cards.count > 1 {
            let text = "shows \(cards.count) cards of \(match.name)"
            referee.report(.surplusCard, of: match, text, visible: excuse(forTwins: cards))
        } else if let card = cards.first, expectation == .noCard {
            // A repeat of the end removes a card on a channel, whether or not its app wakes.
            let needsApp =
                card.seenAt == nil && (card.link != .channel || match.isOpen(at: timeline.now) || card.wasStored)
            let erased: Excuse? = match.forgottenPhones.contains(screen.index) ? .erasedEnd : nil
            let excuse: Excuse? = needsApp ? .asleep : awaitsCheck(match, card) ? .allowPrompt : erased
            referee.report(.surplusCard, of: match, "shows an unwanted card of \(match.name)", visible: excuse)
        } else if let card = cards.first {
            referee.count(.cards)
            if expectation == .card, card.link != .missing { held[match.number] = card.startedAt + Handset.lifetime }
            let yields = card.link == .channel && card.startedAt < max(lastMutes.since, match.restartedAt)
            if yields { yielding.insert(match.number) } else { yielding.remove(match.number) }
            guard card.number != match.state else { return }
            let text = "shows state \(card.number) of \(match.name), not \(match.state)"
            referee.report(.oldState, of: match, text, visible: hasMissed(match, card))
        } else if expectation == .card {
            checkAbsence(of: match, among: matches)
        }
    }

    private func checkAbsence(of match: Match, among matches: [Match]) {
        guard !starts.hasJustGainedRoom(among: matches), !starts.hasJustListedRoom else { return }
        let wasCutShort = held.removeValue(forKey: match.number) ?? 0 > timeline.now
        if !wasCutShort, screen.isFull { return referee.count(.waitingCards) }
        // A start that was waiting can take the place before the card's successor.
        if screen.isFull, yielding.contains(match.number) { return referee.count(.lostPlace) }
        if !wasCutShort, starts.awaitsEventForRenewal(match) { return }
        if starts.awaitsPlaceOfOverdueCard { return referee.count(.lateStop) }
        referee.report(.missingCard, of: match, "has \(screen.isFull ? "lost its" : "no") card of \(match.name)")
    }

    private func checkEnded(_ cards: [ShownCard], of match: Match) {
        let isOpen = match.isOpen(at: timeline.now)
        for card in cards where card.stage != .running {
            referee.count(.endedCards)
            if match.starts.allSatisfy({ !person.pastAudiences.contains($0.audience) }) {
                let text = "shows another user's ended card of \(match.name)"
                referee.report(.surplusCard, of: match, text, visible: card.seenAt == nil ? .asleep : nil)
            } else if card.stage == .ended, isOpen {
                referee.fail("shows an ended card of \(match.name), which still runs")
            } else if card.stage == .ended, match.isReplaced {
                referee.fail("still shows the ended card of \(match.name), which was replaced")
            } else if card.stage == .ended, card.number != match.state {
                referee.fail("shows the final state \(card.number) of \(match.name), not \(match.state)")
            } else if cards.contains(where: { $0.stage == .running && $0.startedAt > card.startedAt }), isOpen {
                let text = "shows an expired card of \(match.name) beside its successor"
                referee.report(.surplusCard, of: match, text, visible: excuse(forTwins: cards))
            }
        }
        guard !isOpen, held.removeValue(forKey: match.number) ?? 0 > timeline.now, cards.isEmpty,
            !screen.mayHaveCleared(match.number)
        else { return }
        referee.report(.missingCard, of: match, "does not show the final state of \(match.name)")
    }

    /// The kit keeps the old card until the new one gets updates.
    private func excuse(forTwins cards: [ShownCard]) -> Excuse? {
        guard let newest = cards.last else { return nil }
        return newest.seenAt == nil ? .asleep : newest.link == .missing ? .allowPrompt : nil
    }

    /// Why a card may have missed the last event.
    private func hasMissed(_ match: Match, _ card: ShownCard) -> Excuse? {
        if awaitsCheck(match, card) { return .allowPrompt }
        // Nobody knows the budgets of all phones on a split audience's channel, so it gets the small allowance.
        let minutes: Int64 = hasSplitAudiences && card.link == .channel ? 25 : 5
        if let time = card.skippedAt, timeline.now < time + minutes * Time.minute { return .idlePhone }
        return nil
    }

    /// A card without a token learns of a change only from the check that follows a report.
    private func awaitsCheck(_ match: Match, _ card: ShownCard) -> Bool {
        guard card.link == .missing else { return false }
        return settledReportAt == uncheckedListAt
            || settledReportAt < match.lastChange(before: timeline.now) + 2 * Time.second
    }
}
