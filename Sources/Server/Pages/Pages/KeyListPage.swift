internal import CarillonAPI
internal import Wire

/// One page of the keys that contain a search text and have a status.
struct KeyListPage {
    static let statuses: [DocumentQuery.List] = [.live, .scheduled, .ended, .failing]

    private let text: String
    private let status: DocumentQuery.List?
    private let listing: Listing<KeyListReport<KeyReport>>
    private let rows: [KeyListRow]
    /// The `after` parameter for the next page, with a cursor for each node, as in `n1:400,n2:20`. Empty on the last
    /// page.
    private let next: String

    init(_ data: PageData, text: String, status: DocumentQuery.List? = nil) {
        self.text = text
        self.status = status
        listing = Listing(data)
        rows = listing.responses.flatMap { node, document in
            document.keys.map { KeyListRow($0, node: node).listed(in: data) }
        }
        .sorted { ($0.app, $0.name, $0.kind) < ($1.app, $1.name, $1.kind) }
        next = listing.responses.compactMap { node, document in document.next.map { "\(node):\($0)" } }
            .joined(separator: ",")
    }

    var body: HTML {
        let options: [HTML] = Self.statuses.map {
            let mark: String = $0 == status ? " selected" : ""
            return "<option value=\"\($0.rawValue)\"\(mark)>\($0.rawValue.capitalisedFirst)</option>"
        }
        let filter: HTML =
            "<select name=\"status\" aria-label=\"Status\"><option value=\"\">Any status</option>\(options)</select>"
        let head: HTML = listing.head(
            .names, result, label: "Name contains", text: status == .ofTopic ? "" : text, filter: filter,
            more: topicForm)
        return "\(head)\(table)\(more)"
    }

    private var topicForm: HTML {
        """
        <form action="/console/names" role="search" aria-label="By topic"><label for="topic">Or started for the \
        topic</label><div class="row"><input id="topic" name="topic" type="search" \
        value="\(status == .ofTopic ? text : "")" maxlength="128" autocomplete="off"><button>List</button></div></form>
        """
    }

    private var result: HTML {
        let count: String = listing.total.map { Format.count($0) } ?? "an unknown number of"
        let all: String = "\(count) \(listing.total == 1 ? "channel or activity" : "channels and activities")"
        guard !text.isEmpty || status != nil else { return "\(all.capitalisedFirst)." }
        let matches: String = rows.count == 1 ? "1 match" : "\(rows.count) matches"
        return "\(matches)\(next.isEmpty ? "" : " on this page,") among \(all)."
    }

    private var table: HTML {
        guard !rows.isEmpty else { return "" }
        let lines = rows.map { row -> HTML in
            let state = Self.state(of: row)
            return """
                <tr><th scope="row">\(row.link)<small>\(row.app), \(row.kind)</small></th><td>\(state)</td>
                <td class="number">\(row.audience)</td>
                <td class="number wide">\(Format.time(row.acceptedAt))</td><td class="wide">\(row.node)</td></tr>
                """
        }
        let columns: [Column] = [
            .text("Name"), .text("Status"), .number("Audience"), .wideNumber("Published"), .wide("Owner"),
        ]
        return "<section>\(.table(columns, lines))</section>"
    }

    static func state(of row: KeyListRow) -> HTML {
        guard let time = row.nextEntryAt else { return present(of: row) }
        return "\(present(of: row))<small>next timeline entry at \(Format.date(time))</small>"
    }

    private static func present(of row: KeyListRow) -> HTML {
        if row.lost.count > 0 { return "<mark>lost a scheduled event</mark>" }
        if let time = row.startsAt { return "scheduled<small>\(Format.date(time))</small>" }
        if row.isCancelled { return "cancelled" }
        if let time = row.endsAt { return "end scheduled<small>\(Format.date(time))</small>" }
        if row.isAppPaused, row.unsent != nil { return "<mark>held</mark><small>the app is paused</small>" }
        if row.isLate {
            return "<mark>pending for \(Format.duration(row.unsent ?? 0))</mark><small>\(row.wait)</small>"
        }
        if row.isMissMinor { return "accepted by \(row.platform.service)<small>a few tokens were rejected</small>" }
        if let miss = row.miss { return "<mark>\(row.missLabel)</mark><small>\(miss)</small>" }
        if !row.newChannelID.isEmpty, row.miss == nil { return "<mark>has a new channel ID</mark>" }
        if row.delay == "not-before" { return "scheduled" }
        if row.event.isEmpty { return "no events yet" }
        if row.event == "end", row.isDeclined, row.isTokenless { return "ended" }
        if row.event != "end", let absence = row.absence { return "no card<small>\(absence.phrase)</small>" }
        let outcome: String = row.unsent != nil ? "pending" : Words.outcome(row.outcome, on: row.platform)
        if row.event == "end" { return outcome.isEmpty ? "ended" : "ended, \(outcome)" }
        return outcome.isEmpty ? "no pending update" : "\(outcome)"
    }

    private var more: HTML {
        guard !next.isEmpty else { return "" }
        let address: Link =
            status == .ofTopic
            ? Link("/console/names", ("topic", text), ("after", next))
            : Link("/console/names", ("text", text), ("status", status?.rawValue ?? ""), ("after", next))
        return "<p class=\"after\"><a href=\"\(address.text)\">Next page</a></p>"
    }
}
