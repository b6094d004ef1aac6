internal import CarillonDelivery
internal import CarillonSimulatedFCM
internal import LiveActivity
internal import Wire

/// An Android phone that follows a story's topic, with what must hold for it (I34 and I36). FCM reorders its messages.
final class StoryAndroid {
    enum Role: CaseIterable {
        case plain, rotatesToken, dismisses, signsOut, isRestarted
    }

    let user: String
    private(set) var isRegistered: Bool = false
    private let role: Role
    private let client: StoryClient
    private var token: String
    private var phone = AndroidPhone()
    private var arriving: [(at: Int64, data: [String: String])] = []
    /// When the messages that FCM has accepted would leave its store, had the phone been offline all the time.
    private var storedUntil: [Int64] = []
    private var actsAt: Int64
    /// When the cluster acknowledged what the role does.
    private var actedAt: Int64?

    init(_ role: Role, actsAt: Int64, client: StoryClient) {
        self.role = role
        self.actsAt = actsAt
        self.client = client
        user = "droid-\(role)"
        token = "first-token-of:\(role)"
        update(#""fcm_token":"\#(token)","topics":["\#(Story.topic)"]"#) { [unowned self] in isRegistered = true }
    }

    private var now: Int64 { SimulatedClock.start + client.now }

    func step() {
        for message in arriving where message.at <= client.now { phone.receive(message.data, at: now) }
        arriving.removeAll { $0.at <= client.now }
        guard client.now >= actsAt, card(StoryActivity.name(0)) != nil else { return }
        actsAt = .max
        act { [unowned self] in actedAt = client.now }
    }

    /// Takes a request that FCM has accepted, and returns what is wrong with it.
    func receive(_ request: PushRequest, delay: Int64, calmAt: Int64) -> String? {
        let address: String = request.destination.withFCMToken { String(decoding: $0, as: UTF8.self) }
        guard address.hasSuffix(":\(role)") else { return nil }
        guard let message = FCMMessage(request.item, nowSeconds: now / 1_000) else { return "gets an empty message" }
        let data: [String: String] = Dictionary(uniqueKeysWithValues: message.data.map { ($0.key, $0.value) })
        var reader = AndroidPhone()
        guard reader.receive(data, at: now) else { return "cannot read a message" }
        storedUntil = storedUntil.filter { $0 > client.now } + [client.now + message.ttlSeconds * 1_000]
        guard storedUntil.count <= 100 else { return "would lose its stored messages if it were offline" }
        if address == token { arriving.append((client.now + delay, data)) }
        guard let actedAt, client.now > max(actedAt + Story.latencyMilliseconds, calmAt), data["carillon"] != "remove"
        else { return nil }
        let hasLeft: Bool = role == .signsOut || role == .dismisses && data["activity"] == StoryActivity.name(0)
        return hasLeft ? "gets a message, though the user left at \(actedAt) ms" : nil
    }

    func problemAtRest(with activity: StoryActivity) -> String? {
        let alerts: [String] = phone.alerts.filter { $0.activity == activity.name }.map(\.alert)
        if Set(alerts).count < alerts.count { return "has sounded an alert twice" }
        let card: AndroidCard? = card(activity.name)
        let settled: Int64 = client.now - Story.latencyMilliseconds
        let hasEnded: Bool = activity.events.last.map { $0.kind == .end && $0.acknowledgedAt ?? .max < settled } == true
        let hasLeft: Bool = actsAt == .max && (role == .signsOut || role == .dismisses && activity.index == 0)
        guard !activity.audience.topics.isEmpty, !hasEnded, !hasLeft else {
            return card?.isOngoing == true && (!hasLeft || actedAt ?? .max < settled) ? "still runs" : nil
        }
        guard activity.course == .continues, let owed = activity.newest(before: settled),
            actsAt < .max || actedAt ?? .max < settled
        else { return nil }
        let state: [UInt8] = Array((card?.state ?? "").utf8)
        guard let number = (try? JSONValue(parsing: state.span))?["n"]?.integer, card?.isOngoing == true else {
            return "is not shown"
        }
        return number < owed ? "shows \(number), not \(owed)" : nil
    }

    private func card(_ activity: String) -> AndroidCard? { phone.shade(at: now).first { $0.activity == activity } }

    private func act(then done: @escaping () -> Void) {
        switch role {
        case .plain: done()
        case .rotatesToken:
            token = "second-token-of:\(role)"
            update(#""fcm_token":"\#(token)""#, then: done)
        case .signsOut: send(.remove(ends: true), then: done)
        case .dismisses, .isRestarted:
            phone.swipe(StoryActivity.name(0), at: now)
            let cards: [String] = phone.cards(at: now).map {
                #"{"activity":"\#($0.activity)","generation":\#($0.generation),"status":"\#($0.status.rawValue)"}"#
            }
            update(#""cards":[\#(cards.joined(separator: ","))]"#) { [unowned self] in
                guard role == .isRestarted, let target = StoryActivity.target(0) else { return done() }
                send(.operate(target, .restartCards), then: done)
            }
        }
    }

    private func update(_ fields: String, then done: @escaping () -> Void) {
        var lines = JSONLines()
        lines.append(Array(#"{"user":"\#(user)","device":"pixel",\#(fields)}"#.utf8))
        client.send({ [lines] in .devices(DeviceRequest(sequence: $0, app: Story.app, .update(lines))) }) { _ in done()
        }
    }

    private func send(_ action: DeviceRequest.Action, then done: @escaping () -> Void) {
        client.send({ [user] in
            .devices(DeviceRequest(sequence: $0, app: Story.app, action, user: user, device: "pixel"))
        }) { _ in done() }
    }
}
