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
        case mutes
        case endsTopic
        /// It loses its cards, and registers only its start token under a new device ID.
        case reinstalls
        /// The backend restarts or ends its card of the first activity.
        case isRestarted, isEnded
        /// It registers with five cards that its app has started, and reports nothing more until it gets a start. Only
        /// the end of `crowdingActivity`, which is among them, makes room.
        case isFull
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
        /// Whether the app has taken it off the screen.
        var isRemoved: Bool = false
    }

    static let crowdingActivity: Int = 3
    /// How long after a list the repeat of a lost start may take (Docs/Renewal.md).
    private static let repeatMilliseconds: Int64 = 16_000

    let user: String
    let role: Role
    let startToken: String
    let ordinaryToken: String
    var cards: [Card] = []
    private(set) var missed: Set<Int> = []
    /// The activities whose start has sounded its alert on a card.
    private(set) var heardStarts: Set<Int> = []
    /// By activity: the highest generation that a node has handed to its sender, whether it arrived or not.
    private(set) var offeredGenerations: [Int: UInt16] = [:]
    /// Lets a full phone report although it has had no start, since faults may have lost them all.
    var mayReport: Bool = false
    private(set) var registeredAt: Int64?
    /// Whether the app has made the request that the role is about, and when the cluster confirmed it.
    private(set) var hasAsked: Bool = false
    private(set) var actedAt: Int64?
    private(set) var alertedAt: Int64 = 0
    private var device: String = "d"
    /// The cards before this index belong to an earlier installation.
    private var firstCard: Int = 0
    /// `offeredGenerations` until the cluster has confirmed a reinstall.
    private var formerGenerations: [Int: UInt16] = [:]
    private var unchecked: [Int] = []
    private let osVersion: String
    private let client: StoryClient
    private(set) var actsAt: Int64 = .max
    private var wasListedFull: Bool = false
    private var listedAt: Int64 = 0
    private var firstListedAt: Int64?
    /// When the last request was completed; nil while one is under way.
    private var idleSince: Int64? = 0

    init(user: String, _ role: Role, osVersion: String, apple: inout AppleSide, client: StoryClient) {
        self.user = user
        self.role = role
        self.osVersion = osVersion
        self.client = client
        (startToken, ordinaryToken) = apple.issueDeviceTokens()
    }

    var takesCards: Bool { role != .lacksStartToken && role != .hasActivitiesOff }
    var tokens: [String] { [startToken, ordinaryToken] + cards.filter { !$0.isOnChannel }.map(\.address) }
    var isActing: Bool { client.now >= actsAt }
    var losesAccount: Bool { role == .signsOut || role == .isErased }

    /// Whether the app lists its cards with their statuses and checks them, as CarillonKit does.
    var hasKit: Bool { [.mutes, .endsTopic, .reinstalls, .isRestarted, .isEnded, .isFull].contains(role) }
    var listsCards: Bool { hasKit || role == .missesStarts }

    /// Whether a full phone has been silent for so long that the repeats of its lost starts are not due yet.
    var mayAwaitRepeats: Bool {
        role == .isFull && registeredAt != nil && client.now < (firstListedAt ?? client.now) + Self.repeatMilliseconds
    }

    /// Whether the user keeps the activity throughout. The one that is dismissed or ended is the first.
    func keeps(_ activity: StoryActivity) -> Bool {
        switch role {
        case .dismisses, .isEnded: activity.index > 0
        case .endsTopic: activity.audience.topics.isEmpty
        default: !losesAccount
        }
    }

    /// Whether an end may be on its way to the card, which then gets no alerts. On a full phone, a restart ends the old
    /// card first. So does a reinstall, if a start for the former installation arrives at the new one.
    func mayBeEndedForSuccessor(_ card: Card) -> Bool {
        if device == "e", card.generation <= formerGenerations[card.activity] ?? 0 { return true }
        guard role == .isRestarted, isActing, card.activity == 0, wasListedFull else { return false }
        return card.startedAt < actedAt ?? .max || card.generation < offeredGenerations[0] ?? 0
    }

    func planToAct(at time: Int64) {
        if hasKit && role != .isFull || losesAccount || role == .dismisses { actsAt = min(actsAt, time) }
    }

    // MARK: Pushes

    func noteOffer(of start: StoryPush) {
        guard let activity = start.activity else { return }
        offeredGenerations[activity] = max(offeredGenerations[activity] ?? 0, start.generation)
        if actedAt == nil { formerGenerations = offeredGenerations }
    }

    func start(_ push: StoryPush, apple: inout AppleSide) {
        guard let activity = push.activity, let number = push.number else { return }
        if role == .missesStarts, missed.insert(activity).inserted { return }
        // iOS drops a sixth start. Only a phone with the kit tells Carillon that it is full.
        if hasKit, Set(cards.filter { !$0.hasEnded }.map(\.activity)).count >= 5 { return }
        if push.hasAlert {
            alertedAt = client.now
            heardStarts = heardStarts.union([activity])
        }
        cards.append(
            Card(
                activity: activity, generation: push.generation,
                address: push.channel ?? apple.issueUpdateToken(now: SimulatedClock.start + client.now),
                isOnChannel: push.channel != nil, startedAt: client.now, number: number, timestamp: push.timestamp))
    }

    func shows(_ push: StoryPush) -> Bool {
        cards.contains { !$0.hasEnded && $0.address == push.address && push.timestamp >= $0.timestamp }
    }

    func update(_ push: StoryPush) {
        for index in cards.indices where !cards[index].hasEnded && cards[index].address == push.address {
            guard push.timestamp >= cards[index].timestamp else { continue }
            cards[index].timestamp = push.timestamp
            cards[index].hasEnded = push.isEnd
            cards[index].number = push.number ?? cards[index].number
            if push.hasAlert { alertedAt = client.now }
        }
    }

    // MARK: The app

    /// Makes the app's next request. The clocks of two nodes decide what a sign-out or erasure covers, so the app is
    /// silent for `clockError` before one.
    func step(clockError: Int64) {
        guard let idleSince else { return }
        guard registeredAt != nil else { return register() }
        if role == .isFull, cards.isEmpty, !mayReport { return }
        if isActing, actedAt == nil, !losesAccount || client.now > idleSince + clockError { return act() }
        let open: [Int] = cards.indices.filter {
            !cards[$0].hasEnded && (!isActing || hasKit || !losesAccount && cards[$0].activity > 0)
        }
        if let old = open.first(where: { isEndedByApp(cards[$0]) }) {
            cards[old].hasEnded = true
            cards[old].isRemoved = true
            report(.ended, activity: cards[old].activity, generation: cards[old].generation) {}
        } else if let new = open.first(where: { !cards[$0].isOnChannel && cards[$0].registeredAt == nil }) {
            registerToken(of: new)
        } else if let index = unchecked.popLast() {
            check(index)
        } else if listsCards, client.now > listedAt + 5_000 {
            listCards()
        }
    }

    private func isEndedByApp(_ card: Card) -> Bool {
        (card.isOnChannel || role == .endsOldCards || hasKit) && card.generation < newestGeneration(of: card.activity)
    }

    private func newestGeneration(of activity: Int) -> UInt16 {
        cards.filter { $0.activity == activity }.map(\.generation).max() ?? 0
    }

    private var environment: TokenEnvironment? { role == .usesOtherEnvironment ? .production : nil }

    private func register() {
        var profile = DeviceRegistration(
            user: user, device: device, osVersion: osVersion, language: "de", topics: [Story.topic],
            startToken: role == .lacksStartToken ? nil : PushToken(startToken), ordinaryToken: PushToken(ordinaryToken),
            environment: environment)
        profile.activitiesEnabled = role != .hasActivitiesOff
        profile.frequentUpdates = role == .plain
        var line: [UInt8] = profile.line
        if role == .isFull {
            // In one update, so that every node which knows the token knows the list.
            let names: [String] = (0..<4).map { "own\($0)" } + [StoryActivity.name(Self.crowdingActivity)]
            let list: [String] = names.map { #"{"activity":"\#($0)","status":"running"}"# }
            line.insert(contentsOf: #""cards":[\#(list.joined(separator: ","))],"#.utf8, at: 1)
        }
        update(line) { [unowned self] in registeredAt = client.now }
    }

    private func registerToken(of index: Int) {
        let card: Card = cards[index]
        guard let target = StoryActivity.target(card.activity), let token = PushToken(card.address) else { return }
        var registration = Registration(target: target, token: token, user: user, device: device)
        registration.generation = card.generation
        registration.environment = environment
        send { sequence in
            registration.sequence = sequence
            return .register(registration)
        } completion: { [unowned self] in
            cards[index].registeredAt = client.now
        }
    }

    private func listCards() {
        listedAt = client.now
        firstListedAt = firstListedAt ?? client.now
        // As in CarillonKit, each attempt has the current list. An outdated one would report a new card as lost.
        let message: StoryClient.Message = { [unowned self] sequence in
            var lines = JSONLines()
            lines.append(line(with: readList()))
            return .devices(DeviceRequest(sequence: sequence, app: Story.app, .update(lines)))
        }
        send(message) {}
    }

    /// Returns the field `cards`, and notes which of them the app checks afterwards.
    private func readList() -> String {
        let newest: [Int] = (firstCard..<cards.count).filter {
            cards[$0].generation == newestGeneration(of: cards[$0].activity)
        }
        if newest.count(where: { !cards[$0].hasEnded }) >= 5 { wasListedFull = true }
        // No push can remove a card on a channel.
        unchecked = newest.filter { hasKit && cards[$0].isOnChannel && !cards[$0].hasEnded }
        // A successor that came during the retries has not replaced the older card yet.
        let listed: [Int] = (firstCard..<cards.count).filter { newest.contains($0) || hasKit && !cards[$0].hasEnded }
        let list: [String] = listed.map { index in
            let card: Card = cards[index]
            let status: String = card.isRemoved ? "removed" : card.hasEnded ? "ended" : "running"
            return #"{"activity":"\#(StoryActivity.name(card.activity))","generation":\#(card.generation)"#
                + (hasKit ? #","status":"\#(status)"}"# : "}")
        }
        return #""cards":[\#(list.joined(separator: ","))]"#
    }

    private func check(_ index: Int) {
        operate(.checkCard(generation: cards[index].generation), on: cards[index].activity) { [unowned self] response in
            if response?["keep"]?.bool == false {
                cards[index].hasEnded = true
                cards[index].isRemoved = true
            }
        }
    }

    private func act() {
        hasAsked = true
        let done: () -> Void = { [unowned self] in actedAt = client.now }
        switch role {
        case .mutes: update(fields: #""muted":true"#, completion: done)
        case .endsTopic: update(fields: #""end_topics":["\#(Story.topic)"]"#, completion: done)
        case .isRestarted, .isEnded: operate(role == .isEnded ? .endCards : .restartCards, on: 0) { _ in done() }
        case .reinstalls:
            for index in cards.indices { cards[index].hasEnded = true }
            device = "e"
            firstCard = cards.count
            unchecked = []
            update(fields: #""start_token":"\#(startToken)""#, completion: done)
        case .signsOut, .isErased:
            send(DeviceRequest(app: Story.app, role == .isErased ? .erase : .remove(ends: true), user: user), done)
        default: report(.dismissed, activity: 0, generation: nil, completion: done)
        }
    }

    private func operate(_ operation: ActivityOperation, on activity: Int, completion: @escaping (JSONValue?) -> Void) {
        guard let target = StoryActivity.target(activity) else { return }
        idleSince = nil
        client.send { [user, device] in
            .devices(
                DeviceRequest(sequence: $0, app: Story.app, .operate(target, operation), user: user, device: device))
        } completion: { [unowned self] response in
            idleSince = client.now
            completion(response.devicesDocument)
        }
    }

    private func update(fields: String, completion: @escaping () -> Void) {
        update(line(with: fields), completion: completion)
    }

    private func line(with fields: String) -> [UInt8] {
        Array(#"{"user":"\#(user)","device":"\#(device)",\#(fields)}"#.utf8)
    }

    private func report(
        _ reason: Registration.Reason, activity: Int, generation: UInt16?, completion: @escaping () -> Void
    ) {
        guard let target = StoryActivity.target(activity) else { return }
        var request = DeviceRequest(app: Story.app, .removeUpdateTokens(target, reason), user: user, device: device)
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
