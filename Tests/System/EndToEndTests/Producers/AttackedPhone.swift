import CarillonAPNsSimulator
import LiveActivity
import Loops
import Testing
import Wire

/// A phone that follows an activity of an honest producer while somebody else attacks: how long it lacks each event.
struct AttackedPhone {
    private static let target = Event.target(activity: "other/phone")
    /// Between two events, in milliseconds; nodes send a name at most one a second.
    private static let pauseMilliseconds: Int64 = 1_100

    /// Microseconds from each event's publishing until the phone showed it.
    private(set) var waits: [Int64] = []
    private let device: Int
    private var counter = 0
    private var sentAt = Int64.min / 2
    private var isWaiting = false

    /// Adds the phone and lets its activity be followed.
    init(_ trial: Trial, _ honest: RawProducer) throws {
        let added = try trial.control.addDevices(
            1, app: Trial.bundle, .activityTokens(byteCount: 32), schema: "Score")
        device = added.devices.lowerBound
        let token = try #require(added.tokens.first.flatMap { PushToken($0) })
        honest.send(.register(Registration(sequence: 1, target: Self.target, token: token)))
        guard case .registered = honest.receive() else {
            Issue.record("the phone's token was not taken")
            return
        }
    }

    /// Looks at the phone; the next event when it is time for it.
    mutating func next(_ trial: Trial) throws -> Publish? {
        let now = Clock.monotonicNanoseconds()
        if isWaiting {
            let activities = try trial.control.device(device)["activities"]?.array ?? []
            isWaiting = !activities.contains { $0["state"]?["counter"]?.integer == Int64(counter) }
            if !isWaiting { waits.append((now - sentAt) / 1000) }
        }
        guard !isWaiting, now - sentAt >= Self.pauseMilliseconds * 1_000_000 else { return nil }
        counter += 1
        (sentAt, isWaiting) = (now, true)
        return Event.update(Self.target, counter, id: "phone-\(counter)")
    }

    /// Counts an event that the phone still lacks.
    mutating func end() {
        if isWaiting { waits.append((Clock.monotonicNanoseconds() - sentAt) / 1000) }
        isWaiting = false
    }
}
