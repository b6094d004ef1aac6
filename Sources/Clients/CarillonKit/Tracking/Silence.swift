import Foundation

/// Decides when a phone makes no request, although it was launched or has a new card (Docs/Kit.md).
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

    private var stage: Stage = .launching
    /// The IDs of the cards that an earlier launch has seen, or that were listed.
    private var oldCards: Set<String>

    init(launchingWith state: Store.State) { oldCards = Set(state.cards.entries.map(\.id)) }

    mutating func noteOpened() { stage = .opened }

    /// Call it once iOS has had time to list all cards.
    mutating func noteSettled() { if stage == .launching { stage = .settled } }

    mutating func noteListed(_ state: Store.State) {
        (stage, oldCards) = (.settled, Set(state.cards.entries.map(\.id)))
    }

    /// Whether nothing is to be queued now.
    func holds(_ state: Store.State, _ settings: PhoneSettings, now: Date) -> Bool {
        switch stage {
        case .launching: !Self.hasNews(state, settings, now: now)
        case .settled: hasOnlyPromptCard(state, now: now) && !Self.hasNews(state, settings, now: now)
        case .opened: false
        }
    }

    private func hasOnlyPromptCard(_ state: Store.State, now: Date) -> Bool {
        let running: [CardLedger.Entry] = state.cards.entries.filter { $0.status == .running && $0.isMissing != true }
        guard running.count == 1, let entry = running.first, !oldCards.contains(entry.id), Self.isPrompt(entry),
            !state.mayHaveStrayCard(now: now)
        else { return false }
        let hasTwin: Bool = state.cards.entries.contains {
            $0.id != entry.id && $0.card.activity == entry.card.activity && $0.card.instance == entry.card.instance
        }
        let settled: [Outbox.Entry] = state.outbox.settled
        guard !hasTwin, let lastRequest = settled.compactMap(\.settledAt).max(),
            let lastList = settled.compactMap(\.report.body.cards).last
        else { return false }
        return lastList.count { $0.status == .running } < Self.fullCount
            && (Self.crossingTime..<Self.longestTime).contains(entry.firstSeen.timeIntervalSince(lastRequest))
    }

    private static func isPrompt(_ entry: CardLedger.Entry) -> Bool {
        guard entry.card.channel, entry.card.generation == 1, let sentAt = entry.card.sentAtMilliseconds else {
            return false
        }
        return abs(entry.firstSeen.timeIntervalSince1970 - Double(sentAt) / 1_000) <= promptTime
    }

    /// Whether there is more to do than to refresh the tokens and to report cards that have run their course.
    private static func hasNews(_ state: Store.State, _ settings: PhoneSettings, now: Date) -> Bool {
        guard state.user != nil, !state.isSignedOut, state.guestChoices == nil, state.outbox.pending.isEmpty,
            state.outbox.settled.allSatisfy(\.isAccepted), !state.cards.hasUnreportedRemoval(now: now)
        else { return true }
        var draft: Store.State = state
        draft.queueChanges(settings, now: now)
        return draft.cards != state.cards || draft.outbox.pending.contains { $0.report.body.reason != "ended" }
    }
}
