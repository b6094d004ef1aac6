internal import CarillonAPI
internal import Codes
internal import LiveActivity
internal import Wire

/// The page of one key: its delivered and pending states, events, subscribers and budget.
struct KeyPage {
    private let known: Knowledge
    private let target: Target
    /// The time for which to show the phones' state; nil means now.
    private let time: Int64?
    /// The search text that filters the key's subscribers, and the cursor at which their page begins.
    private let text: String
    private let after: Int64
    private let result: Knowledge.Response

    init(_ known: Knowledge, _ target: Target, at time: Int64? = nil, text: String = "", after: Int64 = 0) {
        (self.known, self.target, self.time) = (known, target, time)
        (self.text, self.after) = (text, after)
        let question = Question(.name(target, at: time, holding: text, after: after))
        result = known.responses[question] ?? .failure(Fault(.noAnswer))
    }

    private var command: String {
        let (app, name) = (ShellWord.quoted(target.name.app), ShellWord.quoted(target.name.name))
        if target.name.kind == .channel { return "carillon get --app \(app) --channel \(name)" }
        return "carillon activity show --app \(app) \(ShellWord.argument(target.name.name))"
    }

    var response: HTTPResponse {
        switch result {
        case .failure(let fault): return HTTPResponse(page: fault)
        case .success(let document):
            guard let row = document["name"].map({ KeyRow($0, node: document.text("node")) }) else {
                return HTTPResponse(
                    page: Fault(.unknownKey, "\(target.name.app), \(target.name.kind.name) \(target.name.name)"))
            }
            return Frame(known, .names, title: row.name, command: command).response(body(document, row))
        }
    }

    private func body(_ document: JSONValue, _ row: KeyRow) -> HTML {
        let findings: [Finding] = Finding.all(of: row, events: document["events"]?.array ?? [], now: known.now)
        let status: Finding = findings[0]
        let others: [HTML] = findings.dropFirst().map { "<li>\($0.html)</li>" }
        let notes: HTML = others.isEmpty ? "" : .section("Other findings", "<ul class=\"findings\">\(others)</ul>")
        let instance: HTML = row.instance > 1 ? ", instance \(row.instance)" : ""
        return """
            <section class="answer \(status.isCause ? "bad" : "good") name">
            <p class="question">\(row.app), \(row.kind)\(instance)</p><h1><bdi>\(row.name)</bdi></h1>
            <p class="lead">\(status.fact)</p><p class="advice">\(.prose(status.advice))</p></section>
            \(PhoneStates(document, row, at: time, now: known.now).body)
            \(TimelineSection(row: row, now: known.now).body)
            <div class="pair uneven">\(RecentEvents(document: document, row: row, now: known.now).body)
            <div>\(notes)\(budget(document))\(starts(document))\(subscribers(document))
            \(facts(document, row))</div></div>
            """
    }

    private func budget(_ document: JSONValue) -> HTML {
        guard let budget = document["budget"] else { return "" }
        let (left, capacity) = (budget.metric("left"), budget.metric("capacity"))
        let perMinute = budget.metric("per_1000_s") * 60 / 1000
        return """
            <section><h2>Rate limit</h2><p><strong>\(left)</strong> of \(capacity) broadcasts available.
            Refills at \(perMinute) per minute.</p>
            <p class="gauge">\(Bar.share(left, of: capacity))</p></section>
            """
    }

    // MARK: Subscribers

    /// The Starts section: how many starts were requested, accepted, confirmed by phones, and ended.
    private func starts(_ document: JSONValue) -> HTML {
        if let funnel = document["funnel"] { return FunnelSection(funnel: FunnelView(json: funnel)).body }
        // An owner of release 0.2 sends only the counts by state.
        guard let counts = document["start_counts"], counts.metric("counted") > 0 else { return "" }
        func count(_ words: String...) -> Int64 { words.reduce(0) { $0 + counts.metric($1) } }
        let vain = count("refused", "limited", "no-start-token", "sending")
        let all = count("counted")
        let total = count("known")
        let part: HTML = total > all ? "<p>These are the last \(all) of \(total).</p>" : ""
        // Apps rarely report an end that was pushed to them, so an end that APNs accepted counts as ending every card.
        let row = KeyRow(document["name"] ?? document, node: "")
        let isOver: Bool = row.event == "end" && row.outcome == "apns_accepted"
        let following: Int64 = isOver ? 0 : count("updated")
        let ended: Int64 = isOver ? count("dismissed", "ended", "joined") : count("dismissed", "ended")
        let steps: [(HTML, Int64)] = [
            ("requested", all), ("accepted by APNs", all - vain),
            ("token registered, or on a channel", count("joined", "dismissed", "ended", "channel")),
            ("updated and still subscribed", following),
            ("ended or dismissed", ended),
        ]
        let rows = steps.map { "<li><strong>\($1)</strong> <span>\($0)</span>\(Bar.share($1, of: all))</li>" as HTML }
        return "<section><h2>Starts</h2><ol class=\"funnel\">\(rows)</ol>\(part)</section>"
    }

