internal import CarillonDelivery
internal import CarillonSimulatedFCM
internal import LiveActivity
internal import Wire

/// An Android phone of a backend's user. FCM reorders its messages.
final class BackendAndroid {
    /// The notification of one activity. The app clears it when the backend gives up its runs.
    private struct Screen {
        let activity: BackendActivity
        var firstRun: Int = 1
        var phone = AndroidPhone()
    }

    let token: String
    /// Whether the cluster knows the device.
    private(set) var isReady: Bool = false
    private let place: Int
    private let user: String
    private let use: FeatureUse
    private let client: StoryClient
    private var screens: [Screen]
    /// One for each screen. They judge what FCM accepts, since its reordering is beyond the cluster.
    private var audits: [AlertAudit]
    private var arriving: [(at: Int64, screen: Int, data: [String: String])] = []

    init(_ place: Int, of activities: [BackendActivity], use: FeatureUse, client: StoryClient) {
        self.place = place
        self.use = use
        self.client = client
        user = activities[0].context.user(place)
        token = "fcm-token-of:\(user)"
        screens = activities.map { Screen(activity: $0) }
        audits = activities.map { AlertAudit(of: $0, place: place, ringsForEnds: true) }
        register()
    }

    private var now: Int64 { SimulatedClock.start + client.now }

    var alertCount: Int { screens.map(\.phone.alerts.count).reduce(0, +) }

    func register() {
        let topics: String = JSONValue.array(screens.map { .string(BackendStyle.topic(of: $0.activity.index)) }).line
        var lines = JSONLines()
        lines.append(Array(#"{"user":"\#(user)","device":"pixel","fcm_token":"\#(token)","topics":\#(topics)}"#.utf8))
        isReady = false
        client.send(expecting: []) { [lines] in
            .devices(DeviceRequest(sequence: $0, app: Story.app, .update(lines)))
        } completion: { [unowned self] _ in
            isReady = true
        }
    }

    /// Returns the activity that the message is for.
    func receive(_ item: PushItem, after delay: Int64) -> BackendActivity? {
        guard let message = FCMMessage(item, nowSeconds: now / 1_000) else { return nil }
        let data: [String: String] = Dictionary(uniqueKeysWithValues: message.data.map { ($0.key, $0.value) })
        guard let screen = screens.firstIndex(where: { $0.activity.name == data["activity"] }) else { return nil }
        use.record(.android)
        var body: [UInt8] = []
        _ = item.layout.render(item.payload.span, stampSeconds: item.timestampSeconds, quiet: item.quiet, into: &body)
        audits[screen].record(StoryPush(to: token, body: body))
        arriving.append((client.now + delay, screen, data))
        return screens[screen].activity
    }

    func step() {
        for (index, screen) in screens.enumerated() where screen.firstRun < screen.activity.firstRun {
            screens[index] = Screen(activity: screen.activity, firstRun: screen.activity.firstRun)
            arriving.removeAll { $0.screen == index }
        }
        for message in arriving where message.at <= client.now {
            screens[message.screen].phone.receive(message.data, at: now)
        }
        arriving.removeAll { $0.at <= client.now }
    }

    var missedAlert: String? {
        for (screen, audit) in zip(screens, audits) {
            guard let text = audit.problem(cards: audit.startedCards, addresses: [], endsCardsSince: .min) else {
                continue
            }
            return "\(screen.activity.name) for \(user) \(text)"
        }
        return nil
    }

    func problemAtRest() -> String? {
        for screen in screens {
            guard let latest = screen.activity.feed.readings.last else { continue }
            let isOwed: Bool = !latest.isEnd && place < screen.activity.style.audienceSize(at: latest)
            let wanted: [Int] = isOwed ? [latest.number] : []
            let shown: [Int] = screen.phone.shade(at: now).filter(\.isOngoing).map {
                Int(Self.json($0.state)?["n"]?.integer ?? -1)
            }
            let alerts: [Int] = screen.phone.alerts.map {
                Self.json($0.alert)?["body"]?.string.flatMap { Int($0) } ?? 0
            }
            .filter { !screen.activity.mayRingAgain(in: Feed.run(ofAlert: $0)) }
            let subject: String = "\(screen.activity.name) for \(user)"
            if shown != wanted, !shown.isEmpty || !screen.activity.context.mayAwaitStart(at: latest) {
                return "\(subject) shows the states \(shown), not \(wanted)"
            }
            if Set(alerts).count < alerts.count {
                return "\(subject) has sounded \(alerts)"
            }
        }
        return nil
    }

    private static func json(_ text: String) -> JSONValue? {
        let bytes: [UInt8] = Array(text.utf8)
        return try? JSONValue(parsing: bytes.span)
    }
}
