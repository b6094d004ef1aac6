package import CarillonAPI
package import Wire

/// A key's calls and the steps of its cards, as one list in order of time. Its page and `activity show` share it.
package struct ActivityHistory {
    package enum Entry {
        case call(RecentEventReport)
        case step(HistoryReport.Step)
        /// The latest calls, which were refused.
        case refusal(Dispute)

        /// In milliseconds since 1970; nil for a call whose details are gone.
        package var time: Int64? {
            switch self {
            case .call(let call): call.publishedAt
            case .step(let step): step.time
            case .refusal(let dispute): dispute.lastAt
            }
        }
    }

    /// The oldest first.
    package let entries: [Entry]
    /// A sentence about what the list lacks; nil if it has all that is usually kept.
    package let omission: String?

    package init(_ document: KeyPageReport) {
        // An app also reports the ends that it was sent, and that is no step of its own.
        let endedAt: Int64? = document.events.last.flatMap { $0.record.event == "end" ? $0.publishedAt : nil }
        let steps: [Entry] = (document.history?.steps ?? [])
            .filter { $0.kind != "ended-on-phone" || $0.time < endedAt ?? .max }.map(Entry.step)
        let refusal: Entry? = document.key?.dispute.flatMap { $0.cause.refusal == nil ? nil : .refusal($0) }
        let others: [(Entry, Int64)] = (steps + [refusal].compactMap(\.self)).map { ($0, $0.time ?? 0) }
        // The sort is stable, so within a millisecond a call stays before what it has caused.
        entries = (Self.calls(of: document) + others).sorted { $0.1 < $1.1 }.map(\.0)
        let hasMoreDevices: Bool = document.history?.hasMoreDevices == true
        omission = hasMoreDevices ? "The audience is large, so only some of its devices are listed." : nil
    }

    /// The calls in the order in which they were accepted, each with a time to sort by. A call whose time is gone takes
    /// that of the next one, which was no earlier.
    private static func calls(of document: KeyPageReport) -> [(Entry, Int64)] {
        var calls: [RecentEventReport] = document.events
        // A recent event gets a new sequence with a fresh timestamp, so sorting them all could reorder them.
        for other in document.history?.otherEvents ?? [] {
            let later: Int? = calls.firstIndex { $0.sequence ?? 0 > other.sequence ?? 0 }
            calls.insert(other, at: later ?? calls.count)
        }
        var bound: Int64 = .max
        return calls.reversed().map { call in
            bound = min(bound, call.publishedAt ?? .max)
            return (Entry.call(call), bound)
        }.reversed()
    }
}

/// The words for an entry.
extension ActivityHistory {
    package static func words(for step: HistoryReport.Step) -> String {
        switch step.kind {
        case "start": "start sent"
        case "start-failed": "no card started: \(step.reason)"
        case "token": "update token registered" + (step.reason.isEmpty ? "" : ", now in quarantine: \(step.reason)")
        case "token-overdue": "no update token came in time"
        case "swipe": "card swiped away"
        case "ended-on-phone": "card ended by the app or the system"
        case "ended-by-producer": "card ended by a producer"
        case "withdrawn": "card gone, until it is started again"
        case "sign-out": "card ended by a sign-out"
        default: step.kind
        }
    }

    package static func words(for refusal: Dispute) -> String {
        let calls: String = refusal.count == 1 ? "1 call" : "the last of \(refusal.count) calls"
        return "\(calls) refused as \(refusal.cause.refusal ?? refusal.cause.rawValue)"
    }

    /// As in `update, priority 10, revision 7, with alert`.
    package static func words(for record: RecordReport) -> String {
        var facts: [String] = [record.event, "priority \(Format.count(reported: record.priority))"]
        // The libraries take a revision from the clock, in microseconds. It tells a reader nothing.
        if let revision = record.revision, revision < 1_000_000_000_000_000 { facts.append("revision \(revision)") }
        if record.isImportant { facts.append("important") }
        if record.hasAlert { facts.append("with alert") }
        return facts.joined(separator: ", ")
    }
}
