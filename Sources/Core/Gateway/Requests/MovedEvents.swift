import Wire

/// Events of this node's sessions whose names have moved before they were settled. Their new owners do not know where
/// receipts go, so the gateway asks for their `status` until it is final, or for five minutes.
struct MovedEvents {
    static let capacity = 16_384
    /// Most questions of one look, so that they leave room for the requests of producers.
    private static let questionsMax = 256
    /// The time between two looks, and the first pause between two questions, in milliseconds.
    private static let lookMilliseconds: Int64 = 250
    /// The pause doubles up to this.
    private static let pauseMillisecondsMax: Int64 = 16_000
    /// How long an event is asked about. One without a follower, or with a distant time, may stay open for hours.
    static let followMilliseconds: Int64 = 300_000

    struct Event {
        let key: Key
        let id: EventID
        let mayHaveArrived: Bool
        let session: UInt32
        fileprivate let producer: String
        /// When the last question was asked, in milliseconds since 1970.
        fileprivate(set) var askedAtMilliseconds: Int64 = 0
        fileprivate var isAsked = false
        fileprivate var dueAt = Int64.min
        fileprivate var pause = MovedEvents.lookMilliseconds
        /// No question is planned for after this time, which the first question sets.
        fileprivate var endsAt = Int64.max
    }

    private var events: [UInt64: Event] = [:]
    private var countsByProducer: [String: Int] = [:]
    private var last: UInt64 = 0
    private var lookAt = Int64.min
    /// How many questions wait for their answers.
    private(set) var askedCount = 0

    /// Returns false if there is no room. A producer gets no more places than stay free, so that others find some.
    mutating func add(_ report: EventReport, session: UInt32, producer: String) -> Bool {
        guard countsByProducer[producer] ?? 0 < Self.capacity - events.count else { return false }
        countsByProducer[producer, default: 0] += 1
        last &+= 1
        events[last] = Event(
            key: report.key, id: report.id, mayHaveArrived: report.mayHaveArrived, session: session, producer: producer)
        return true
    }

    /// The events to ask about now, longest due first. New ones lead, because a busy name soon forgets an event. Each
    /// of them must get its `answered`.
    mutating func takeDue(now: Int64, wallMilliseconds: Int64) -> [(number: UInt64, event: Event)] {
        guard !events.isEmpty, now >= lookAt else { return [] }
        lookAt = now + Self.lookMilliseconds
        let due = events.filter { !$0.value.isAsked && $0.value.dueAt <= now }
            .sorted { ($0.value.dueAt, $0.key) < ($1.value.dueAt, $1.key) }
        return due.prefix(Self.questionsMax).map { number, event in
            var event = event
            (event.isAsked, event.askedAtMilliseconds, event.dueAt) = (true, wallMilliseconds, now + event.pause)
            event.pause = min(2 * event.pause, Self.pauseMillisecondsMax)
            event.endsAt = min(event.endsAt, now + Self.followMilliseconds)
            events[number] = event
            askedCount += 1
            return (number, event)
        }
    }

    /// Ends a question. Removes and returns its event if the answer is final or the event's time is over.
    @discardableResult mutating func answered(_ number: UInt64, isFinal: Bool) -> Event? {
        askedCount -= 1
        events[number]?.isAsked = false
        guard let event = events[number], isFinal || event.dueAt > event.endsAt else { return nil }
        countsByProducer[event.producer] = countsByProducer[event.producer].flatMap { $0 > 1 ? $0 - 1 : nil }
        return events.removeValue(forKey: number)
    }
}
