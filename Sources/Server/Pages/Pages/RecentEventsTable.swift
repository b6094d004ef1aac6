internal import CarillonAPI

/// The recent events of a channel or activity, newest first, with content, alert, priority and outcome.
struct RecentEventsTable {
    let document: KeyPageReport
    let row: KeyListRow
    let now: Int64

    var body: HTML {
        let events: [RecentEventReport] = document.events.reversed()
        guard !events.isEmpty else { return .section("Recent events", "<p class=\"none\">No events yet.</p>") }
        var rows: [HTML] = []
        var index = 0
        while index < events.count {
            // Consecutive events whose details were evicted, and whose outcomes are equal, share one table row.
            let count = events[index].record.id == nil ? events[index...].prefix { $0 == events[index] }.count : 1
            rows.append(line(events[index], count: count, previous: events.dropFirst(index + 1).first))
            index += count
        }
        var note = "The last 16 events. Details stay in the owner's memory until newer events need the space."
        if events.contains(where: { $0.outcome == "failed" }) {
            note += " A failed event keeps its outcome even if its state later reaches a new token."
        }
        let table: HTML = .table([.text("Published"), .text("Event"), .text("Outcome")], rows, kind: "timeline")
        return .section("Recent events", "\(table)<p class=\"after\">\(note)</p>")
    }

    private func line(_ event: RecentEventReport, count: Int, previous: RecentEventReport?) -> HTML {
        let first = event.publishedAt
        var outcome: HTML = "\(Words.outcome(event.outcome, on: row.platform))"
        if !event.reason.isEmpty { outcome += " <code>\(event.reason)</code>" }
        if let first, let settled = event.settledAt {
            outcome += "<small>after \(Format.duration(settled - first))</small>"
        }
        let gone: HTML = "<small>\(Format.count(Int64(count), "event")), details no longer available</small>"
        return """
            <tr class="\(event.outcome)"><th scope="row">\(Format.time(first))</th>
            <td>\(event.record.id == nil ? gone : details(event, previous: previous))</td><td>\(outcome)</td></tr>
            """
    }

    private func details(_ event: RecentEventReport, previous: RecentEventReport?) -> HTML {
        var facts: String = "\(event.record.event), priority \(Format.count(reported: event.record.priority))"
        if event.record.isImportant { facts += ", important" }
        if event.record.hasAlert { facts += ", with alert" }
        let content: HTML = screen(event)?.summary(changedFrom: screen(previous)) ?? ""
        return "\(row.trace(of: event.record.id ?? "")) <span class=\"none\">\(facts)</span>\(content)"
    }

    private func screen(_ event: RecentEventReport?) -> LockScreen? {
        event?.record.payload.map { LockScreen($0.value, declared: document.stateFields, now: now) }
    }
}
