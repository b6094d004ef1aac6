import CarillonPrimitives
import Wire

/// Events of this node's sessions whose keys moved to another owner before they were settled. The new owners do not
/// know where receipts go, so the gateway polls for their `status` until it is final, or for five minutes.
struct MovedEvents {
    static let capacity = 16_384
    /// The most `status` queries in one round of polling, so that they leave room for the requests of producers.
    private static let questionsMax = 256
    /// The time between two rounds, and the first delay between two queries about an event, in milliseconds.
    private static let pollMilliseconds: Int64 = 250
    /// The longest delay between two queries about one event. The delay doubles after each query until it gets here.
    private static let pauseMillisecondsMax: Int64 = 16_000
    /// How long an event is polled. One without a subscriber, or scheduled far ahead, may stay unsettled for hours.
    static let followMilliseconds: Int64 = 300_000

    struct Event {
        let key: Key
        let id: EventID
        let mayHaveArrived: Bool
        let session: UInt32
        fileprivate let producer: String
        /// When the last query was sent.
        fileprivate(set) var askedAtMilliseconds: WallTime = .zero
        fileprivate var isAsked = false
        fileprivate var dueAt = BootTime.distantPast
        fileprivate var pause = MovedEvents.pollMilliseconds
        /// When polling for this event stops: `followMilliseconds` after its first query.
        fileprivate var endsAt = BootTime.distantFuture
    }

    private var events: [UInt64: Event] = [:]
    private var countsByProducer: [String: Int] = [:]
    private var last: UInt64 = 0
    private var pollAt = BootTime.distantPast
    /// How many queries wait for their responses.
    private(set) var askedCount = 0

    /// Adds an event; returns false if there is no room. A producer may add one only while it has fewer entries than
    /// are free, which leaves room for other producers.
    mutating func add(_ report: EventReport, session: UInt32, producer: String) -> Bool {
        guard countsByProducer[producer] ?? 0 < Self.capacity - events.count else { return false }
        countsByProducer[producer, default: 0] += 1
        last &+= 1
        events[last] = Event(
            key: report.key, id: report.id, mayHaveArrived: report.mayHaveArrived, session: session, producer: producer)
        return true
    }

    /// Returns the events whose status to query now, and marks them as asked. New ones come first, because a busy key
    /// soon forgets an event, and then the longest overdue. The caller must call `answered` for each.
    mutating func takeDue(now: BootTime, wallMilliseconds: WallTime) -> [(number: UInt64, event: Event)] {
        guard !events.isEmpty, now >= pollAt else { return [] }
        pollAt = now + Self.pollMilliseconds
        let due = events.filter { !$0.value.isAsked && $0.value.dueAt <= now }
            .sorted { ($0.value.dueAt, $0.key) < ($1.value.dueAt, $1.key) }
        return due.prefix(Self.questionsMax).map { number, event in
            var event = event
            event.isAsked = true
            event.askedAtMilliseconds = wallMilliseconds
            event.dueAt = now + event.pause
            event.pause = min(2 * event.pause, Self.pauseMillisecondsMax)
            event.endsAt = min(event.endsAt, now + Self.followMilliseconds)
            events[number] = event
            askedCount += 1
            return (number, event)
        }
    }

    /// Notes the response to an event's query. Removes and returns the event if its status is final or the time for
    /// polling is over; otherwise returns nil.
    @discardableResult mutating func answered(_ number: UInt64, isFinal: Bool) -> Event? {
        askedCount -= 1
        events[number]?.isAsked = false
        guard let event = events[number], isFinal || event.dueAt > event.endsAt else { return nil }
        countsByProducer[event.producer] = countsByProducer[event.producer].flatMap { $0 > 1 ? $0 - 1 : nil }
        return events.removeValue(forKey: number)
    }
}
