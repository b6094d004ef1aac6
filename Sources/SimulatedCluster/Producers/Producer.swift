internal import LiveActivity
internal import Wire

/// The producer of one name: numbers its events, repeats what is not answered, and goes on with a next instance after
/// an end.
struct Producer: Sendable {
    /// The producer makes no new events while this many are unanswered.
    static let unansweredMax = 12
    /// The most instances started by push, to stay within a device's limits on starts per hour and on activities.
    static let startsMax = 6

    let index: Int
    let key: Key
    /// Index of its app.
    var app: UInt16 { UInt16(Seat.apps.firstIndex(of: key.app) ?? 0) }
    /// Between two events, in milliseconds.
    let periodMilliseconds: Int64
    /// Makes no events from then on.
    let stopsAt: Int64
    /// How many of 1000 events are ends.
    let endsPerMille: Int64
    /// Whether its instances are started by push-to-start.
    var startsByPush = false
    /// Whether some of its events have a `not_before_ms`.
    var namesTimes = false
    /// Those times, by event.
    private(set) var times: [EventMark: Int64] = [:]
    var instance = 1
    var number = 0
    /// Not yet answered, oldest first.
    var unanswered: [SimulatedEvent] = []
    /// Newest acknowledged number, and whether the end is acknowledged, by instance.
    var acknowledged: [Int: Int] = [:]
    var ended: Set<Int> = []
    var waitsForEnd = false
    /// When the start of each instance was made. No further event is made until the start is answered.
    var startedAt: [Int: Int64] = [:]
    var waitsForStart = false
    /// When it made the end of each instance.
    var endedAt: [Int: Int64] = [:]
    /// The channel's ID, for a channel; tokens are made for each instance.
    var channelID: [UInt8]?
    /// Since when it waits for an acknowledgement without getting any.
    var waitsSince: Int64?
    var isDone = false

    /// The next event; nil while the end is not answered, without credit, or without a channel.
    mutating func next(_ dice: inout Dice, at time: Int64 = 0) -> SimulatedEvent? {
        guard !waitsForEnd, !waitsForStart, !isDone, unanswered.count < Self.unansweredMax else { return nil }
        guard key.kind == .activity || channelID != nil else { return nil }
        number += 1
        let starts = startsByPush && startedAt[instance] == nil
        let ends = !starts && dice.chance(perMille: endsPerMille) && !(startsByPush && instance >= Self.startsMax)
        waitsForEnd = ends
        waitsForStart = starts
        var event = SimulatedEvent(
            mark: EventMark(producer: index, instance: instance, number: number),
            kind: starts ? .start : ends ? .end : .update, important: number % 21 == 0,
            hasAlert: starts || number % 7 == 0)
        if namesTimes, !starts, ends || number % 5 == 0 {
            event.notBefore = time + 5_000 + Int64(number % 8) * 1_000
            times[event.mark] = event.notBefore
        }
        unanswered.append(event)
        return event
    }

    func event(_ mark: EventMark) -> SimulatedEvent? { unanswered.first { $0.mark == mark } }

    /// The event is stored.
    mutating func acknowledge(_ mark: EventMark) {
        guard let event = event(mark) else { return }
        acknowledged[mark.instance] = max(acknowledged[mark.instance] ?? 0, mark.number)
        if event.kind == .end { ended.insert(mark.instance) }
        settle(event)
    }

    /// The event is refused for good.
    mutating func refuse(_ mark: EventMark) {
        if let event = event(mark) { settle(event) }
    }

    /// Stops all retries after data loss, because devices may already show a newer event. If a start or an end is
    /// unanswered, the activity's state is unknown and the producer stops for good.
    mutating func loseAnswers() {
        isDone = isDone || waitsForEnd || waitsForStart
        unanswered = []
        acknowledged = [:]
        waitsSince = nil
    }

    private mutating func settle(_ event: SimulatedEvent) {
        unanswered.removeAll { $0.mark == event.mark }
        if event.kind == .start { waitsForStart = false }
        guard event.kind == .end, waitsForEnd, event.mark.instance == instance else { return }
        waitsForEnd = false
        if key.kind == .activity {
            instance += 1
        } else {
            isDone = true
        }
    }
}
