internal import CarillonAPNsSimulator
internal import CarillonSimulatedFCM
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// The demo's Android phones. They follow the same topics as the others, and need no update tokens.
final class AndroidCrowd {
    private let control: SimulatorControl
    private let commentary: Commentary
    /// What a simulator that was already running had counted before the demo.
    private let earlierUnreadable: Int
    private var tokens: [String] = []

    init(_ control: SimulatorControl, _ commentary: Commentary) throws(Fault) {
        self.control = control
        self.commentary = commentary
        earlierUnreadable = try control.fcmCounters().unreadable
    }

    var count: Int { tokens.count }

    func join(_ count: Int) throws(Fault) {
        guard count > 0 else { return }
        let added: [String] = try control.addAndroidPhones(count)
        let devices: [DeviceRegistration] = zip(tokens.count..., added).map { index, token in
            var device = DeviceRegistration(
                user: "android-fan-\(index)", device: "android-\(index)", osVersion: "16",
                topics: Commentary.topics(ofFan: index))
            device.fcmToken = FCMToken(token)
            return device
        }
        try commentary.register(devices)
        tokens += added
    }

    /// Nil if every phone shows the end at this ball within five seconds, and has had no alert twice.
    func problem(finalBall ball: Int) throws(Fault) -> String? {
        let deadline: Int64 = Clock.bootMilliseconds() + 5_000
        var faulty: [(token: String, fault: String)] = tokens.map { ($0, "") }
        while true {
            faulty = try faulty.map { (token: String, _: String) throws(Fault) in
                (token, Self.fault(of: try control.androidPhone(token), finalBall: ball) ?? "")
            }.filter { !$0.fault.isEmpty }
            guard let first = faulty.first else { break }
            guard Clock.bootMilliseconds() < deadline else { return "\(faulty.count) do not; one \(first.fault)" }
            Waiting.pause(milliseconds: 50)
        }
        let unreadable: Int = try control.fcmCounters().unreadable - earlierUnreadable
        return unreadable == 0 ? nil : "\(unreadable) messages were unreadable"
    }

    /// Judges the simulator's report of one phone.
    static func fault(of phone: JSONValue, finalBall ball: Int) -> String? {
        guard let card = phone["shade"]?.array?.first else { return "has no card" }
        let shown: Int64 = card["state"]?["ball"]?.integer ?? 0
        guard shown == ball else { return "shows ball \(shown) of \(ball)" }
        guard card["ongoing"]?.bool == false else { return "has not ended" }
        let alerts: [String] = (phone["alerts"]?.array ?? []).map { $0["alert"]?.line ?? "" }
        return Set(alerts).count == alerts.count ? nil : "has had an alert twice"
    }
}
