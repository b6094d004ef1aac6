internal import CarillonOverview
internal import LiveActivity
internal import Wire

/// One page of the keys that contain a search text.
struct KeyListPage {
    private let text: String
    private let rows: [KeyRow]
    /// How many names all nodes know.
    private let count: Int64
    /// The nodes' cursors for the next page; empty on the last one.
    private let next: String
    private let warning: HTML

    init(_ known: Knowledge, text: String) {
        self.text = text
        let responses = known.responses {
            if case .names = $0.subject { true } else { false }
        }
        rows = responses.flatMap { node, document in (document["names"]?.array ?? []).map { KeyRow($0, node: node) } }
            .sorted { ($0.app, $0.name, $0.kind) < ($1.app, $1.name, $1.kind) }
        // A later page skips the nodes that have no more names, so only failures count as missing.
        let failed: [String] = known.responses.compactMap { (try? $0.value.get()) == nil ? $0.key.node : nil }
        let down: [String] = known.nodes.filter { $0.document == nil }.map(\.name)
        let absence: String = known.absence(of: Array(Set(failed + down)))
        warning = absence.isEmpty ? "" : "<p><mark>\(absence)The list may be incomplete.</mark></p>"
        count = responses.reduce(0) { $0 + $1.document.metric("known") }
        next = responses.compactMap { node, document in document["next"]?.integer.map { "\(node):\($0)" } }
            .joined(separator: ",")
    }

    var body: HTML {
        """
        <section class="head"><h1>Names</h1>
        <p class="lead">\(Format.count(count)) \(count == 1 ? "channel or activity" : "channels and activities").</p>
        <form action="/console/names" role="search"><label for="text">Name contains</label>
        <div class="row"><input id="text" name="text" type="search" value="\(text)" maxlength="200" autocomplete="off">
        <button>Search</button></div></form></section>
        \(warning)\(table)
        \(more)
        """
    }

    private var table: HTML {
        guard !rows.isEmpty else {
            let isOver = next.isEmpty ? "No matches." : "No matches on this page."
            return "<p class=\"none\">\(text.isEmpty ? "No channels or activities yet." : isOver)</p>"
        }
        let lines = rows.map { row -> HTML in
            let state = Self.state(of: row)
            return """
                <tr><th scope="row">\(row.link)<small>\(row.app), \(row.kind)</small></th><td>\(state)</td>
                <td class="number wide">\(Format.time(row.acceptedAt))</td><td class="wide">\(row.node)</td></tr>
                """
        }
        let columns: [Column] = [.text("Name"), .text("Status"), .wideNumber("Published"), .wide("Owner")]
        return "<section>\(.table(columns, lines))</section>"
    }

    static func state(of row: KeyRow) -> HTML {
        if row.isLate {
            return "<mark>pending for \(Format.duration(row.unsent ?? 0))</mark><small>\(row.wait)</small>"
        }
        if let miss = row.miss { return "<mark>\(row.missLabel)</mark><small>\(miss)</small>" }
        if !row.newChannelID.isEmpty, row.miss == nil { return "<mark>has a new channel ID</mark>" }
        if row.delay == "not-before" { return "scheduled" }
        if row.event.isEmpty { return "no events yet" }
        let outcome: String = row.unsent != nil ? "pending" : Words.outcome(row.outcome)
        if row.event == "end" { return outcome.isEmpty ? "ended" : "ended, \(outcome)" }
        return outcome.isEmpty ? "no pending update" : "\(outcome)"
    }

    private var more: HTML {
        guard !next.isEmpty else { return "" }
        let address = Link("/console/names", ("text", text), ("after", next))
        return "<p class=\"after\"><a href=\"\(address.text)\">Next page</a></p>"
    }
}
