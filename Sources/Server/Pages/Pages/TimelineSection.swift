internal import Wire

/// A key's timeline: the entries that are still to come, and what became of the earlier ones.
struct TimelineSection {
    let row: KeyListRow
    let now: Int64

    var body: HTML {
        guard let timeline = row.timeline else { return "" }
        let columns: [Column] = [.text("Due"), .text("Entry"), .text("Status")]
        let table: HTML = .table(columns, timeline.entries.map(line), kind: "timeline")
        return .section("Timeline", "\(table)<p class=\"after\">Set by the event \(row.trace(of: timeline.id)).</p>")
    }

    private func line(_ entry: TimelineView.Entry) -> HTML {
        """
        <tr><th scope="row">\(Format.date(entry.atMilliseconds))</th><td>\(entry.words.capitalisedFirst)</td>
        <td>\(status(of: entry))</td></tr>
        """
    }

    private func status(of entry: TimelineView.Entry) -> HTML {
        if let omission = EntryOmission(rawValue: entry.result) { return "<mark>\(omission.words)</mark>" }
        if entry.result == "published" { return "published as \(row.trace(of: entry.id))" }
        guard entry.result == TimelineView.Entry.pending else { return "\(entry.result)" }
        return entry.atMilliseconds > now ? "in \(Format.duration(entry.atMilliseconds - now))" : "due"
    }
}
