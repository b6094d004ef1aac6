/// Checks that one phone gets the alerts that its holder waits for, on a card or as a fallback, and no others.
@MainActor final class AlertInspector {
    private enum Duty { case alert, fallback, silence }

    private let timeline: Timeline
    private let screen: any Screen
    private let person: Person
    private let referee: Referee
    private let starts: StartInspector
    private var heard: Set<String> = []
    /// The start alerts that may have been meant for the former user; nil once the server knows who is signed in.
    var heardForFormerUser: Set<String>?
    /// The addresses for which APNs has accepted each alert.
    private var offered: [String: Set<String>] = [:]
    /// The start alerts that the phone was waiting for when they were due.
    private var awaited: Set<String> = []
    /// The alerts whose fate is checked soon, by match.
    private var watched: [Int: String] = [:]

    init(_ timeline: Timeline, _ screen: any Screen, _ person: Person, _ referee: Referee, _ starts: StartInspector) {
        (self.timeline, self.screen, self.person, self.referee) = (timeline, screen, person, referee)
        self.starts = starts
    }

    /// Only iPhones have an ordinary token, and the Android library drops repeated alerts itself.
    private var isIPhone: Bool { screen is Handset }

    /// Another person, or a new installation that nothing links to the old one, may hear an alert again.
    func forget() { heard = [] }

    /// A newer alert or a change of the phone may overtake an alert. Nil stands for all matches.
    func release(_ match: Match?) { watched = watched.filter { $0.key != match?.number ?? $0.key } }

    func noteDue(_ start: Match.Start) {
        if person.possibleAudiences.contains(start.audience) { awaited.insert(start.alert) }
    }

    // MARK: Alerts that come

    func checkAccepted(_ push: Push) {
        guard let alert = push.alert else { return }
        let isNew = offered[alert, default: []].insert(push.address).inserted
        if !isNew, isIPhone, push.content.event == "update" { referee.fail("is sent \(alert) twice") }
    }

    func checkSound(_ push: Push, of match: Match) {
        guard let alert = push.alert else { return }
        timeline.trace("phone \(screen.index) sounds \(alert)")
        let mayBeFormers = alert.hasPrefix("start") && heardForFormerUser?.insert(alert).inserted == true
        if !mayBeFormers, !heard.insert(alert).inserted {
            // On a full phone, a card that was swiped before the app saw it looks like a start that iOS has dropped.
            let looksDropped =
                push.content.event == nil && alert.hasPrefix("start") && starts.wasListedFull
                && referee.excuse(for: .unwantedAlert, of: match) == .unobserved
            if looksDropped { referee.count(.unobserved) } else { referee.fail("sounds \(alert) twice") }
        }
        if match.starts.contains(where: { $0.alert == alert && $0.audience.isTopic }), !awaited.contains(alert) {
            referee.fail("sounds \(alert), although it joined later")
        }
        guard let since = person.knownSince, since <= push.acceptedAt, person.user != nil else { return }
        if person.isMuted(match, at: push.acceptedAt) == true {
            referee.report(.unwantedAlert, of: match, "sounds \(alert) while it is muted", visible: wrongChannel(match))
        }
        let isForeign = match.starts.allSatisfy { !$0.audience.isTopic && !person.audiences.contains($0.audience) }
        if isForeign { referee.fail("sounds \(alert), which is another user's") }
    }

    /// Muting and unmuting a channel card takes a new card, and the app to remove the old one.
    private func wrongChannel(_ match: Match) -> Excuse? {
        let cards = screen.shownCards.filter { $0.match == match.number && $0.link == .channel }
        if cards.count > 1, cards.last?.seenAt == nil { return .asleep }
        return !cards.isEmpty && starts.wasListedFull ? .cardLimit : nil
    }

    // MARK: Alerts that must come

    /// Call it when a match's first start is due.
    func expect(_ start: Match.Start, of match: Match, among matches: [Match]) {
        guard isListening(to: match, at: timeline.now), !starts.hasStarted(match) else { return }
        if person.isEnabled, !starts.wasListedFull, !screen.isFull {
            watch(start.alert, of: match, for: .alert)
        } else if start.hasFallback, isIPhone, !person.isEnabled || starts.isKnownFull(among: matches) {
            watch(start.alert, of: match, for: .fallback)
        }
    }

    /// Call it just before an update or end is published. `isEarlyEnd` means that no start was due yet.
    func expect(_ alert: String, of match: Match, among matches: [Match], fallback: Bool, isEarlyEnd: Bool) {
        let cards = screen.runningCards(of: match)
        guard person.settledSince != nil, match.isCalm(at: timeline.now),
            cards.allSatisfy({ timeline.now - $0.startedAt >= Person.settlingTime })
        else { return }
        guard isListening(to: match, at: isEarlyEnd ? match.firstDueAt : timeline.now) else {
            let isUnwanted = match.starts.allSatisfy {
                person.expectation(of: match, at: max($0.dueAt, timeline.now)) == .noCard
            }
            if cards.isEmpty, isUnwanted { watch(alert, of: match, for: .silence) }
            return
        }
        let lacksCard = isEarlyEnd || !person.isEnabled || !cards.isEmpty || starts.isKnownFull(among: matches)
        if cards.contains(where: { $0.link != .missing }) {
            watch(alert, of: match, for: .alert)
        } else if fallback, lacksCard, isIPhone {
            watch(alert, of: match, for: .fallback)
        }
    }

    private func isListening(to match: Match, at time: Int64) -> Bool {
        person.settledSince != nil && person.expectation(of: match, at: time) == .card
            && person.isMuted(match, at: time) == false
    }

    private func watch(_ alert: String, of match: Match, for duty: Duty) {
        watched[match.number] = alert
        // An end takes away the cards that show the cause.
        let cause = wrongChannel(match)
        timeline.after(20 * Time.second) { [self] in
            guard watched[match.number] == alert else { return }
            if duty == .silence {
                if heard.contains(alert) { referee.report(.unwantedAlert, of: match, "sounds \(alert) unasked") }
                return
            }
            referee.count(duty == .alert ? .alerts : .fallbacks)
            guard offered[alert] == nil else { return }
            let excuse = duty == .alert ? cause ?? wrongChannel(match) : nil
            referee.report(.missedAlert, of: match, "gets no \(duty) for \(alert)", visible: excuse)
        }
    }
}
