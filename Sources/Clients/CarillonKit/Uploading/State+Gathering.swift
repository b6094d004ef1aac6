import Foundation

/// Decides which reports are queued at the same moment, so that they share a request.
extension Store.State {
    /// How long after a start the list waits for the card's update token, which may never come.
    static let tokenWait: TimeInterval = 10
    /// For so long, a start's arrival shows that APNs has delivered what it had stored for the phone.
    private static let newCardTime: TimeInterval = 20

    /// Whether the list should wait, because an update token will probably take it along.
    func expectsToken(now: Date) -> Bool {
        pushedCards(within: Self.tokenWait, now: now).contains { !$0.card.channel && $0.token == nil }
    }

    /// Queues only the running cards' update tokens, if they have changed.
    mutating func queueUpdateTokens(in environment: PushEnvironment) {
        for entry in cards.current where entry.status == .running {
            if let token = Report.activity(entry, in: environment) { outbox.putIfChanged(token) }
        }
    }

    /// Whether a new card's update token is about to leave, and the list is known well enough to go with it.
    func listMayJoinToken(now: Date) -> Bool {
        guard user != nil, !cards.hasDoubtful(now: now), !outbox.contains(cardList(now: now)) else { return false }
        return !cardsWithUntriedToken.isDisjoint(with: pushedCards(within: Self.newCardTime, now: now).map(\.id))
    }

    /// Whether the checks would get the same answers from a node that has not learned of the latest reports yet.
    /// Otherwise they follow the list after a pause.
    @MainActor func checksMayJoinList(now: Date) -> Bool {
        let recent: [Outbox.Entry] = (outbox.pending + outbox.settled).filter {
            abs(now.timeIntervalSince($0.settledAt ?? now)) < SettlingTimer.delay
        }
        guard !isSignedOut, !recent.contains(where: { $0.report.decidesOwner || $0.report.isChoice }) else {
            return false
        }
        let listed: [CardLedger.Entry] = cards.listed(now: now)
        let running: [CardLedger.Entry] = listed.filter { $0.status == .running }
        let formerlyRunning: Int = outbox.settled.flatMap { $0.report.body.cards ?? [] }.count { $0.status == .running }
        return max(running.count, formerlyRunning) < Silence.fullCount
            && running.allSatisfy { entry in listed.count { $0.card.activity == entry.card.activity } == 1 }
    }

    /// Queues the checks behind the list, and returns the IDs of their cards. A new token is answered by push.
    mutating func queueJoiningChecks(in environment: PushEnvironment, now: Date) -> Set<String> {
        queueChecks(in: environment, except: cardsWithUntriedToken, now: now)
        return Set(outbox.pending.compactMap(\.report.checkedID))
    }

    private var cardsWithUntriedToken: Set<String> {
        let tokens: [String?] = outbox.pending.filter(\.isUntriedToken).map(\.report.body.token)
        return Set(cards.entries.filter { tokens.contains($0.token) }.map(\.id))
    }

    private func pushedCards(within time: TimeInterval, now: Date) -> [CardLedger.Entry] {
        cards.current.filter {
            $0.status == .running && $0.isMissing != true && $0.card.generation > 0
                && abs(now.timeIntervalSince($0.firstSeen)) < time
        }
    }
}
