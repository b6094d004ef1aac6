internal import LiveActivity

/// The recent events of a channel or activity, newest first, with content, alert, priority and outcome.
struct RecentEvents {
    let document: JSONValue
    let row: KeyRow
    let now: Int64

    var body: HTML {
        let events: [JSONValue] = (document["events"]?.array ?? []).reversed()
        guard !events.isEmpty else { return .section("Recent events", "<p class=\"none\">No events yet.</p>") }
        var rows: [HTML] = []
        var index = 0
        while index < events.count {
            // Consecutive events whose details were evicted, and whose outcomes are equal, share one table row.
            let count = events[index]["id"] == nil ? events[index...].prefix { $0 == events[index] }.count : 1
            rows.append(line(events[index], count: count, previous: events.dropFirst(index + 1).first))
            index += count
        }
        var note = "The last 16 events. Details stay in the owner's memory until newer events need the space."
        if events.contains(where: { $0.text("outcome") == "failed" }) {
            note += " A failed event keeps its outcome even if its state later reaches a new token."
        }
        let table: HTML = .table([.text("Published"), .text("Event"), .text("Outcome")], rows, kind: "timeline")
        return .section("Recent events", "\(table)<p class=\"after\">\(note)</p>")
    }

    private func line(_ event: JSONValue, count: Int, previous: JSONValue?) -> HTML {
        let first = event["first_ms"]?.integer
        var outcome: HTML = "\(Words.outcome(event.text("outcome"), on: row.platform))"
        if !event.text("reason").isEmpty { outcome += " <code>\(event.text("reason"))</code>" }
        if let first, let settled = event["settled_ms"]?.integer {
            outcome += "<small>after \(Format.duration(settled - first))</small>"
        }
        let gone: HTML = "<small>\(Format.count(Int64(count), "event")), details no longer available</small>"
        return """
            <tr class="\(event.text("outcome"))"><th scope="row">\(Format.time(first))</th>
            <td>\(event["id"] == nil ? gone : details(event, previous: previous))</td><td>\(outcome)</td></tr>
            """
    }

    private func details(_ event: JSONValue, previous: JSONValue?) -> HTML {
        var facts: String = "\(event.text("event")), priority \(event.metric("priority"))"
        if event["important"]?.bool == true { facts += ", important" }
        if event["has_alert"]?.bool == true { facts += ", with alert" }
        let content: HTML = screen(event)?.summary(changedFrom: screen(previous)) ?? ""
        return "\(row.trace(of: event.text("id"))) <span class=\"none\">\(facts)</span>\(content)"
    }

    private func screen(_ event: JSONValue?) -> LockScreen? {
        event?["payload"].map { LockScreen($0, declared: document["state_members"]?.array, now: now) }
    }
}
