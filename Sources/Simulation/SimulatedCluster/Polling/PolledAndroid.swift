internal import CarillonDelivery
internal import CarillonSimulatedFCM
internal import LiveActivity
internal import Wire

/// An Android phone in the audience of a polled activity. FCM reorders its messages.
final class PolledAndroid: PolledScreen {
    let place: Int
    let token: String
    /// Whether the cluster knows the device.
    private(set) var isReady: Bool = false
    private let client: StoryClient
    private var phone = AndroidPhone()
    private var arriving: [(at: Int64, data: [String: String])] = []

    init(_ place: Int, of activity: Int, client: StoryClient) {
        let (user, topic): (String, String) = (PollingStyle.user(place, of: activity), PollingStyle.topic(of: activity))
        (self.place, self.client, token) = (place, client, "fcm-token-of:\(user)")
        var lines = JSONLines()
        lines.append(
            Array(#"{"user":"\#(user)","device":"pixel","fcm_token":"\#(token)","topics":["\#(topic)"]}"#.utf8))
        client.send(expecting: []) { [lines] in
            .devices(DeviceRequest(sequence: $0, app: Story.app, .update(lines)))
        } completion: { [unowned self] _ in
            isReady = true
        }
    }

    private var now: Int64 { SimulatedClock.start + client.now }

    var shown: [Int] { phone.shade(at: now).filter(\.isOngoing).map { Int(Self.json($0.state)?["n"]?.integer ?? -1) } }
    var alerts: [Int] { phone.alerts.map { Self.json($0.alert)?["body"]?.string.flatMap { Int($0) } ?? -1 } }

    func receive(_ item: PushItem, after delay: Int64) {
        guard let message = FCMMessage(item, nowSeconds: now / 1_000) else { return }
        arriving.append((client.now + delay, Dictionary(uniqueKeysWithValues: message.data.map { ($0.key, $0.value) })))
    }

    func step() {
        for message in arriving where message.at <= client.now { phone.receive(message.data, at: now) }
        arriving.removeAll { $0.at <= client.now }
    }

    private static func json(_ text: String) -> JSONValue? {
        let bytes: [UInt8] = Array(text.utf8)
        return try? JSONValue(parsing: bytes.span)
    }
}
