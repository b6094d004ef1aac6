import Foundation

@testable import CarillonKit

/// What iOS does with pushes and cards, within the limits that Docs/APNs.md reports.
@MainActor final class Handset {
    final class Card {
        let id: String
        let run: Int
        let label: CarillonCard?
        let channel: String?
        let startedAt: Int64
        var token: String?
        var number = 0
        var timestamp = 0.0
        var state = ActivitySnapshot.State.running
        var hasExpired = false
        /// When the app first saw it.
        var seenAt: Int64?
        var skippedAt: Int64?
        /// How long its start took from APNs to the phone.
        var delay: Int64 = 0

        init(id: String, _ attributes: Push.Content.Attributes, channel: String?, now: Int64) {
            (self.id, run, label, self.channel, startedAt) = (id, attributes.run, attributes.carillon, channel, now)
        }
    }

    enum Event {
        case card(Card, ActivityChange)
        case started(Card)
        case newToken
        case alert(Push)
        /// No start can succeed before the time.
        case droppedStart(run: Int, Excuse, until: Int64)
    }

    static let lifetime = 8 * Time.hour
    private static let cardsMax = 5
    private static let startsPerHour = 13
    /// Without frequent updates, a phone takes this many updates of priority 10 at once, and as many an hour.
    private static let smallBudget: Int64 = 20
    /// For how long an idle phone holds a priority-5 push, which the next one replaces.
    private static let idleDelay = Time.second

    let index: Int
    let version: Int
    var onEvent: (Event) -> Void = { _ in }
    var isOnline = true
    var isLocked = false
    var hasFrequentUpdates = true
    /// Each card, alert and end that it has shown.
    private(set) var arrivals: [String] = []
    private(set) var isEnabled = true
    private(set) var isAllowed = false
    private(set) var startToken = ""
    private(set) var ordinaryToken = ""
    /// Those on the screen, running or ended.
    private(set) var cards: [Card] = [] { didSet { wasFull = wasFull || isFull } }
    /// Whether it has ever had no room for another card.
    private(set) var wasFull = false
    private var issued: Set<String> = []
    private var startTimes: [Int64] = []
    private var lastCard = 0
    /// The runs whose ended cards have made room for a start.
    private var cleared: Set<Int> = []
    private var heldPush: Push?
    private var budgetFullAt: Int64 = 0
    private let isIdle: Bool
    private let timeline: Timeline

    init(_ timeline: Timeline, index: Int, version: Int, isIdle: Bool) {
        (self.timeline, self.index, self.version, self.isIdle) = (timeline, index, version, isIdle)
        (startToken, ordinaryToken) = (issueToken(), issueToken())
    }

    var isFull: Bool { cards.count { $0.state == .running } >= Self.cardsMax }

    func mayHaveCleared(_ run: Int) -> Bool { cleared.contains(run) }

    func runningCards(of run: Int) -> [Card] { cards.filter { $0.run == run && $0.state == .running } }

    func hasIssued(_ token: String) -> Bool { issued.contains(token) }

    func listens(to address: String) -> Bool {
        address == startToken || address == ordinaryToken || !cards(at: address).isEmpty
    }

    private func cards(at address: String) -> [Card] {
        cards.filter { $0.state == .running && ($0.token == address || $0.channel == address) }
    }

    // MARK: Pushes

    func receive(_ push: Push) {
        if push.address == startToken { return start(push) }
        if push.priority == 10, !cards(at: push.address).isEmpty, !spendBudget() {
            return timeline.trace("phone \(index) has no budget for the push to \(push.address)")
        }
        if isLocked, push.priority == 5, push.alert == nil {
            for card in cards(at: push.address) { card.skippedAt = timeline.now }
            return
        }
        guard isIdle, push.priority == 5, cards(at: push.address).contains(where: { $0.token != nil }) else {
            return apply(push)
        }
        guard let other = heldPush else {
            heldPush = push
            return timeline.after(Self.idleDelay) { [self] in if let push = heldPush.take() { apply(push) } }
        }
        let (skipped, kept) = other.acceptedAt <= push.acceptedAt ? (other, push) : (push, other)
        timeline.trace("phone \(index) skips the push to \(skipped.address)")
        for card in cards(at: skipped.address) { card.skippedAt = timeline.now }
        heldPush = kept
    }

    private func spendBudget() -> Bool {
        guard !hasFrequentUpdates else { return true }
        let fullAt = max(budgetFullAt, timeline.now) + Time.hour / Self.smallBudget
        guard fullAt <= timeline.now + Time.hour else { return false }
        budgetFullAt = fullAt
        return true
    }

