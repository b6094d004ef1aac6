internal import API
internal import Codes
internal import LiveActivity
internal import Wire

/// The page of one name: its delivered and pending states, events, followers and budget.
struct NamePage {
    private let known: Knowledge
    private let target: Target
    /// The time for which to show the phones' state; nil means now.
    private let time: Int64?
    /// What is looked for among its followers, and where their page begins.
    private let text: String
    private let after: Int64
    private let result: Knowledge.Answer

    init(_ known: Knowledge, _ target: Target, at time: Int64? = nil, text: String = "", after: Int64 = 0) {
        (self.known, self.target, self.time) = (known, target, time)
        (self.text, self.after) = (text, after)
        let question = Question(.name(target, at: time, holding: text, after: after))
        result = known.answers[question] ?? .failure(Fault(.noAnswer))
    }

    private var command: String {
        let (app, name) = (ShellWord.quoted(target.name.app), ShellWord.quoted(target.name.name))
        if target.name.kind == .channel { return "carillon get --app \(app) --channel \(name)" }
        return "carillon activity show --app \(app) \(ShellWord.argument(target.name.name))"
    }

    var answer: HTTPAnswer {
        switch result {
        case .failure(let fault): return HTTPAnswer(page: fault)
        case .success(let document):
            guard let row = document["name"].map({ NameRow($0, node: document.text("node")) }) else {
                return HTTPAnswer(
                    page: Fault(.unknownKey, "\(target.name.app), \(target.name.kind.name) \(target.name.name)"))
            }
            return Frame(known, .names, title: row.name, command: command).answer(body(document, row))
        }
    }

    private func body(_ document: JSONValue, _ row: NameRow) -> HTML {
        let isBad: Bool = row.isLate || row.miss != nil || !row.newChannelID.isEmpty
        let instance: HTML = row.instance > 1 ? ", instance \(row.instance)" : ""
        return """
            <section class="answer \(isBad ? "bad" : "good") name">
            <p class="question">\(row.app), \(row.kind)\(instance)</p><h1><bdi>\(row.name)</bdi></h1>
            <p class="lead">\(Self.state(document, row))</p></section>
            \(PhoneStates(document, row, at: time).body)
            <div class="pair">\(events(document))
            <div>\(budget(document))\(starts(document))\(followers(document))\(facts(document, row))</div></div>
            """
    }

    private static func state(_ document: JSONValue, _ row: NameRow) -> HTML {
        if row.event.isEmpty { return "Nothing was published to it yet." }
        if row.isLate {
            return """
                Its phones have lacked the newest state for \(Figure.duration(row.unsent ?? 0)): \
                \(row.wait).
                """
        }
        if let miss = row.miss, !row.isTokenless || row.outcome == "failed" {
            let who: String = row.isPartial ? "Some of its phones" : "Its phones"
            return "\(who) lack its last state: <mark>\(miss)</mark>. \(row.remedy)"
        }
        if !row.newChannelID.isEmpty { return "<mark>APNs had lost its channel.</mark> \(row.channelAdvice)" }
        if !row.undecodable.isEmpty {
            return "<mark>\(row.typeName) does not decode its newest state.</mark> \(row.undecodable)"
        }
        if row.delay == "not-before" { return "Its newest state waits until the time that its producer named." }
        if row.kind == "activity", document.figure("tokens") == 0 {
            let quarantined = document["has_quarantined"]?.bool ?? false
            return quarantined
                ? "No phone gets its states: <mark>Apple does not take the tokens</mark> of those that follow it."
                : "No phone follows it by now."
        }
        if row.outcome == "unknown" { return "Its newest state was sent, but the answer of APNs was lost." }
        return row.event == "end"
            ? "It has ended, and its phones know." : "Its phones have the newest state, or get it within moments."
    }

    // MARK: Events

