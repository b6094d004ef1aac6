/// Checks that the reason which `carillon why` gives for a card matches what has happened to the phone.
@MainActor struct ReasonInspector {
    /// Stands for an activity that `why` does not mention.
    private static let nothing = "nothing"

    /// A new owner lacks the routine lists, which are not stored.
    var ownerChangedAt: Int64 = .min
    private let timeline: Timeline
    private let screen: any Screen
    private let person: Person
    private let referee: Referee
    private let starts: StartInspector

    init(_ timeline: Timeline, _ screen: any Screen, _ person: Person, _ referee: Referee, _ starts: StartInspector) {
        (self.timeline, self.screen, self.person, self.referee) = (timeline, screen, person, referee)
        self.starts = starts
    }

    func check(_ reasons: [String], of match: Match, among matches: [Match]) {
        guard person.user != nil, referee.excuse(for: .missingCard, of: match) == nil,
            let truths = truths(about: match, among: matches)
        else { return }
        referee.count(.reasons)
        for reason in reasons.isEmpty ? [Self.nothing] : reasons where !truths.contains(reason) {
            referee.fail("is told \(reason) about \(match.name), not \(truths.joined(separator: " or "))")
        }
    }

    /// The reasons that are true; nil if the story does not say.
    private func truths(about match: Match, among matches: [Match]) -> [String]? {
        guard match.isOpen(at: timeline.now) else { return match.isCancelled ? nil : ["activity-ended", Self.nothing] }
        let obstacles = obstacles(to: match)
        switch person.expectation(of: match, at: timeline.now) {
        case .either: return nil
        case .noCard: return obstacles
        case .card where !person.isEnabled: return obstacles
        case .card: break
        }
        if let card = screen.runningCards(of: match).last { return truths(about: card) }
        guard starts.isKnownFull(among: matches) else { return nil }
        // A stale match's card would not return even with room. It has run out, or its renewal was dropped.
        return ["phone-full"] + (starts.awaitsEventForRenewal(match) ? ["time-limit", "start-lost"] : [])
    }

    private func truths(about card: ShownCard) -> [String] {
        let isListLost = card.link != .token && ownerChangedAt >= starts.listArrivedAt
        let others = (starts.wasListedFull ? ["phone-full"] : []) + (isListLost ? ["awaiting-phone"] : [])
        switch card.link {
        case .token: return ["shown"] + others
        case .channel:
            let unseen = ["awaiting-phone", "renewing", "replacing"]
            guard let seenAt = card.seenAt else { return ["shown"] + others + unseen }
            // The app's background time may have run out before its list.
            return ["shown"] + others + (seenAt > starts.listedAt ? ["awaiting-phone"] : [])
        case .missing: return ["no-update-token", "renewing", "replacing"] + others
        }
    }

    private func obstacles(to match: Match) -> [String] {
        let (own, past) = (
            match.starts.filter { person.audiences.contains($0.audience) },
            match.starts.filter {
                person.pastAudiences.contains($0.audience) && !person.audiences.contains($0.audience)
            }
        )
        let hasPast = starts.hasStarted(match) || person.sessions.count > 1
        let facts: [(Bool, [String])] = [
            (!person.isEnabled, ["activities-off"]),
            (person.swiped.contains(match.number) || person.isLeftOpen(match.number), ["dismissed"]),
            (match.endedFor[person.user ?? ""] != nil, ["ended-by-producer"]),
            (own.contains { $0.dueAt > timeline.now }, ["scheduled"]),
            (past.contains(where: \.audience.isTopic), ["unfollowed"]),
            (own.isEmpty, [Self.nothing, "not-in-audience"]),
            // An earlier session on this phone may have left a record, also of a card that only waited.
            (own.isEmpty && hasPast, ["signed-out", "unfollowed", "dismissed", "ended-by-app"]),
        ]
        return facts.filter(\.0).flatMap(\.1)
    }
}
