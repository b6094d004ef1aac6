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
        var needsRegistration: Bool = true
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
    private let activity: Int
    private let source: PollingStyle.Cards
    private let startToken: String
    private let client: StoryClient
    private var cards: [Card] = []
    /// The runs of which it has had a card.
    private var runs: Set<Int> = []
    private var isBusy: Bool = false

    init(_ place: Int, of activity: Int, _ source: PollingStyle.Cards, client: StoryClient, apple: inout AppleSide) {
        (self.place, self.activity, self.source, self.client) = (place, activity, source, client)
        (user, startToken) = (PollingStyle.user(place, of: activity), apple.issueDeviceTokens().start)
        if source == .startedByApp || source == .startedForUsers && place == 0 {
            startOwnCard(apple: &apple)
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
                    origin: (instance, push.generation, reading.run), needsRegistration: push.channel == nil,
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

    func step(apple: inout AppleSide) {
        guard !isBusy else { return }
        if source == .startedByApp, cards.allSatisfy(\.hasEnded) { startOwnCard(apple: &apple) }
        guard let index = cards.firstIndex(where: { $0.needsRegistration && !$0.hasEnded }) else {
            return isReady = true
        }
        registerToken(of: index)
    }

    func listNoCards() { update(Array(#"{"user":"\#(user)","device":"d","cards":[]}"#.utf8)) }

    private func startOwnCard(apple: inout AppleSide) {
        cards.append(Card(address: apple.issueUpdateToken(now: SimulatedClock.start + client.now)))
    }

    private func registerToken(of index: Int) {
        let (card, name): (Card, String) = (cards[index], StoryActivity.name(activity))
        guard let target = Target(app: Story.app, kind: .activity, name: name, instance: card.origin?.instance),
            let token = PushToken(card.address)
        else { return }
        var registration = Registration(target: target, token: token, user: user, device: "d")
        registration.generation = card.origin?.generation
        isBusy = true
        client.send(expecting: [.ended]) { sequence in
            registration.sequence = sequence
            return .register(registration)
        } completion: { [unowned self] response in
            (isBusy, cards[index].needsRegistration) = (false, false)
            if case .nack = response { cards[index].hasEnded = true }
        }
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