    private func events(_ document: JSONValue) -> HTML {
        let events = Array((document["events"]?.array ?? []).reversed())
        guard !events.isEmpty else { return "<section><h2>Events</h2><p class=\"none\">There was none.</p></section>" }
        let id = document["newest"]?.text("id") ?? ""
        let rows = Self.folded(events).map { event, like -> HTML in
            guard like.isEmpty else { return Self.fold(like) }
            let first = event["first_ms"]?.integer
            let took =
                first.flatMap { first in event["settled_ms"]?.integer.map { Figure.duration($0 - first) } } ?? "–"
            let reason = event.text("reason")
            let name: HTML =
                event == events.first && !id.isEmpty
                ? "<small><a href=\"\(Link("/console/event", ("id", id)).text)\"><bdi>\(id)</bdi></a></small>" : ""
            let outcome = event.text("outcome")
            return """
                <tr class="\(outcome)"><th scope="row">\(Figure.time(first))</th>
                <td>\(Words.outcome(outcome))\(reason.isEmpty ? "" : " <code>\(reason)</code>" as HTML)\(name)</td>
                <td class="number">\(took)</td></tr>
                """
        }
        let again: HTML =
            events.contains(where: { $0.text("outcome") == "failed" })
            ? " An event stays listed as refused when APNs takes its state later, for a new channel or token." : ""
        let columns: [Column] = [.text("Published"), .text("What became of it"), .number("Took")]
        return """
            <section><h2>Its last events</h2>\(.table(columns, rows, kind: "timeline"))
            <p class="after">A name remembers 16 events. Their times go back as far as its owner remembers: some ten
            thousand events of all names.\(again)</p></section>
            """
    }

    /// Groups consecutive events of the same outcome into one row if they were superseded or have no time or reason.
    private static func folded(_ events: [JSONValue]) -> [(event: JSONValue, like: [JSONValue])] {
        var rows: [(event: JSONValue, like: [JSONValue])] = []
        for event in events {
            let outcome = event.text("outcome")
            if outcome != "superseded", event["first_ms"] != nil || event["reason"]?.string?.isEmpty == false {
                rows.append((event, []))
            } else if let last = rows.last?.like.first, last.text("outcome") == outcome {
                rows[rows.count - 1].like.append(event)
            } else {
                rows.append((event, [event]))
            }
        }
        return rows
    }

    private static func fold(_ events: [JSONValue]) -> HTML {
        let outcome = events.first?.text("outcome") ?? ""
        let times = events.compactMap { $0["first_ms"]?.integer }
        let what = events.count == 1 ? Words.outcome(outcome) : "\(events.count) events: \(Words.outcome(outcome))"
        let published = times.map { "<span>\(Figure.time($0))</span> " as HTML }
        let words: HTML =
            times.count < 2
            ? "\(what)" : "<details><summary>\(what)</summary>published at \(published)</details>"
        return """
            <tr class="\(outcome)"><th scope="row">\(Figure.time(times.first))</th><td colspan="2">\(words)</td></tr>
            """
    }

    private func budget(_ document: JSONValue) -> HTML {
        guard let budget = document["budget"] else { return "" }
        let (left, capacity) = (budget.figure("left"), budget.figure("capacity"))
        let perMinute = budget.figure("per_1000_s") * 60 / 1000
        return """
            <section><h2>Budget</h2><p><strong>\(left)</strong> of \(capacity) broadcasts may leave at once;
            \(perMinute) come back in a minute.</p>
            <p class="gauge">\(Bar.share(left, of: capacity))</p></section>
            """
    }

    // MARK: Followers

    /// The funnel from requested starts to ended activities, as far as phones have reported.
    private func starts(_ document: JSONValue) -> HTML {
        guard let counts = document["start_counts"], counts.figure("counted") > 0 else { return "" }
        func count(_ words: String...) -> Int64 { words.reduce(0) { $0 + counts.figure($1) } }
        let vain = count("refused", "limited", "no-start-token", "sending")
        let all = count("counted")
        let total = count("known")
        let part: HTML = total > all ? "<p>These are the last \(all) of \(total).</p>" : ""
        // Apps seldom report an end that was sent to them.
        let row = NameRow(document["name"] ?? document, node: "")
        let isOver: Bool = row.event == "end" && row.outcome == "apns_accepted"
        let following: Int64 = isOver ? 0 : count("updated")
        let ended: Int64 = isOver ? count("dismissed", "ended", "joined") : count("dismissed", "ended")
        let steps: [(HTML, Int64)] = [
            ("asked", all), ("taken by APNs", all - vain),
            ("token reported", count("joined", "dismissed", "ended", "channel")),
            ("updated, and still following", following),
            ("ended or dismissed", ended),
        ]
        let rows = steps.map { "<li><strong>\($1)</strong> <span>\($0)</span>\(Bar.share($1, of: all))</li>" as HTML }
        return "<section><h2>Starts</h2><ol class=\"funnel\">\(rows)</ol>\(part)</section>"
    }

