import Foundation

/// Decides when a phone that was launched or has a new card sends nothing but that card's update token (Docs/Kit.md).
///
/// A report lets the server repair pushes that APNs displaced while the phone was offline. A start that arrives at once
/// shows that the phone is online. Nothing here is stored, so the next launch reports whatever was left out.
struct Silence {
    private enum Stage {
        /// iOS may not list the card that caused the launch yet.
        case launching
        case settled
        /// The app has come to the foreground, and has not listed its cards since.
        case opened
    }

    /// How far a card's arrival may lie from the time in its label. The phone's clock can be off in either direction.
    private static let promptTime: TimeInterval = 5
    /// A request this recent may have crossed the start: a list makes the card look lost, and a choice unwanted.
    private static let crossingTime: TimeInterval = 60
    /// The server forgets a notification token after 180 days, so a phone whose app is never opened still reports.
    private static let longestTime: TimeInterval = 30 * 24 * 3_600
    /// The server holds starts back until a list shows fewer running cards than this.
    static let fullCount: Int = 5
    /// From this many cards in a list, the server repeats a token's low-priority states at high priority.
    private static let severalCount: Int = 2

    private var stage: Stage = .launching
    /// The IDs of the cards that an earlier launch has seen, or that were listed.
    private var oldCards: Set<String>

    init(launchingWith state: Store.State) { oldCards = Set(state.cards.entries.map(\.id)) }

    mutating func noteOpened() { stage = .opened }

    /// Call it once iOS has had time to list all cards.
    mutating func noteSettled() { if stage == .launching { stage = .settled } }

    mutating func noteListed(_ state: Store.State) {
        stage = .settled
        oldCards = Set(state.cards.entries.map(\.id))
    }

    /// Whether nothing is to be queued now, apart from the update token of a prompt card.
    func holds(_ state: Store.State, _ settings: PhoneSettings, now: Date) -> Bool {
        let card: CardLedger.Entry? = lonePromptCard(state, in: settings.environment, now: now)
        guard stage == .launching || stage == .settled && card != nil else { return false }
        let token: Report? = card.flatMap { Report.activity($0, in: settings.environment) }
        return !Self.hasNews(besides: token, state, settings, now: now)
    }

    private func lonePromptCard(_ state: Store.State, in environment: PushEnvironment, now: Date) -> CardLedger.Entry? {
        let running: [CardLedger.Entry] = state.cards.entries.filter { $0.status == .running && $0.isMissing != true }
        guard running.count == 1, let entry = running.first, !oldCards.contains(entry.id), Self.isPrompt(entry),
            !state.mayHaveStrayCard(now: now)
        else { return nil }
        let token: Report? = Report.activity(entry, in: environment)
        let registeredAt: Date = token.flatMap(state.outbox.acceptanceTime) ?? now
        guard entry.card.channel || abs(registeredAt.timeIntervalSince(entry.firstSeen)) < Store.State.tokenWait
        else { return nil }
        let hasTwin: Bool = state.cards.entries.contains {
            $0.id != entry.id && $0.card.activity == entry.card.activity && $0.card.instance == entry.card.instance
        }
        let settled: [Outbox.Entry] = state.outbox.settled.filter { $0.report != token }
        guard !hasTwin, let lastRequest = settled.compactMap(\.settledAt).max(),
            let lastList = settled.last(where: { $0.report.body.cards != nil }), let listedAt = lastList.settledAt
        else { return nil }
        let listedCount: Int = (lastList.report.body.cards ?? []).count { $0.status == .running }
        let listMisleads: Bool = listedCount >= (entry.card.channel ? Self.fullCount : Self.severalCount)
        let mayHaveCrossed: Bool = entry.firstSeen.timeIntervalSince(lastRequest) < Self.crossingTime
        let isOverdue: Bool = entry.firstSeen.timeIntervalSince(listedAt) >= Self.longestTime
        return listMisleads || mayHaveCrossed || isOverdue ? nil : entry
    }

    private static func isPrompt(_ entry: CardLedger.Entry) -> Bool {
        guard entry.card.generation == 1, let sentAt = entry.card.sentAtMilliseconds else { return false }
        return abs(entry.firstSeen.timeIntervalSince1970 - Double(sentAt) / 1_000) <= promptTime
    }

    /// Whether there is more to do than to send `token`, refresh the others and report cards that have run out.
    private static func hasNews(besides token: Report?, _ state: Store.State, _ settings: PhoneSettings, now: Date)
        -> Bool
    {
        guard state.user != nil, !state.isSignedOut, state.guestChoices == nil,
            state.outbox.pending.allSatisfy({ $0.report == token && $0.isUntriedToken }),
            state.outbox.settled.allSatisfy(\.isAccepted), !state.cards.hasUnreportedRemoval(now: now)
        else { return true }
        var draft: Store.State = state
        draft.queueChanges(settings, now: now)
        return draft.cards != state.cards
            || draft.outbox.pending.contains { $0.report != token && $0.report.body.reason != "ended" }
    }
}
