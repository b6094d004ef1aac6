internal import LiveActivity
internal import Wire

/// The producer of one name: numbers its events, repeats what is not answered, and goes on with a next instance after
/// an end.
final class Producer {
    /// The producer makes no new events while this many are unanswered.
    static let unansweredMax = 12
    /// The most instances started by push, to stay within a device's limits on starts per hour and on activities.
    static let startsMax = 5
    /// One of so many events is important. All of those ask for receipts.
    static let importantEvery = 21
    /// How many of a name's last events `status` is promised to know.
    static let rememberedMax = 16

    let index: Int
    let key: Key
    /// Index of its app.
    var app: UInt16 { UInt16(Seat.apps.firstIndex(of: key.app) ?? 0) }
    /// Between two events, in milliseconds.
    var periodMilliseconds: Int64
    /// Makes no events from then on.
    var stopsAt: Int64
    /// How many of 1000 events are ends.
    var endsPerMille: Int64
    /// It makes no end before this time.
    var endsNotBefore: Int64 = 0
    /// Whether its instances are started by push-to-start.
    let startsByPush: Bool
    var startsByTopic: Bool = false
    /// The start that began each instance.
    private(set) var firstStarts: [Int: SimulatedEvent] = [:]
    /// Whether its events have a `revision`. Without one it sends each event until it is answered, and only then the
    /// next (Docs/Protocol/Producer.md 7).
    var namesRevisions = true
    private var trustedNode: Int?
    /// It makes no event before this time, because one that it has given up could still arrive and replace it.
    private var makesNoneBefore: Int64 = 0
    /// Whether some of its events have a `not_before_ms`.
    var namesTimes = false
    /// The `not_before_ms` of each event that has one.
    private(set) var times: [EventMark: Int64] = [:]
    /// Whether some of its events have an `expires_at_ms`, and those times.
    var namesExpiries = false
    private(set) var expiries: [EventMark: Int64] = [:]
    /// Whether its starts ask for a fallback alert.
    var wantsFallbacks = false
    /// The activity that gets all events of this channel too.
    var partner: (index: Int, key: Key)?
    /// For such an activity, the channel's producer.
    var pairedWith: Int?
    /// The producer that makes the name's events.
    var source: Int { pairedWith ?? index }
    /// The period in which the producer makes no events.
    var pause: Range<Int64> = 0..<0
    /// When it sent its latest request, and the latest that certainly counted as a use of the name.
    private(set) var askedAt: Int64 = 0
    var usedAt: Int64?
    /// The latest important event that has reached all followers.
    var delivered: (number: Int, owner: ReceiptChecks.Owner)?
    var instance = 1
    var number = 0
    /// Not yet answered, oldest first.
    var unanswered: [SimulatedEvent] = []
    /// Newest acknowledged number, and whether the end is acknowledged, by instance.
    var acknowledged: [Int: Int] = [:]
    var ended: Set<Int> = []
    /// The newest acknowledged events, oldest first, whose `status` it asks at rest.
    private(set) var remembered: [EventMark] = []
    var waitsForEnd = false
    /// When the start of each instance was made. No further event is made until the start is answered.
    var startedAt: [Int: Int64] = [:]
    var waitsForStart = false
    /// When it made the end of each instance.
    var endedAt: [Int: Int64] = [:]
    var endConfirmedAt: [Int: Int64] = [:]
    /// The channel's ID, for a channel; tokens are made for each instance.
    var channelID: [UInt8]?
    /// Since when it waits for an acknowledgment without getting any.
    var waitsSince: Int64?
    var isDone = false

    init(
        index: Int, key: Key, periodMilliseconds: Int64, stopsAt: Int64, endsPerMille: Int64, startsByPush: Bool = false
    ) {
        self.index = index
        self.key = key
        self.periodMilliseconds = periodMilliseconds
        self.stopsAt = stopsAt
        self.endsPerMille = endsPerMille
        self.startsByPush = startsByPush
    }

    /// The mark of the latest event, in the current instance.
    var newest: EventMark { EventMark(producer: index, instance: instance, number: number) }

