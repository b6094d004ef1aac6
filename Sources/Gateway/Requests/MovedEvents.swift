import Wire

/// Events of this node's sessions whose names have moved before they were settled. Their new owners do not know where
/// receipts go, so the gateway asks for their `status` until it is final. Events beyond the capacity are not followed.
struct MovedEvents {
    static let capacity = 16_384
    /// Most questions of one look, so that they leave room for the requests of producers.
    private static let questionsMax = 256
    /// The time between two looks, and the first pause between two questions, in milliseconds.
    private static let lookMilliseconds: Int64 = 250
    /// The pause doubles up to this, because an event may wait for hours.
    private static let pauseMillisecondsMax: Int64 = 16_000

    struct Event {
        let key: Key
        let id: EventID
        let session: UInt32
        /// When the last question was asked, in milliseconds since 1970.
        fileprivate(set) var askedAtMilliseconds: Int64 = 0
        fileprivate var isAsked = false
        fileprivate var dueAt = Int64.min
        fileprivate var pause = MovedEvents.lookMilliseconds
    }

    private var events: [UInt64: Event] = [:]
    private var last: UInt64 = 0
    private var lookAt = Int64.min
    /// How many questions wait for their answers.
    private(set) var askedCount = 0

    /// Returns false if there is no room.
    mutating func add(_ report: EventReport, session: UInt32) -> Bool {
        guard events.count < Self.capacity else { return false }
        last &+= 1
        events[last] = Event(key: report.key, id: report.id, session: session)
        return true
    }

    /// The events to ask about now, oldest first. Each of them must get its `answered`.
    mutating func takeDue(now: Int64, wallMilliseconds: Int64) -> [(number: UInt64, event: Event)] {
        guard !events.isEmpty, now >= lookAt else { return [] }
        lookAt = now + Self.lookMilliseconds
        let due = events.filter { !$0.value.isAsked && $0.value.dueAt <= now }.sorted { $0.key < $1.key }
        return due.prefix(Self.questionsMax).map { number, event in
            var event = event
            (event.isAsked, event.askedAtMilliseconds, event.dueAt) = (true, wallMilliseconds, now + event.pause)
            event.pause = min(2 * event.pause, Self.pauseMillisecondsMax)
            events[number] = event
            askedCount += 1
            return (number, event)
        }
    }

    /// Ends a question. Removes and returns its event if that is not to be asked about again.
    @discardableResult mutating func answered(_ number: UInt64, isLast: Bool) -> Event? {
        askedCount -= 1
        events[number]?.isAsked = false
        return isLast ? events.removeValue(forKey: number) : nil
    }
}
