internal import LiveActivity
internal import Wire

/// The starts that are not due yet, the earliest first.
struct SchedulePage {
    /// The most starts shown. Each node lists only its earliest 50, so a longer merged list could have gaps.
    private static let rowsMax: Int = 50

    private let listing: Listing
    private let text: String
    private let starts: [JSONValue]
    private let now: Int64

    init(_ known: Knowledge, text: String) {
        (listing, self.text, now) = (Listing(known, .starts), text, known.now)
        func rank(_ start: JSONValue) -> (Int64, String) { (start.metric("due_at_ms"), start.text("name")) }
        starts = Array(listing.rows("starts").sorted { rank($0) < rank($1) }.prefix(Self.rowsMax))
    }

    var body: HTML {
        var html: HTML = listing.head(.scheduled, result, label: "Activity contains", text: text)
        let columns: [Column] = [.text("Activity"), .text("Due"), .text("Audience"), .wide("Event ID")]
        if !starts.isEmpty { html += "<section>\(.table(columns, starts.map(row)))</section>" }
        if !listing.isWhole || listing.sum("known") > starts.count {
            html += "<p class=\"after\">Not all starts are shown. The command below lists the rest.</p>"
        }
        return html
    }

    private var result: HTML {
        let count: String = Format.count(listing.sum("known"), "scheduled start")
        guard listing.isWhole, listing.warning.isEmpty else { return "At least \(count)." }
        guard let next = starts.first else { return text.isEmpty ? "No start is scheduled." : "No matches." }
        return "\(count). The next is \(link(next)), in \(Format.duration(next.metric("due_at_ms") - now))."
    }

    private func link(_ start: JSONValue) -> HTML { .activity(start.text("name"), app: start.text("app")) }

    private func row(_ start: JSONValue) -> HTML {
        let topics: [HTML] = (start["topics"]?.array ?? []).map { topic in
            let count: Int64 = topic.metric("follower_count")
            let size: HTML = count == 0 ? "<mark>no follower</mark>" : "\(Format.count(count, "follower"))"
            return "\(.topic(topic.text("topic"))) (\(size))"
        }
        let users: [HTML] = (start["recipients"]?.array ?? []).map { Device($0, app: start.text("app")).link }
        let due: Int64 = start.metric("due_at_ms")
        return """
            <tr><th scope="row">\(link(start))<small>\(start.text("app"))</small></th>
            <td>in \(Format.duration(due - now))<small>\(Format.date(due))</small></td>
            <td>\(Format.list(topics + users, of: start.metric("target_count")))</td>
            <td class="wide"><code>\(start.text("event_id"))</code></td></tr>
            """
    }
}