    /// The next event; nil while the end is not answered, without credit, or without a channel.
    func next(_ dice: inout Dice, at time: Int64 = 0) -> SimulatedEvent? {
        guard !waitsForEnd, !waitsForStart, !isDone, unanswered.count < (namesRevisions ? Self.unansweredMax : 1) else {
            return nil
        }
        guard key.kind == .activity || channelID != nil, time >= makesNoneBefore else { return nil }
        number += 1
        let starts = startsByPush && startedAt[instance] == nil
        let ends =
            !starts && time >= endsNotBefore && dice.chance(perMille: endsPerMille)
            && !(startsByPush && instance >= Self.startsMax)
        waitsForEnd = ends
        waitsForStart = starts
        var event = SimulatedEvent(
            mark: newest, kind: starts ? .start : ends ? .end : .update, important: number % Self.importantEvery == 0,
            hasAlert: starts || number % 7 == 0)
        if namesTimes, !starts, ends || number % 5 == 0 {
            event.notBefore = time + 5_000 + Int64(number % 8) * 1_000
            times[event.mark] = event.notBefore
        }
        if namesExpiries, !starts, dice.chance(perMille: 350) {
            let life = dice.chance(perMille: 500) ? dice.between(100, 1_500) : dice.between(1_500, 14_000)
            event.expiresAt = (event.notBefore ?? time) + life
            expiries[event.mark] = event.expiresAt
        }
        unanswered.append(event)
        return event
    }

    /// Notes when an instance was started or ended.
    func noteMade(_ event: SimulatedEvent, at time: Int64) {
        if event.kind == .start { startedAt[event.mark.instance] = time }
        if event.kind == .start { firstStarts[event.mark.instance] = event }
        if event.kind == .end { endedAt[event.mark.instance] = time }
    }

    /// Notes that a request about the name is sent.
    func ask(for wish: Attempt.Wish, at time: Int64) {
        if case .status = wish { return }
        askedAt = time
        if case .publish = wish, waitsSince == nil { waitsSince = time }
    }

    /// Notes that the request sent at `time` has counted as a use of the name.
    func noteUse(at time: Int64) { usedAt = max(usedAt ?? 0, time) }

    /// The activity of a pair has whatever was acknowledged to the channel's producer.
    func shareAcknowledgments(of source: Producer) {
        acknowledged = source.acknowledged
        ended = source.ended
    }

    /// Notes the node that has acknowledged an event.
    func stay(with node: Int) { trustedNode = namesRevisions ? nil : node }

    /// The node that a request goes to; nil if any will do. A producer without revisions stays with a node until an
    /// attempt fails there.
    func entry(for wish: Attempt.Wish) -> Int? {
        guard case .publish = wish else { return nil }
        return trustedNode.take()
    }

    func event(_ mark: EventMark) -> SimulatedEvent? { unanswered.first { $0.mark == mark } }

    /// The event is stored.
    func acknowledge(_ mark: EventMark) {
        guard let event = event(mark) else { return }
        acknowledged[mark.instance] = max(acknowledged[mark.instance] ?? 0, mark.number)
        if event.kind == .end { ended.insert(mark.instance) }
        settle(event)
    }

    /// Notes an acknowledged event. Acknowledgments come in any order, and some come twice.
    func remember(_ mark: EventMark) {
        guard !remembered.contains(mark) else { return }
        remembered.insert(mark, at: remembered.firstIndex { $0 > mark } ?? remembered.count)
        if remembered.count > Self.rememberedMax { remembered.removeFirst() }
    }

    /// The event is refused for good.
    func refuse(_ mark: EventMark) {
        guard let event = event(mark) else { return }
        if event.expiresAt == nil { settle(event) } else { abandon(mark) }
    }

    /// Gives up an event that met a limit or may have expired. A start or an end is then still to be made.
    func abandon(_ mark: EventMark) {
        guard let event = event(mark) else { return }
        if event.kind == .start { startedAt[mark.instance] = nil }
        if event.kind == .end { waitsForEnd = false }
        settle(event)
    }

    /// Whether the instance's last state may be an event that has expired, so that devices may show any older one.
    func mayEndExpired(_ instance: Int, from number: Int) -> Bool {
        expiries.keys.contains { $0.instance == instance && $0.number >= number }
    }

    /// Stops all retries after data loss, because devices may already show a newer event. If a start or an end is
    /// unanswered, the activity's state is unknown and the producer stops for good.
    func loseResponses(at time: Int64) {
        // Nodes may still take what was given up for 2.5 s, and only a revision would show that it is old.
        if !namesRevisions, !unanswered.isEmpty { makesNoneBefore = time + 3_000 }
        isDone = isDone || waitsForEnd || waitsForStart
        unanswered = []
        acknowledged = [:]
        waitsSince = nil
    }

    private func settle(_ event: SimulatedEvent) {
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
