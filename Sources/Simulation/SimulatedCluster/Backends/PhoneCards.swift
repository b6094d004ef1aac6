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
        var hasEnded: Bool = false
        /// Whether the app has taken it off the screen.
        var isRemoved: Bool = false
        let isOnChannel: Bool

        init(address: String, isOnChannel: Bool, origin: Origin?, run: Int, startedAt: Int64) {
            (self.address, self.isOnChannel, needsRegistration) = (address, isOnChannel, !isOnChannel)
            (self.origin, self.run, self.startedAt) = (origin, run, startedAt)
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

    let activity: BackendActivity
    let subject: String
    private(set) var cards: [Card] = []
    private(set) var alerts: [Int] = []
    /// The starts that nodes have handed to their senders since the last one arrived.
    private var unansweredOffers: Int = 0
    private let place: Int

    init(of activity: BackendActivity, place: Int) {
        (self.activity, self.place) = (activity, place)
        subject = "\(activity.name) for \(activity.context.user(place))"
    }

    var running: [Card] { cards.filter { !$0.hasEnded } }

    private var now: Int64 { activity.context.requests.now }
    private var features: FeatureSet { activity.context.use.drawn }

    func add(_ card: Card) { cards.append(card) }

    func noteOffer() { unansweredOffers += 1 }

    // MARK: Pushes

    /// Adds the card of a start, and returns what is wrong with that. After a list, a start may be repeated.
    func start(_ push: StoryPush, address: String, hasListed: Bool) -> String? {
        guard let reading = reading(of: push) else { return "is started with a state that nobody published" }
        let label = push.label.map {
            (instance: UInt32(clamping: $0["instance"]?.integer ?? 0), generation: push.generation)
        }
        let earlier: [Card] = cards.filter { $0.run == reading.run }
        let card = Card(
            address: address, isOnChannel: push.channel != nil,
            origin: Origin(run: reading.run, label: label, start: push.startNumber), run: reading.run, startedAt: now)
        (card.number, card.timestamp, card.binding) = (
            reading.number, push.timestamp, card.isOnChannel ? .instance : .none
        )
        cards.append(card)
        unansweredOffers = 0
        guard isPromised(reading) else { return nil }
        if let label, earlier.contains(where: { $0.origin?.label.map { $0 == label } == true }) {
            return "has generation \(label.generation) of instance \(label.instance) twice"
        }
        // A card that the app has started is generation 0.
        let isSuccessor: Bool = push.generation > 1 || earlier.last?.origin == nil && !earlier.isEmpty
        let isRepeat: Bool = push.generation > 1 && hasListed || isSuccessor && features.contains(.renewal)
        if earlier.count > activity.restartsAllowed(in: reading.run), !isRepeat, !isRestart(after: earlier) {
            return "gets a second card of run \(reading.run)"
        }
        if isRepeat, !hasListed { activity.context.use.record(.renewal) }
        return sound(push, in: reading.run)
    }

    /// Whether the earlier cards of the run are only the repeats and renewals of as many starts as removals allow.
    private func isRestart(after earlier: [Card]) -> Bool {
        let instances = Set<UInt32>(earlier.compactMap { $0.origin?.label?.instance })
        // A card that the app has started belongs to the instance of its renewal.
        let isRenewed: Bool = features.contains(.renewal) && !instances.isEmpty
        let unlabelled: Int = earlier.count { $0.origin?.label == nil && !isRenewed }
        return instances.count + unlabelled <= activity.restartsAllowed(in: earlier[0].run)
    }

    /// Applies an update or end, and returns what is wrong with it.
    func update(_ push: StoryPush) -> String? {
        let reading: Feed.Reading? = reading(of: push)
        let reached: [Card] = running.filter { $0.address == push.address && push.timestamp >= $0.timestamp }
        for card in reached {
            if let reading, isPromised(reading), let text = problem(with: reading, on: card, isEnd: push.isEnd) {
                return text
            }
            (card.timestamp, card.hasEnded, card.number) = (push.timestamp, push.isEnd, push.number ?? card.number)
        }
        guard !reached.isEmpty, let reading, isPromised(reading) else { return nil }
        if push.isEnd, !push.isRemoval, !reading.isEnd, features.contains(.idleEnds) {
            activity.context.use.record(.idleEnds)
        }
        return sound(push, in: reading.run)
    }

    private func reading(of push: StoryPush) -> Feed.Reading? {
        activity.feed.readings.first { $0.number == push.number }
    }

    private func isPromised(_ reading: Feed.Reading) -> Bool { !activity.isDamaged && reading.run >= activity.firstRun }

    private func problem(with reading: Feed.Reading, on card: Card, isEnd: Bool) -> String? {
        guard card.run >= activity.firstRun else { return nil }
        // Only the cards that an app has started carry on in the next run.
        let carriesOn: Bool = activity.style.cards == .startedByApp
        if card.binding == .run, carriesOn ? reading.run < card.run : reading.run != card.run {
            return "gets run \(reading.run) on a card whose token names run \(card.run)"
        }
        guard card.origin == nil else {
            guard card.binding == .instance, !isEnd, reading.run != card.run else { return nil }
            return "gets run \(reading.run) on a card of run \(card.run)"
        }
        // The app starts its next card only after an end.
        guard let earlier = cards.prefix(while: { $0 !== card }).last?.number, reading.number <= earlier,
            activity.restartsAllowed(in: reading.run) == 0
        else { return nil }
        return "gets state \(reading.number) of an ended run on a new card"
    }

    private func sound(_ push: StoryPush, in run: Int) -> String? {
        guard push.hasAlert, let number = push.alertNumber else { return nil }
        defer { alerts.append(number) }
        return alerts.contains(number) && !activity.mayRingAgain ? "sounds alert \(number) twice" : nil
    }

    // MARK: At rest

    /// Whether the user should have a card by now.
    var isOwed: Bool {
        activity.feed.readings.last.map { !$0.isEnd && place < activity.style.audienceSize(at: $0) } ?? false
    }

    func problemAtRest(mayHaveLostStarts: Bool) -> String? {
        guard let latest = activity.feed.readings.last else { return "has not begun" }
        // After a reset, the late token of a finished run looks like an early one, and is removed only after an hour.
        let shown: [Card] = running.filter {
            $0.number != nil && !(activity.wasReset && $0.awaitsRun && $0.run < latest.run)
        }
        let wanted: [Int] = isOwed ? [latest.number] : []
        let states: [Int] = withoutPredecessors(shown).compactMap(\.number)
        guard states != wanted else { return nil }
        if shown.isEmpty, activity.style.cards != .startedByApp {
            // Only a list shows that a start was lost, and only identified cards are listed.
            let mayBeLost: Bool = unansweredOffers > 0 || mayHaveLostStarts
            if features.contains(.identifyCards) ? unansweredOffers > Self.quickRepeatsMax : mayBeLost { return nil }
        }
        // A removed card whose token names the run, and comes after the run has gone on, stays (Docs/Put.md).
        if Set(states) == Set(wanted), activity.restartsAllowed(in: latest.run) > 0,
            shown.dropLast().allSatisfy({ $0.binding != .instance })
        {
            return nil
        }
        return
            "shows the states \(states), not \(wanted), at \(shown.map { $0.address.prefix(8) }.joined(separator: " "))"
    }

    /// Leaves out the cards that a renewal of the last seconds has yet to end.
    private func withoutPredecessors(_ shown: [Card]) -> [Card] {
        guard features.contains(.renewal), let newest = shown.last, newest.startedAt > now - Story.latencyMilliseconds
        else { return shown }
        return shown.filter { $0 === newest || $0.run != newest.run }
    }
}
