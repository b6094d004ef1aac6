internal import Codes
internal import LiveActivity
internal import Wire

/// One activity of a story, and the backend that publishes its events one at a time.
final class StoryActivity {
    enum Course {
        case continues
        case ends
        /// The backend stops without an end.
        case isAbandoned
    }

    struct Event {
        let kind: EventKind
        let hasAlert: Bool
        let overrides: LifecycleOptions
        /// A stale or dismissal date that the payload has of its own.
        let ownDate: Int64?
        let sentAt: Int64
        var acknowledgedAt: Int64?
    }

    let index: Int
    let course: Course
    let audience: Audience
    /// By number. The first is the start.
    private(set) var events: [Event] = []
    /// Whether an event was refused because the activity had ended.
    private(set) var wasRefused: Bool = false
    /// When the start is due. A scheduled one is published for an hour later, and then moved.
    private(set) var dueAt: Int64 = 0
    private let stopsAt: Int64
    private let client: StoryClient
    private var nextAt: Int64 = 0

    init(index: Int, _ course: Course, at stopsAt: Int64, audience: Audience, client: StoryClient) {
        self.index = index
        self.course = course
        self.stopsAt = course == .continues ? .max : stopsAt
        self.audience = audience
        self.client = client
    }

    static func name(_ index: Int) -> String { "story\(index)" }

    static func id(_ number: Int) -> [UInt8] { Array("e\(number)".utf8) }

    static func target(_ index: Int) -> Target? {
        Target(app: Story.app, kind: .activity, name: name(index), instance: 1)
    }

    var name: String { Self.name(index) }
    var isPublishing: Bool { !wasRefused && events.last.map { $0.acknowledgedAt == nil } == true }

    func state(_ number: Int) -> String { #"{"a":\#(index),"n":\#(number)}"# }

    func includes(_ phone: StoryPhone) -> Bool { !audience.topics.isEmpty || audience.users.contains(phone.user) }

    /// The number of the newest event that was acknowledged before `time`.
    func newest(before time: Int64) -> Int? { events.lastIndex { $0.acknowledgedAt ?? .max < time } }

    func schedule(movingTo time: Int64) { dueAt = time }

    func step(_ dice: inout Dice) {
        guard !isPublishing, !wasRefused, client.now >= nextAt, events.last?.kind != .end else { return }
        let kind: EventKind = events.isEmpty ? .start : client.now >= stopsAt ? .end : .update
        guard kind != .end || course == .ends else { return }
        nextAt = client.now + dice.between(700, 4_000)
        let overrides = LifecycleOptions(
            staleAfterSeconds: dice.chance(perMille: 300) ? Int32(dice.below(2) * 120) : nil,
            dismissAfterSeconds: dice.chance(perMille: 300) ? 1_200 : nil,
            endAfterIdleSeconds: course == .isAbandoned ? nil : Int32(dice.below(2) * 86_400))
        // The default dates of a scheduled activity count from its start.
        let ownDate: Int64? = dice.chance(perMille: 150) || dueAt > 0 ? Story.seconds(client.now) + 7_200 : nil
        let hasAlert: Bool = kind != .update || events.count % 4 == 0
        events.append(Event(kind: kind, hasAlert: hasAlert, overrides: overrides, ownDate: ownDate, sentAt: client.now))
        publish(events.count - 1)
    }

    private func publish(_ number: Int) {
        guard let target = Self.target(index), let id = EventID(bytes: Self.id(number)) else { return }
        let event = events[number]
        let payload = payload(number)
        let notBefore: Int64? = number == 0 && dueAt > 0 ? SimulatedClock.start + dueAt + 3_600_000 : nil
        client.send(expected: course == .isAbandoned ? .ended : nil) { [audience] sequence in
            .publish(
                Publish(
                    sequence: sequence, target: target, id: id, payload: payload, event: event.kind,
                    revision: Int64(number + 1), notBeforeMilliseconds: notBefore, receipts: true,
                    fallback: event.hasAlert,
                    audience: event.kind == .start ? audience : nil, lifecycle: event.overrides))
        } completion: { [unowned self] response in
            guard case .ack = response else { return wasRefused = true }
            events[number].acknowledgedAt = client.now
            if notBefore != nil, let latest = Target(app: Story.app, kind: .activity, name: name) {
                let move: ActivityOperation = .moveStarts(id, toMilliseconds: SimulatedClock.start + dueAt)
                // A retry may come after the start has left.
                client.send(expected: .superseded) {
                    .devices(DeviceRequest(sequence: $0, app: Story.app, .operate(latest, move)))
                }
            }
            // The report of subscribers and start records becomes part of the trace.
            if number % 8 == 3 {
                client.send(expected: .unknownKey) { .activity(ActivityQuery(sequence: $0, target: target)) }
            }
        }
    }

    private func payload(_ number: Int) -> [UInt8] {
        let event: Event = events[number]
        var fields: String = #""event":"\#(event.kind.name)","content-state":\#(state(number))"#
        if event.hasAlert { fields += #","alert":{"title":"\#(index)","body":"\#(number)"}"# }
        if event.kind == .start { fields += #","attributes-type":"Score","attributes":{}"# }
        if let date = event.ownDate { fields += #","\#(event.kind == .end ? "dismissal" : "stale")-date":\#(date)"# }
        return Array(#"{"aps":{\#(fields)}}"#.utf8)
    }
}
