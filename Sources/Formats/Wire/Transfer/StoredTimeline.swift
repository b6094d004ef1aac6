/// A key's timeline as its owner keeps it: the entries that are still to come, and what became of the others.
package struct StoredTimeline: LineCoded, Hashable, Sendable {
    /// What became of an entry when it was due. Raw values are on disk.
    package enum Result: UInt8, CaseIterable, Sendable {
        case published
        /// The entry was published without its alert, because it was minutes overdue.
        case alertLate
        /// The entry was published without its alert, because the push would have been too large with it.
        case alertTooLarge
        /// The entry was not published, because a later entry was also due, a newer update had arrived, or it was
        /// history when its timeline came.
        case skipped
        /// The entry was not published, because it fell due before a restore, a recovery or an import.
        case missed
        /// The entry was not published, because neither it nor its key had a content state that could be sent.
        case noState
        /// The entry was not published, because its producer had lost the right to publish to the key.
        case notAllowed

        package var name: String {
            switch self {
            case .published: "published"
            case .alertLate: "alert_late"
            case .alertTooLarge: "alert_too_large"
            case .skipped: "skipped"
            case .missed: "missed"
            case .noState: "no_state"
            case .notAllowed: "not_allowed"
            }
        }
    }

    /// An entry that is no longer pending. Times are in milliseconds since 1970.
    package struct Past: LineCoded, Hashable, Sendable {
        package var at: Int64 = 0
        package var handledAt: Int64 = 0
        package var isEnd: Bool = false
        package var hasAlert: Bool = false
        package var result: Result = .published

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.time("at_ms", &at)
            coder.time("handled_at_ms", &handledAt)
            coder.flag("end", &isEnd)
            coder.flag("alert", &hasAlert)
            var word: String = result.name
            coder.text("result", &word, 1...32)
            let known: Result? = Result.allCases.first { $0.name == word }
            let names: String = Result.allCases.map(\.name).joined(separator: ", ")
            coder.require(known != nil, "result", "must be one of \(names)")
            result = known ?? result
        }
    }

    /// A pending entry in an export.
    private struct Line: LineCoded {
        var entry: TimelineEntry = .blank

        mutating func code(_ coder: inout LineCoder) {
            coder.time("at_ms", &entry.atMilliseconds)
            coder.integer("priority", &entry.priority, 5...10)
            coder.require(entry.priority % 5 == 0, "priority", "must be 5 or 10")
            coder.flag("fallback", &entry.fallback)
            Self.code("stale_after_s", &entry.lifecycle.staleAfterSeconds, LifecycleOptions.durations, &coder)
            coder.flag("stale_from_event", &entry.lifecycle.isStaleFromEvent)
            Self.code("dismiss_after_s", &entry.lifecycle.dismissAfterSeconds, LifecycleOptions.dismissals, &coder)
            Self.code("end_after_idle_s", &entry.lifecycle.endAfterIdleSeconds, LifecycleOptions.durations, &coder)
            coder.text("alert_id", &entry.alertID, 0...TimelineEntry.alertIDBytesMax)
            coder.text("payload", &entry.payload, 1...ProducerProtocol.payloadBytesMax)
        }

        private static func code(
            _ name: StaticString, _ seconds: inout Int32?, _ range: ClosedRange<Int64>, _ coder: inout LineCoder
        ) {
            var wide: Int64? = seconds.map { Int64($0) }
            coder.optional(name, &wide, range)
            seconds = wide.map { Int32(clamping: $0) }
        }
    }

    /// The ID of the event that carried the timeline.
    package var eventID: [UInt8] = []
    package var producer: [UInt8] = []
    /// When the event that carried the timeline was accepted, in milliseconds since 1970.
    package var acceptedAt: Int64 = 0
    /// The entries that have been published or dropped, earliest first. `pending` has the others, in the same order.
    package var past: [Past] = []
    package var pending: [TimelineEntry] = []

    package init() {}

    mutating func code(_ coder: inout LineCoder) {
        coder.text("id", &eventID, 1...EventID.bytesMax)
        coder.require(EventID(bytes: eventID) != nil, "id", "is not a valid event ID")
        coder.text("producer", &producer, 0...255)
        coder.time("accepted_at_ms", &acceptedAt)
        coder.objects("past", &past, atMost: TimelineEntry.countMax)
        var lines: [Line] = pending.map { Line(entry: $0) }
        coder.objects("pending", &lines, atMost: TimelineEntry.countMax - past.count)
        pending = lines.map(\.entry)
        let isAscending: Bool = zip(pending, pending.dropFirst()).allSatisfy { $0.atMilliseconds < $1.atMilliseconds }
        coder.require(isAscending, "pending", "must be in ascending order of at_ms")
    }
}
