internal import Codes
internal import LiveActivity
internal import Wire

/// An iPhone with the cards of one polled activity, and what must hold for its pushes (I40).
final class PolledPhone: PolledScreen {
    private struct Card {
        /// The update token or channel ID.
        let address: String
        /// The label and the run of a card that a push has started.
        var origin: (instance: UInt32, generation: UInt16, run: Int)?
        /// The run that its token is registered for, instead of the label.
        var namedRun: Int?
        var needsRegistration: Bool = true
        /// Whether its token comes only after the next run has opened, or once the data is at rest.
        var isLate: Bool = false
        /// Nil until a card that the app has started gets a push.
        var number: Int?
        var timestamp: Int64 = 0
        var hasEnded: Bool = false
    }

    let place: Int
    let user: String
    private(set) var alerts: [Int] = []
    /// Whether the cluster knows the device, and the card that the app has started before the first run.
    private(set) var isReady: Bool = false
    /// How many tokens have named a run that was not open yet, or not any more.
    private(set) var untimelyTokens: (early: Int, late: Int) = (0, 0)
    private let activity: Int
    /// Whether the app has no kit, so that its backend forwards its tokens with their `run`.
    private let namesRuns: Bool
    private let source: PollingStyle.Cards
    private let startToken: String
    private let client: StoryClient
    private var cards: [Card] = []
    /// The runs of which it has had a card.
    private var runs: Set<Int> = []
    private var isBusy: Bool = false

    init(
        _ place: Int, of activity: Int, _ source: PollingStyle.Cards, namesRuns: Bool, client: StoryClient,
        apple: inout AppleSide
    ) {
        self.namesRuns = namesRuns
        (self.place, self.activity, self.source, self.client) = (place, activity, source, client)
        (user, startToken) = (PollingStyle.user(place, of: activity), apple.issueDeviceTokens().start)
        if source == .startedByApp || source == .startedForUsers && place == 0 {
            startOwnCard(of: 1, apple: &apple)
            runs = [1]
        }
        let profile = DeviceRegistration(
            user: user, device: "d", osVersion: place % 2 == 0 ? "17.5" : "18.2",
            topics: [PollingStyle.topic(of: activity)], startToken: PushToken(startToken))
        update(profile.line)
    }

    var shown: [Int] { cards.filter { !$0.hasEnded }.compactMap(\.number) }

    // MARK: Pushes

    func isReached(by push: StoryPush) -> Bool {
        push.address == startToken || cards.contains { $0.address == push.address }
    }

    /// Applies a push, and returns what is wrong with it.
    func receive(_ push: StoryPush, _ readings: [Feed.Reading], apple: inout AppleSide) -> String? {
        let reading: Feed.Reading? = readings.first { $0.number == push.number }
        if push.isStart {
            guard let reading else { return "is started with a state that nobody published" }
            guard runs.insert(reading.run).inserted else { return "gets a second card of run \(reading.run)" }
            let instance = UInt32(clamping: push.label?["instance"]?.integer ?? 0)
            cards.append(
                Card(
                    address: push.channel ?? apple.issueUpdateToken(now: SimulatedClock.start + client.now),
                    origin: (instance, push.generation, reading.run), namedRun: namesRuns ? reading.run : nil,
                    needsRegistration: push.channel == nil,
                    isLate: namesRuns && reading.run % 2 == place / 2 % 2,
                    number: reading.number, timestamp: push.timestamp))
            return sound(push)
        }
        let reached: [Int] = cards.indices.filter {
            cards[$0].address == push.address && !cards[$0].hasEnded && push.timestamp >= cards[$0].timestamp
        }
        for index in reached {
            if let reading, let text = problem(with: reading, on: index, isEnd: push.isEnd) { return text }
            (cards[index].timestamp, cards[index].hasEnded) = (push.timestamp, push.isEnd)
            cards[index].number = push.number ?? cards[index].number
        }
        return reached.isEmpty ? nil : sound(push)
    }

    private func problem(with reading: Feed.Reading, on index: Int, isEnd: Bool) -> String? {
        // Only the cards that an app has started carry on in the next run.
        if let run = cards[index].namedRun, source == .startedByApp ? reading.run < run : reading.run != run {
            return "gets run \(reading.run) on a card whose token names run \(run)"
        }
        guard let origin = cards[index].origin else {
            // The app starts its next card only after an end.
            let earlier: Int? = cards[..<index].last?.number
            return reading.number <= earlier ?? -1 ? "gets state \(reading.number) of an ended run on a new card" : nil
        }
        return isEnd || reading.run == origin.run ? nil : "gets run \(reading.run) on a card of run \(origin.run)"
    }

    private func sound(_ push: StoryPush) -> String? {
        guard push.hasAlert, let number = push.alertNumber else { return nil }
        defer { alerts.append(number) }
        return alerts.contains(number) ? "sounds alert \(number) twice" : nil
    }

    // MARK: The app

    /// A card that the app starts is for `run`. The cluster has acknowledged `openedRun`.
    func step(run: Int, openedRun: Int, isChanging: Bool, apple: inout AppleSide) {
        guard !isBusy else { return }
        if source == .startedByApp, cards.allSatisfy(\.hasEnded) { startOwnCard(of: run, apple: &apple) }
        let due: Int? = cards.firstIndex {
            $0.needsRegistration && !$0.hasEnded && !($0.isLate && isChanging && $0.namedRun ?? 0 >= openedRun)
        }
        guard let index = due else { return isReady = true }
        registerToken(of: index)
    }

    func listNoCards() { update(Array(#"{"user":"\#(user)","device":"d","cards":[]}"#.utf8)) }

    private func startOwnCard(of run: Int, apple: inout AppleSide) {
        let token: String = apple.issueUpdateToken(now: SimulatedClock.start + client.now)
        cards.append(Card(address: token, namedRun: namesRuns ? run : nil))
    }

    private func registerToken(of index: Int) {
        let (card, name): (Card, String) = (cards[index], StoryActivity.name(activity))
        let label: (instance: UInt32, generation: UInt16, run: Int)? = card.namedRun == nil ? card.origin : nil
        guard let target = Target(app: Story.app, kind: .activity, name: name, instance: label?.instance),
            let token = PushToken(card.address)
        else { return }
        var registration = Registration(target: target, token: token, user: user, device: "d")
        (registration.generation, registration.run) = (label?.generation, card.namedRun.map(PollingStyle.run) ?? "")
        isBusy = true
        client.send(expecting: card.namedRun == nil ? [.ended] : [.upgradeIncomplete]) { sequence in
            registration.sequence = sequence
            return .register(registration)
        } completion: { [unowned self] response in
            isBusy = false
            handle(response, toTokenOf: index)
        }
    }

    private func handle(_ response: GatewayMessage, toTokenOf index: Int) {
        switch response {
        // The upgrade is not complete, so the token is registered again without its run.
        case .nack where cards[index].namedRun != nil: return cards[index].namedRun = nil
        case .nack: cards[index].hasEnded = true
        case .registered(let result) where cards[index].namedRun != nil:
            if result.awaitsRun { untimelyTokens.early += 1 }
            if result.ended { untimelyTokens.late += 1 }
        default: break
        }
        cards[index].needsRegistration = false
    }

    private func update(_ line: [UInt8]) {
        var lines = JSONLines()
        lines.append(line)
        isBusy = true
        client.send(expecting: []) { [lines] in
            .devices(DeviceRequest(sequence: $0, app: Story.app, .update(lines)))
        } completion: { [unowned self] _ in
            isBusy = false
        }
    }
}
