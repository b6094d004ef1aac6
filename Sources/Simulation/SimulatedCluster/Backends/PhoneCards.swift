internal import LiveActivity

/// The cards of one activity on one iPhone, and what must hold for their pushes (I40).
final class PhoneCards {
    /// What a start's attributes say about its card.
    struct Origin {
        let run: Int
        /// Nil unless the app's cards are identified.
        let label: (instance: UInt32, generation: UInt16)?
        /// The backend's own number of the start, if it publishes events.
        let start: Int?
    }

    final class Card {
        /// The update token or channel ID.
        let address: String
        /// Nil for a card that the app has started.
        let origin: Origin?
        /// The run for which it was started.
        let run: Int
        let startedAt: Int64
        var needsRegistration: Bool
        /// Whether its token was registered with its run, or else with its instance.
        var binding: Binding = .none
        /// Nil until a card that the app has started gets a push.
        var number: Int?
        var timestamp: Int64 = 0
        /// Whether the cluster did not know the run that its token names.
        var awaitsRun: Bool = false
        /// The instance that its token has joined, if that named neither instance nor run.
        var joinedInstance: UInt32?
        /// Whether it may stay beside another card of a run that includes its user (Docs/Put.md). Its token has named
        /// neither instance nor run, or only a run whose cards may have been removed before.
        var mayBeSurplus: Bool = false
        /// Whether a push has started it, and a later run was open when its token was sent.
        var isTokenLate: Bool = false
        /// Whether its late token named no run, and was registered only after a later run had started the phone too.
        /// It then looks like the new card's first token, which the next one replaces.
        var looksLikeNewCard: Bool = false
        /// When its token was acknowledged.
        var registeredAt: Int64?
        /// The alerts that it has sounded.
        var alerts: Set<Int> = []
        var hasEnded: Bool = false
        /// Whether the app has taken it off the screen.
        var isRemoved: Bool = false
        /// Whether APNs refuses its token, although it runs.
        var hasDeadToken: Bool = false
        let isOnChannel: Bool

        init(address: String, isOnChannel: Bool, origin: Origin?, run: Int, startedAt: Int64) {
            self.address = address
            self.isOnChannel = isOnChannel
            needsRegistration = !isOnChannel
            self.origin = origin
            self.run = run
            self.startedAt = startedAt
        }
    }

    /// What ties a card to a run.
    enum Binding {
        /// Nothing: it joins the run that is open when its token arrives.
        case none
        case run
        /// Its instance, or the channel of one.
        case instance
    }

    /// Further repeats of a start wait for 15 minutes (Docs/Renewal.md).
    private static let quickRepeatsMax: Int = 3
    /// When the cards of `put` are renewed without a setting. A world gets there only if most clocks are hours ahead.
    private static let defaultRenewalMilliseconds: Int64 = 27_000_000

    let activity: BackendActivity
    let subject: String
    private(set) var cards: [Card] = []
    private(set) var alerts: [Int] = []
    /// By run: the starts that nodes have handed to their senders since the last one arrived.
    private var unansweredOffers: [Int: Int] = [:]
    /// The runs whose card a list may have lacked, so that their start may be repeated.
    private var lackingRuns: Set<Int> = []
    private var audit: AlertAudit
    private let place: Int

    init(of activity: BackendActivity, place: Int) {
        self.activity = activity
        self.place = place
        audit = AlertAudit(of: activity, place: place, ringsForEnds: false)
        subject = "\(activity.name) for \(activity.context.user(place))"
    }

    var running: [Card] { cards.filter { !$0.hasEnded } }

    private var now: Int64 { activity.context.requests.now }
    private var features: FeatureSet { activity.context.use.drawn }

    func add(_ card: Card) { cards.append(card) }

    func noteOffer(of start: StoryPush) {
        guard let run = reading(of: start)?.run else { return }
        unansweredOffers[run, default: 0] += 1
    }

    /// Call it at each attempt to send a list, and when it is acknowledged. `listed` is the running card that it has.
    func noteList(of listed: Card?) {
        let run: Int = activity.feed.openOrNextRun
        if listed?.run != run || restartsAllowed(in: run) > 0 {
            lackingRuns.formUnion([activity.caller.openedRun, run])
        }
    }

    /// The card may now be replaced.
    func noteDeadToken(of card: Card) {
        card.hasDeadToken = true
        lackingRuns.insert(card.run)
    }

    private func restartsAllowed(in run: Int) -> Int { activity.interruptions.restartsAllowed(in: run) }

    // MARK: Pushes

