internal import Codes
internal import LiveActivity
internal import Wire

/// Part of I35: a backend publishes one update and falls silent, an app then starts a card, and the backend returns
/// after the automatic end. The card must get a whole idle time. The last update must reopen the activity if the idle
/// time was the built-in one, and must be refused if a call or the settings have chosen it.
final class QuietActivity {
    /// Who has chosen the idle time.
    enum Source: CaseIterable { case builtIn, setting, call }

    enum Phase: Equatable {
        case planned
        /// A request has no final response yet.
        case asking
        case lacksCard
        case hasCard(registeredAt: Int64)
        case reopened
        case refused
        /// Faults have delayed the card or its end, so that the last update may have come before the end.
        case continued
    }

    private static let idleSeconds: Int32 = Story.lifecycle.endAfterIdleSeconds ?? 0
    private static let idleMilliseconds: Int64 = Int64(idleSeconds) * 1_000

    let source: Source
    /// The card's update token. There is only one, so that the activity is never split.
    let token: String
    private(set) var phase: Phase = .planned
    /// What was wrong with the response to the last update.
    private(set) var wrongResponse: String?
    private let target: Target
    private let client: StoryClient
    private let beginsAt: Int64
    /// Exceeds the usual `clockError`, so that an automatic end which ignores the card shows as too early.
    private let cardDelay: Int64
    private var publishedAt: Int64 = 0
    private var cardStartedAt: Int64 = 0
    private var hasCardEnded: Bool = false

    init(_ target: Target, source: Source, token: String, beginsAt: Int64, dice: inout Dice, client: StoryClient) {
        self.target = target
        self.source = source
        self.token = token
        self.beginsAt = beginsAt
        self.client = client
        cardDelay = dice.between(5_000, 7_500)
    }

    /// Whether the card was registered while the activity was certainly open.
    private var isCardInTime: Bool {
        guard case .hasCard(let registeredAt) = phase else { return false }
        return registeredAt + client.clockError < publishedAt + Self.idleMilliseconds
    }

    func step() {
        switch phase {
        case .planned where client.now >= beginsAt:
            publishedAt = client.now
            publish(revision: 1, expected: nil) { [unowned self] _ in phase = .lacksCard }
        case .lacksCard where client.now >= publishedAt + cardDelay:
            registerCard()
        case .hasCard(let registeredAt):
            // A late card may get no end, because it waits for the next update.
            let hasWaited: Bool = !isCardInTime && client.now > registeredAt + Self.idleMilliseconds
            if hasCardEnded || hasWaited { resume() }
        default: break
        }
    }

    private func publish(revision: Int64, expected: Code?, completion: @escaping (GatewayMessage) -> Void) {
        guard let id = EventID("e\(revision)") else { return }
        let payload: [UInt8] = Array(#"{"aps":{"event":"update","content-state":{"quiet":\#(revision)}}}"#.utf8)
        // With a lifecycle field, the event waits until the new cluster has reached its feature level.
        let lifecycle = LifecycleOptions(
            staleAfterSeconds: 600, endAfterIdleSeconds: source == .call ? Self.idleSeconds : nil)
        let message: StoryClient.Message = { [target] sequence in
            .publish(
                Publish(
                    sequence: sequence, target: target, id: id, payload: payload, event: .update, revision: revision,
                    lifecycle: lifecycle))
        }
        phase = .asking
        client.send(expected: expected, message, completion: completion)
    }

    private func registerCard() {
        guard let token = PushToken(token) else { return }
        cardStartedAt = client.now
        phase = .asking
        client.send(expected: .ended) { [target] sequence in
            .register(Registration(sequence: sequence, target: target, token: token, user: "rider", device: "d"))
        } completion: { [unowned self] _ in
            phase = .hasCard(registeredAt: client.now)
        }
    }

    private func resume() {
        let followsEnd: Bool = hasCardEnded
        publish(revision: 2, expected: .ended) { [unowned self] response in
            guard case .ack(let ack) = response else { return finish(.refused, followsEnd: followsEnd) }
            finish(ack.instance > 1 ? .reopened : .continued, followsEnd: followsEnd)
        }
    }

    private func finish(_ outcome: Phase, followsEnd: Bool) {
        phase = outcome
        wrongResponse = problem(withOutcome: outcome, followsEnd: followsEnd)
    }

    // MARK: Checks

    func problem(withOutcome outcome: Phase, followsEnd: Bool) -> String? {
        let right: Phase = source == .builtIn ? .reopened : .refused
        guard outcome != right, outcome != .continued || followsEnd else { return nil }
        return "\(target.name.name) has the idle time `\(source)`, and is \(outcome) at an update, not \(right)"
    }

    /// Call it for each push to `token`.
    func problem(with push: StoryPush) -> String? {
        guard push.isEnd else { return nil }
        hasCardEnded = true
        let idle: Int64 = client.now - (isCardInTime ? cardStartedAt : publishedAt)
        guard idle + client.clockError < Self.idleMilliseconds else { return nil }
        return "\(target.name.name) ends \(idle) ms after its \(isCardInTime ? "app has started a card" : "update")"
    }

    var problemAtRest: String? {
        isCardInTime && !hasCardEnded ? "\(target.name.name) has not ended the card that its app has started" : nil
    }
}