    /// The update tokens, and one other token of each phone that has none.
    private static func phones(_ tokens: [JSONValue]) -> [JSONValue] {
        var rows: [JSONValue] = tokens.filter { $0.text("kind") == "update" }
        for token in tokens where token.text("kind") != "update" {
            let (user, device) = (token.text("user"), token.text("device"))
            // An app may register its update token without naming the user.
            let isListed = rows.contains { (row: JSONValue) -> Bool in
                row.text("device") == device && (row.text("user").isEmpty || row.text("user") == user)
            }
            if !isListed { rows.append(token) }
        }
        return rows
    }

    private func followers(_ document: JSONValue) -> HTML {
        guard document["name"]?.text("kind") == "activity" else {
            let words: HTML = "<p>Apple keeps who follows a channel, and tells nobody how many there are.</p>"
            return .section("Followers", words)
        }
        let tokens = Self.phones(document["followers"]?.array ?? [])
        let follows: HTML = document["name"]?.text("event") == "end" ? "followed until the end" : "follows"
        let rows = tokens.map { token -> HTML in
            let who = [token.text("user"), token.text("device")].filter { !$0.isEmpty }.joined(separator: ", ")
            let trouble = token.text("quarantine")
            var state: HTML = follows
            if token["is_behind"]?.bool == true { state = "waits for its first state" }
            if token.text("kind") != "update" { state = "has no update token" }
            if !trouble.isEmpty { state = "<mark>in quarantine</mark>" }
            let address = Link(
                "/console/why", ("phone", token.text("device").isEmpty ? token.text("user") : token.text("device")))
            let name: HTML =
                who.isEmpty
                ? "<code>\(token.text("token"))</code>" : "<a href=\"\(address.text)\"><bdi>\(who)</bdi></a>"
            return "<tr><th scope=\"row\">\(name)</th><td>\(state)</td></tr>"
        }
        let columns: [Column] = [.text("Phone"), .text("State")]
        let table: HTML = rows.isEmpty ? "" : .table(columns, rows)
        let count = document.figure("tokens")
        let words = count == 0 ? "No phone gets its states." : "\(Figure.count(count, "phone")) by token."
        let list: HTML = paged(table, isEmpty: rows.isEmpty, next: document["next"]?.integer)
        return "<section id=\"followers\"><h2>Followers</h2><p>\(words)</p>\(list)</section>"
    }

    /// Adds a search box and a link to the next page, unless the table has all followers.
    private func paged(_ table: HTML, isEmpty: Bool, next: Int64?) -> HTML {
        guard next != nil || after > 0 || !text.isEmpty else { return table }
        var html: HTML = """
            <form action="/console/name#followers" role="search">
            <input type="hidden" name="app" value="\(target.name.app)">
            <input type="hidden" name="activity" value="\(target.name.name)">
            <label for="text">Part of a user or device</label><div class="row">
            <input id="text" name="text" type="search" value="\(text)" maxlength="200" autocomplete="off">
            <button>Search</button></div></form>\(table)
            """
        if isEmpty {
            let words: String = next == nil ? "None was found." : "None so far."
            html += "<p class=\"none\">\(words)</p>"
        }
        guard let next else { return html }
        var address: Link = target.link
        address.query.append((name: "text", value: text))
        address.query.append((name: "after", value: String(next)))
        html += "<p class=\"after\"><a href=\"\(address.text)#followers\">Look further</a></p>"
        return html
    }

    private func facts(_ document: JSONValue, _ row: NameRow) -> HTML {
        var facts: [(HTML, HTML)] = [("Owner", "\(row.node)")]
        let channel = document.text("channel_id")
        if !channel.isEmpty { facts.append(("Apple's channel", "<code>\(channel)</code>")) }
        if let newest = document["newest"] {
            facts.append(("Producer", "\(newest.text("producer"))"))
            facts.append(("Payload", "\(Figure.count(newest.figure("payload_bytes"))) bytes"))
        }
        let rows = facts.map { "<div><dt>\($0)</dt><dd>\($1)</dd></div>" as HTML }
        return "<section><h2>Facts</h2><dl class=\"facts\">\(rows)</dl></section>"
    }
}