    /// Adds the card of a start, and returns what is wrong with that.
    func start(_ push: StoryPush, address: String) -> String? {
        guard let reading = reading(of: push) else { return "is started with a state that nobody published" }
        let label = push.label.map {
            (instance: UInt32(clamping: $0["instance"]?.integer ?? 0), generation: push.generation)
        }
        let earlier: [Card] = cards.filter { $0.run == reading.run }
        let card = Card(
            address: address, isOnChannel: push.channel != nil,
            origin: Origin(run: reading.run, label: label, start: push.startNumber), run: reading.run, startedAt: now)
        card.number = reading.number
        card.timestamp = push.timestamp
        if card.isOnChannel { card.binding = .instance }
        cards.append(card)
        audit.record(push)
        unansweredOffers[reading.run] = nil
        guard isPromised(reading) else { return nil }
        if now < activity.context.startTimes(at: reading)?.lowerBound ?? now { return "is started before its time" }
        if let label, earlier.contains(where: { $0.origin?.label.map { $0 == label } == true }) {
            return "has generation \(label.generation) of instance \(label.instance) twice"
        }
        let isRepeat: Bool = push.generation > 1 && lackingRuns.contains(reading.run)
        if isRenewal(push, of: earlier, reading) {
            if !isRepeat, features.contains(.renewal) { activity.context.use.record(.renewal) }
        } else if !isRepeat, startCount(of: earlier) > restartsAllowed(in: reading.run) {
            return "gets a second card of run \(reading.run)"
        }
        return sound(push, on: [card])
    }

    private func isRenewal(_ push: StoryPush, of earlier: [Card], _ reading: Feed.Reading) -> Bool {
        guard let last = earlier.last else { return false }
        // A start can arrive long after the cluster has sent it, but was not sent before its run began.
        let age: Int64 = now - min(reading.runBeganAt, earlier[0].startedAt) + activity.context.requests.clockError
        let limit: Int64 = features.contains(.renewal) ? Backends.renewalMilliseconds : Self.defaultRenewalMilliseconds
        // A card that the app has started is generation 0.
        return age >= limit && (push.generation > 1 || last.origin == nil)
    }

    /// How often these cards of a run were started, apart from repeats and renewals.
    private func startCount(of earlier: [Card]) -> Int {
        let instances = Set<UInt32>(earlier.compactMap { $0.origin?.label?.instance })
        // A card that the app has started belongs to the instance of its renewal.
        let isRenewed: Bool = features.contains(.renewal) && !instances.isEmpty
        return instances.count + earlier.count { $0.origin?.label == nil && !isRenewed }
    }

    /// Applies an update or end, and returns what is wrong with it.
    func update(_ push: StoryPush) -> String? {
        let reading: Feed.Reading? = reading(of: push)
        let reached: [Card] = running.filter { $0.address == push.address && push.timestamp >= $0.timestamp }
        for card in reached {
            if push.isEnd, !push.isRemoval, reading == nil, card.run >= activity.firstRun, !activity.isDamaged,
                card.number != nil
            {
                return "gets an end without a state, which an iPhone may ignore"
            }
            if let reading, isPromised(reading), let text = problem(with: reading, on: card) {
                return text
            }
            card.timestamp = push.timestamp
            card.hasEnded = push.isEnd
            card.number = push.number ?? card.number
        }
        if !reached.isEmpty { audit.record(push) }
        guard !reached.isEmpty, let reading, isPromised(reading) else { return nil }
        if push.isEnd, !push.isRemoval, !reading.isEnd, features.contains(.idleEnds) {
            activity.context.use.record(.idleEnds)
        }
        return sound(push, on: reached)
    }

    private func reading(of push: StoryPush) -> Feed.Reading? {
        activity.feed.readings.first { $0.number == push.number }
    }

    private func isPromised(_ reading: Feed.Reading) -> Bool { !activity.isDamaged && reading.run >= activity.firstRun }

    private func problem(with reading: Feed.Reading, on card: Card) -> String? {
        guard card.run >= activity.firstRun else { return nil }
        if card.binding == .run, reading.run != card.run {
            return "gets run \(reading.run) on a card whose token names run \(card.run)"
        }
        if isInOthersRun(card, getting: reading) {
            return "gets run \(reading.run), which is not for its user, on a card of run \(card.run)"
        }
        guard card.origin == nil else {
            guard card.binding == .instance, reading.run != card.run else { return nil }
            return "gets run \(reading.run) on a card of run \(card.run)"
        }
        // The app starts its next card only after an end.
        guard let earlier = cards.prefix(while: { $0 !== card }).last?.number, reading.number <= earlier,
            restartsAllowed(in: reading.run) == 0
        else { return nil }
        return "gets state \(reading.number) of an ended run on a new card"
    }

    /// Whether a pushed card, whose token has come late and named no run, has joined a run for other users.
    private func isInOthersRun(_ card: Card, getting reading: Feed.Reading) -> Bool {
        card.isTokenLate && card.binding == .none && reading.run > card.run
            && !activity.hasIncluded(place: place, after: card.run) && !mayHaveUnknownStart(card)
    }