    /// Picks the tokens for the Subscribers table: all that get updates, and one token of each other phone.
    private static func phones(_ tokens: [JSONValue]) -> [JSONValue] {
        var rows: [JSONValue] = tokens.filter(\.isSubscriber)
        for token in tokens where !token.isSubscriber {
            let (user, device) = (token.text("user"), token.text("device"))
            // An app may register its update token without naming the user.
            let isListed = rows.contains { (row: JSONValue) -> Bool in
                row.text("device") == device && (row.text("user").isEmpty || row.text("user") == user)
            }
            if !isListed { rows.append(token) }
        }
        return rows
    }

    private func subscribers(_ document: JSONValue) -> HTML {
        guard document["name"]?.text("kind") == "activity" else {
            let words: HTML = "<p>APNs does not report the subscribers of a channel.</p>"
            return .section("Subscribers", words)
        }
        let tokens = Self.phones(document["followers"]?.array ?? [])
        let hasEnded: Bool = document["name"]?.text("event") == "end"
        let rows = tokens.map { token -> HTML in
            let who = [token.text("user"), token.text("device")].filter { !$0.isEmpty }.joined(separator: ", ")
            let problem = token.text("quarantine")
            var state: HTML = hasEnded ? "ended" : "registered \(Format.time(token["registered_at_ms"]?.integer))"
            if token["is_behind"]?.bool == true { state = "first update pending" }
            if !token.isSubscriber {
                let lack: HTML = token.isFCMToken ? "not subscribed" : "has no update token"
                state = token["is_on_channel"]?.bool == true ? "on a channel" : lack
            }
            if !problem.isEmpty { state = "<mark>token rejected</mark>" }
            if token.isFCMToken { state += "<small>Android</small>" }
            let name: HTML =
                who.isEmpty ? "<code>\(token.text("token"))</code>" : Device(token, app: target.name.app).link
            return "<tr><th scope=\"row\">\(name)</th><td>\(state)</td></tr>"
        }
        let columns: [Column] = [.text("Device"), .text("Status")]
        let table: HTML = rows.isEmpty ? "" : .table(columns, rows)
        let count = document.metric("tokens")
        let onChannel: Int64 = document["name"]?["on_channel"]?.integer ?? document.metric("start_counts", "channel")
        let kind: String = document.metric("funnel", "on_android") > 0 ? "update token or FCM" : "update"
        var words: String = "\(Format.count(count, "phone")) with an \(kind) token."
        if onChannel > 0 {
            words = "\(Format.count(onChannel, "phone")) on a channel" + (count > 0 ? ", and " + words : ".")
        }
        let list: HTML = paged(table, isEmpty: rows.isEmpty, next: document["next"]?.integer)
        return "<section id=\"followers\"><h2>Subscribers</h2><p>\(words)</p>\(list)</section>"
    }

    /// Adds a search box and a link to the next page, unless the table has all subscribers.
    private func paged(_ table: HTML, isEmpty: Bool, next: Int64?) -> HTML {
        guard next != nil || after > 0 || !text.isEmpty else { return table }
        var html: HTML = """
            <form action="/console/name#followers" role="search">
            <input type="hidden" name="app" value="\(target.name.app)">
            <input type="hidden" name="activity" value="\(target.name.name)">
            <label for="text">User or device contains</label><div class="row">
            <input id="text" name="text" type="search" value="\(text)" maxlength="200" autocomplete="off">
            <button>Search</button></div></form>\(table)
            """
        if isEmpty {
            let words: String = next == nil ? "No matches." : "No matches on this page."
            html += "<p class=\"none\">\(words)</p>"
        }
        guard let next else { return html }
        var address: Link = target.link
        address.query.append((name: "text", value: text))
        address.query.append((name: "after", value: String(next)))
        html += "<p class=\"after\"><a href=\"\(address.text)#followers\">Next page</a></p>"
        return html
    }

    private func facts(_ document: JSONValue, _ row: KeyRow) -> HTML {
        var facts: [(HTML, HTML)] = [("Owner", "\(row.node)")]
        let channel = document.text("channel_id")
        if !channel.isEmpty { facts.append(("APNs channel ID", "<code>\(channel)</code>")) }
        if let newest = document["newest"] {
            facts.append(("Producer", "\(newest.text("producer"))"))
            facts.append(("Payload", "\(Format.count(newest.metric("payload_bytes"))) bytes"))
        }
        let rows = facts.map { "<div><dt>\($0)</dt><dd>\($1)</dd></div>" as HTML }
        return "<section><h2>Details</h2><dl class=\"facts\">\(rows)</dl></section>"
    }
}
