internal import CarillonAPI
internal import Wire

/// The starts that are not due yet, the earliest first.
struct SchedulePage {
    /// The most starts shown. Each node lists only its earliest 50, so a longer merged list could have gaps.
    private static let rowsMax: Int = 50

    private let listing: Listing<ScheduleReport>
    private let text: String
    private let starts: [ScheduleReport.Start]
    private let now: Int64

    init(_ data: PageData, text: String) {
        listing = Listing(data)
        self.text = text
        now = data.now
        func rank(_ start: ScheduleReport.Start) -> (Int64, String) { (start.dueAt, start.name) }
        let all: [ScheduleReport.Start] = listing.responses.flatMap(\.document.starts)
        starts = Array(all.sorted { rank($0) < rank($1) }.prefix(Self.rowsMax))
    }

    var body: HTML {
        var html: HTML = listing.head(.scheduled, result, label: "Activity contains", text: text)
        let columns: [Column] = [.text("Activity"), .text("Due"), .text("Audience"), .wide("Event ID")]
        if !starts.isEmpty { html += "<section>\(.table(columns, starts.map(row)))</section>" }
        if !listing.isWhole || listing.total ?? 0 > starts.count {
            html += "<p class=\"after\">Not all starts are shown. The command below lists the rest.</p>"
        }
        return html
    }

    private var result: HTML {
        let count: String = Format.count(listing.total ?? Int64(starts.count), "scheduled start")
        guard listing.isWhole, listing.total != nil, listing.warning.isEmpty else { return "At least \(count)." }
        guard let next = starts.first else { return text.isEmpty ? "No start is scheduled." : "No matches." }
        return "\(count). The next is \(link(next)), in \(Format.duration(next.dueAt - now))."
    }

    private func link(_ start: ScheduleReport.Start) -> HTML { .activity(start.name, app: start.app) }

    private func row(_ start: ScheduleReport.Start) -> HTML {
        let topics: [HTML] = start.topics.map { topic in
            let count: Int64? = topic.followerCount
            let size: HTML = count == 0 ? "<mark>no follower</mark>" : "\(Format.count(reported: count, "follower"))"
            return "\(.topic(topic.name)) (\(size))"
        }
        let users: [HTML] = start.recipients.map { DiagnosedDevice($0, app: start.app).link }
        let due: Int64 = start.dueAt
        return """
            <tr><th scope="row">\(link(start))<small>\(start.app)</small></th>
            <td>in \(Format.duration(due - now))<small>\(Format.date(due))</small></td>
            <td>\(Format.list(topics + users, of: start.targetCount))</td>
            <td class="wide"><code>\(start.eventID)</code></td></tr>
            """
    }
}