    private func sound(_ push: StoryPush, on reached: [Card]) -> String? {
        guard push.hasAlert, let number = push.alertNumber else { return nil }
        let earlier: [Card] = cards.filter { $0.alerts.contains(number) }
        defer {
            alerts.append(number)
            for card in reached { card.alerts.insert(number) }
        }
        // If a run has started the phone too, nothing tells its card's token from the late one. Each card rings once.
        let isOtherCard: Bool = !reached.contains { $0.alerts.contains(number) }
        if isOtherCard, (earlier + reached).contains(where: \.mayBeSurplus) { return nil }
        return alerts.contains(number) && !activity.mayRingAgain(in: Feed.run(ofAlert: number))
            ? "sounds alert \(number) twice" : nil
    }

    // MARK: At rest

    /// Whether the user should have a card by now.
    var isOwed: Bool {
        activity.feed.readings.last.map { !$0.isEnd && place < activity.style.audienceSize(at: $0) } ?? false
    }

    /// `listsSince` is when the phone's first list of cards was acknowledged.
    func missedAlert(startToken: String, listsSince: Int64?) -> String? {
        let known: [AlertAudit.Card] = cards.compactMap { card in
            let since: Int64? = card.origin == nil ? card.registeredAt : card.startedAt
            let reachableAt: Int64? = card.isOnChannel ? card.startedAt : card.registeredAt
            return since.map { AlertAudit.Card(run: card.run, since: $0, reachableAt: reachableAt) }
        }
        return audit.problem(cards: known, addresses: [startToken] + cards.map(\.address), endsCardsSince: listsSince)
    }

    func problemAtRest() -> String? {
        guard let latest = activity.feed.readings.last else { return "has not begun" }
        let current: [Card] = running.filter { !hasLostTokenToNewCard($0) || $0.number == latest.number }
        let shown: [Card] = withoutPredecessors(
            current.filter { $0.number != nil && !isLeftWaiting($0) && !(latest.isEnd && awaitsNextRun($0)) })
        let states: [Int] = shown.compactMap(\.number)
        let wanted: [Int] = isOwed ? [latest.number] : []
        guard states != wanted else { return nil }
        if shown.isEmpty, mayLackCard(of: latest) { return nil }
        if Set(states) == Set(wanted), shown.count(where: { !$0.mayBeSurplus }) <= 1 { return nil }
        if Set(states) == [latest.number], !latest.isEnd, shown.allSatisfy(mayHaveUnknownStart) { return nil }
        let addresses: String = shown.map { $0.address.prefix(8) }.joined(separator: " ")
        return "shows the states \(states), not \(wanted), on the cards [\(addresses)]"
    }

    /// Whether the card's token was taken for the first one of a later run's card, whose own token has replaced it.
    private func hasLostTokenToNewCard(_ card: Card) -> Bool {
        guard card.looksLikeNewCard, let registeredAt = card.registeredAt else { return false }
        return cards.contains { $0.run > card.run && $0.registeredAt.map { $0 >= registeredAt } == true }
    }

    /// Until an upgrade is complete, only the shard's owner knows which starts of earlier runs lack their token.
    private func mayHaveUnknownStart(_ card: Card) -> Bool {
        guard features.contains(.olderNodes), card.binding == .none, card.origin != nil else { return false }
        return activity.interruptions.hasChangedOwner(during: card.startedAt...(card.registeredAt ?? now))
    }

    /// After a reset, the late token of a finished run looks like an early one, and is removed only after hours.
    func isLeftWaiting(_ card: Card) -> Bool {
        card.awaitsRun && card.run < activity.feed.readings.last?.run ?? 0 && activity.interruptions.wasReset
    }

    /// A late token that names nothing looks like that of a card which the app has started after the end. It waits for
    /// the next run for ten minutes, which is longer than a story.
    private func awaitsNextRun(_ card: Card) -> Bool {
        guard let joined = card.joinedInstance, let latest = (activity.caller as? PutCaller)?.ledger.latestInstance
        else { return false }
        return joined > latest
    }

    /// Only a list shows that a start was lost, and only identified cards are listed.
    private func mayLackCard(of reading: Feed.Reading) -> Bool {
        if activity.context.mayAwaitStart(at: reading) { return true }
        let run: Int = reading.run
        let hasMissedStart: Bool = startCount(of: cards.filter { $0.run == run }) <= restartsAllowed(in: run)
        guard activity.style.cards != .startedByApp, hasMissedStart else { return false }
        let offers: Int = unansweredOffers[run] ?? 0
        if features.contains(.identifyCards) { return offers > Self.quickRepeatsMax }
        return offers > 0 || activity.interruptions.hasFailedOver(during: reading.runBeganAt...now)
    }

    /// Leaves out the cards that a renewal of the last seconds has yet to end.
    private func withoutPredecessors(_ shown: [Card]) -> [Card] {
        guard features.contains(.renewal), let newest = shown.last, newest.startedAt > now - Story.latencyMilliseconds
        else { return shown }
        return shown.filter { $0 === newest || $0.run != newest.run }
    }
}