    private func apply(_ push: Push) {
        var isShown = push.address == ordinaryToken
        for card in cards(at: push.address) {
            let (content, isEnd) = (push.content, push.content.event == "end")
            guard
                change(
                    card, to: content.state?.number, timestamp: content.timestamp ?? 0, isEnd: isEnd,
                    dismissalDate: content.dismissalDate)
            else { continue }
            isShown = true
            if push.alert != nil { arrivals.append("phone \(index) rings for state \(card.number) of run \(card.run)") }
            if isEnd { arrivals.append("phone \(index) ends run \(card.run)") }
        }
        if isShown, push.alert != nil { onEvent(.alert(push)) }
    }

    private func start(_ push: Push) {
        guard isEnabled, let attributes = push.content.attributes, push.content.channel == nil || version >= 18
        else { return }
        startTimes.removeAll { $0 <= timeline.now - Time.hour }
        guard startTimes.count < Self.startsPerHour else {
            return onEvent(.droppedStart(run: attributes.run, .startBudget, until: startTimes[0] + Time.hour))
        }
        startTimes.append(timeline.now)
        guard !isFull else { return onEvent(.droppedStart(run: attributes.run, .cardLimit, until: timeline.now)) }
        if cards.count >= Self.cardsMax, let ended = cards.first(where: { $0.state == .ended }) {
            cleared.insert(ended.run)
            remove(ended)
        }
        lastCard += 1
        let card = Card(id: "card\(lastCard)", attributes, channel: push.content.channel, now: timeline.now)
        (card.number, card.timestamp) = (push.content.state?.number ?? 0, push.content.timestamp ?? 0)
        card.delay = timeline.now - push.acceptedAt
        if card.channel == nil, isAllowed { card.token = issueToken() }
        cards.append(card)
        arrivals.append("phone \(index) starts run \(card.run)")
        timeline.trace("phone \(index) shows \(card.id) of run \(card.run), token \(card.token ?? "-")")
        timeline.after(Self.lifetime) { [self] in
            card.hasExpired = card.state == .running
            end(card, dismissalDate: nil)
        }
        if push.alert != nil { onEvent(.alert(push)) }
        onEvent(.started(card))
    }

    /// The app starts a card, which needs no permission for its token.
    func startInApp(_ attributes: Push.Content.Attributes) {
        lastCard += 1
        let card = Card(id: "card\(lastCard)", attributes, channel: nil, now: timeline.now)
        card.token = issueToken()
        cards.append(card)
        timeline.trace("phone \(index) starts \(card.id), token \(card.token ?? "-")")
        onEvent(.started(card))
    }

    /// Returns false if the content is no newer than the card's.
    @discardableResult
    func change(_ card: Card, to number: Int?, timestamp: Double, isEnd: Bool, dismissalDate: Double?) -> Bool {
        guard card.state == .running, timestamp > card.timestamp else { return false }
        (card.number, card.timestamp) = (number ?? card.number, timestamp)
        if isEnd { end(card, dismissalDate: dismissalDate) }
        return true
    }

    private func end(_ card: Card, dismissalDate: Double?) {
        guard card.state == .running else { return }
        let lingers = dismissalDate.map { Int64($0 * 1_000) - timeline.now } ?? 4 * Time.hour
        guard lingers > 0 else { return remove(card) }
        timeline.trace("phone \(index) ends \(card.id)")
        card.state = .ended
        timeline.after(lingers) { [self] in remove(card) }
        onEvent(.card(card, .state(.ended)))
    }

    // MARK: The user and the system

    func remove(_ card: Card) {
        guard card.state != .dismissed else { return }
        timeline.trace("phone \(index) removes \(card.id)")
        card.state = .dismissed
        cards.removeAll { $0 === card }
        onEvent(.card(card, .state(.dismissed)))
    }

    func setEnabled(_ isOn: Bool) {
        isEnabled = isOn
        if !isOn { for card in cards { remove(card) } }
    }

    func allow() {
        isAllowed = true
        rotateUpdateTokens()
    }

    func rotateUpdateTokens() {
        for card in cards where isAllowed && card.state == .running && card.channel == nil {
            let token = issueToken()
            card.token = token
            onEvent(.card(card, .token(token)))
            onEvent(.newToken)
        }
    }

    func rotateStartToken() {
        startToken = issueToken()
        onEvent(.newToken)
    }

    func reinstall(keepsTokens: Bool) {
        for card in cards { remove(card) }
        (isEnabled, isAllowed) = (true, false)
        if !keepsTokens { (startToken, ordinaryToken) = (issueToken(), issueToken()) }
    }

    private func issueToken() -> String {
        let token = String(format: "a%x%06x", index, issued.count)
        issued.insert(token)
        return token
    }
}
