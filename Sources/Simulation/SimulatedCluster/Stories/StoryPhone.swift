internal import LiveActivity
internal import Wire

/// A user's phone with its cards, and the app that reports them. It gets each push when APNs accepts it.
final class StoryPhone {
    enum Role {
        case plain
        /// Its app ends a renewed card itself, and reports that.
        case endsOldCards
        case lacksStartToken
        case hasActivitiesOff
        case usesOtherEnvironment
        /// The first start of each activity never arrives, and the app lists its cards regularly.
        case missesStarts
        case dismisses
        case signsOut
        case isErased
    }

    struct Card {
        let activity: Int
        let generation: UInt16
        /// The update token or channel ID.
        let address: String
        let isOnChannel: Bool
        let startedAt: Int64
        var number: Int
        var timestamp: Int64
        var hasEnded: Bool = false
        var registeredAt: Int64?
    }

    let user: String
    let role: Role
    let startToken: String
    let ordinaryToken: String
    private(set) var cards: [Card] = []
    private(set) var missed: Set<Int> = []
    private(set) var registeredAt: Int64?
    /// When the cluster confirmed the dismissal, sign-out or erasure.
    private(set) var leftAt: Int64?
    private let osVersion: String
    private let client: StoryClient
    private var leavesAt: Int64 = .max
    private var listedAt: Int64 = 0
    /// When the last request was completed; nil while one is under way.
    private var idleSince: Int64? = 0

    init(user: String, _ role: Role, osVersion: String, apple: inout AppleSide, client: StoryClient) {
        (self.user, self.role, self.osVersion, self.client) = (user, role, osVersion, client)
        (startToken, ordinaryToken) = apple.issueDeviceTokens()
    }

    var takesCards: Bool { role != .lacksStartToken && role != .hasActivitiesOff }
    var tokens: [String] { [startToken, ordinaryToken] + cards.filter { !$0.isOnChannel }.map(\.address) }
    var isLeaving: Bool { client.now >= leavesAt }
    var losesAccount: Bool { role == .signsOut || role == .isErased }

    /// Whether the user keeps the activity throughout. The one that is dismissed is the first.
    func keeps(_ activity: Int) -> Bool { !losesAccount && (role != .dismisses || activity > 0) }

    /// Whether a replaced card may stay on the phone. The cluster does not end it if the other environment fails at
    /// the time, or if its successor is a repeated start rather than a renewal.
    func mayKeep(_ card: Card) -> Bool {
        (role == .usesOtherEnvironment || role == .missesStarts)
            && card.generation < newestGeneration(of: card.activity)
    }

    func planToLeave(at time: Int64) { if !keeps(0) { leavesAt = min(leavesAt, time) } }

    // MARK: Pushes

    func start(_ push: StoryPush, apple: inout AppleSide) {
        guard let activity = push.activity, let number = push.number else { return }
        if role == .missesStarts, missed.insert(activity).inserted { return }
        cards.append(
            Card(
                activity: activity, generation: push.generation,
                address: push.channel ?? apple.issueUpdateToken(now: SimulatedClock.start + client.now),
                isOnChannel: push.channel != nil, startedAt: client.now, number: number, timestamp: push.timestamp))
    }

    func update(_ push: StoryPush) {
        for index in cards.indices where !cards[index].hasEnded && cards[index].address == push.address {
            guard push.timestamp >= cards[index].timestamp else { continue }
            (cards[index].timestamp, cards[index].hasEnded) = (push.timestamp, push.isEnd)
            cards[index].number = push.number ?? cards[index].number
        }
    }

    // MARK: The app

    /// Makes the app's next request. The clocks of two nodes decide what a sign-out or erasure covers, so the app is
    /// silent for `clockError` before one.
    func step(clockError: Int64) {
        guard let idleSince else { return }
        guard registeredAt != nil else { return register() }
        if isLeaving, leftAt == nil, !losesAccount || client.now > idleSince + clockError { return leave() }
        let open: [Int] = cards.indices.filter { !cards[$0].hasEnded && (!isLeaving || keeps(cards[$0].activity)) }
        if let old = open.first(where: { isEndedByApp(cards[$0]) }) {
            cards[old].hasEnded = true
            report(.ended, activity: cards[old].activity, generation: cards[old].generation) {}
        } else if let new = open.first(where: { !cards[$0].isOnChannel && cards[$0].registeredAt == nil }) {
            registerToken(of: new)
        } else if role == .missesStarts, client.now > listedAt + 5_000 {
            listCards()
        }
    }

    private func isEndedByApp(_ card: Card) -> Bool {
        (card.isOnChannel || role == .endsOldCards) && card.generation < newestGeneration(of: card.activity)
    }

    private func newestGeneration(of activity: Int) -> UInt16 {
        cards.filter { $0.activity == activity }.map(\.generation).max() ?? 0
    }

    private var environment: TokenEnvironment? { role == .usesOtherEnvironment ? .production : nil }

    private func register() {
        var device = DeviceRegistration(
            user: user, device: "d", osVersion: osVersion, language: "de", topics: [Story.topic],
            startToken: role == .lacksStartToken ? nil : PushToken(startToken), ordinaryToken: PushToken(ordinaryToken),
            environment: environment)
        (device.activitiesEnabled, device.frequentUpdates) = (role != .hasActivitiesOff, role == .plain)
        update(device.line) { [unowned self] in registeredAt = client.now }
    }

    private func registerToken(of index: Int) {
        let card: Card = cards[index]
        guard let target = StoryActivity.target(card.activity), let token = PushToken(card.address) else { return }
        var registration = Registration(target: target, token: token, user: user, device: "d")
        (registration.generation, registration.environment) = (card.generation, environment)
        send { sequence in
            registration.sequence = sequence
            return .register(registration)
        } completion: { [unowned self] in
            cards[index].registeredAt = client.now
        }
    }

    private func listCards() {
        listedAt = client.now
        let list: [String] = Set(cards.map(\.activity)).sorted().map {
            #"{"activity":"\#(StoryActivity.name($0))","instance":1,"generation":\#(newestGeneration(of: $0))}"#
        }
        update(Array(#"{"user":"\#(user)","device":"d","cards":[\#(list.joined(separator: ","))]}"#.utf8)) {}
    }

    private func leave() {
        let left: () -> Void = { [unowned self] in leftAt = client.now }
        guard losesAccount else { return report(.dismissed, activity: 0, generation: nil, completion: left) }
        send(DeviceRequest(app: Story.app, role == .isErased ? .erase : .remove(ends: true), user: user), left)
    }

    private func report(
        _ reason: Registration.Reason, activity: Int, generation: UInt16?, completion: @escaping () -> Void
    ) {
        guard let target = StoryActivity.target(activity) else { return }
        var request = DeviceRequest(app: Story.app, .removeUpdateTokens(target, reason), user: user, device: "d")
        request.generation = generation
        send(request, completion)
    }

    private func update(_ line: [UInt8], completion: @escaping () -> Void) {
        var lines = JSONLines()
        lines.append(line)
        send(DeviceRequest(app: Story.app, .update(lines)), completion)
    }

    private func send(_ request: DeviceRequest, _ completion: @escaping () -> Void) {
        let message: StoryClient.Message = { sequence in
            var request: DeviceRequest = request
            request.sequence = sequence
            return .devices(request)
        }
        send(message, completion: completion)
    }

    private func send(_ message: @escaping StoryClient.Message, completion: @escaping () -> Void) {
        idleSince = nil
        client.send(message) { [unowned self] _ in
            idleSince = client.now
            completion()
        }
    }
}
