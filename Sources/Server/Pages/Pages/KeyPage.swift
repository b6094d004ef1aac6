internal import CarillonAPI
internal import Codes
internal import LiveActivity
internal import Wire

/// The page of one key: its delivered and pending states, history, subscribers and budget.
struct KeyPage {
    private let data: PageData
    private let target: Target
    /// The time for which to show the phones' state; nil means now.
    private let time: Int64?
    /// The search text that filters the key's subscribers, and the cursor at which their page begins.
    private let text: String
    private let after: Int64
    private let result: PageData.Response

    init(_ data: PageData, _ target: Target, at time: Int64? = nil, text: String = "", after: Int64 = 0) {
        self.data = data
        self.target = target
        self.time = time
        self.text = text
        self.after = after
        let question = Question(.name(target, at: time, holding: text, after: after))
        result = data.responses[question] ?? .failure(Fault(.noAnswer))
    }

    private var command: String {
        let app = ShellWord.quoted(target.name.app)
        let name = ShellWord.quoted(target.name.name)
        if target.name.kind == .channel { return "carillon get --app \(app) --channel \(name)" }
        return "carillon activity show --app \(app) \(ShellWord.argument(target.name.name))"
    }

    var response: HTTPResponse {
        switch result {
        case .failure(let fault): return HTTPResponse(page: fault)
        case .success(let json):
            let document = KeyPageReport(json: json)
            guard let row = document.key.map({ KeyListRow($0, node: document.node) }) else {
                return HTTPResponse(
                    page: Fault(.unknownKey, "\(target.name.app), \(target.name.kind.name) \(target.name.name)"))
            }
            return Frame(data, .names, title: row.name, command: command).response(body(document, row))
        }
    }

    private func body(_ document: KeyPageReport, _ row: KeyListRow) -> HTML {
        let findings: [DiagnosisFinding] = DiagnosisFinding.all(of: row, events: document.events, now: data.now)
        let status: DiagnosisFinding = findings[0]
        let others: [HTML] = findings.dropFirst().map { "<li>\($0.html)</li>" }
        let notes: HTML = others.isEmpty ? "" : .section("Other findings", "<ul class=\"findings\">\(others)</ul>")
        let instance: HTML = row.instance > 1 ? ", instance \(row.instance)" : ""
        return """
            <section class="answer \(status.isCause ? "bad" : "good") name">
            <p class="question">\(row.app), \(row.kind)\(instance)</p><h1><bdi>\(row.name)</bdi></h1>
            <p class="lead">\(status.fact)</p><p class="advice">\(.prose(status.advice))</p></section>
            \(PhoneStates(document, row, at: time, now: data.now).body)
            \(TimelineSection(row: row, now: data.now).body)
            <div class="pair uneven">\(HistoryTable(document: document, row: row, now: data.now).body)
            <div>\(notes)\(budget(document))\(starts(document))\(subscribers(document))
            \(facts(document, row))</div></div>
            """
    }

    private func budget(_ document: KeyPageReport) -> HTML {
        guard let budget = document.budget else { return "" }
        guard let left = budget.left, let capacity = budget.capacity, let refill = budget.refillPer1000Seconds else {
            return .section("Rate limit", "<p class=\"none\">Unknown.</p>")
        }
        let perMinute: Int64 = refill * 60 / 1000
        return """
            <section><h2>Rate limit</h2><p><strong>\(left)</strong> of \(capacity) broadcasts available.
            Refills at \(perMinute) per minute.</p>
            <p class="gauge">\(SVGBar.share(left, of: capacity))</p></section>
            """
    }

    // MARK: Subscribers

    /// The Starts section: how many starts were requested, accepted, confirmed by phones, and ended.
    private func starts(_ document: KeyPageReport) -> HTML {
        guard let funnel = document.funnel else { return "" }
        return FunnelSection(funnel: funnel).body
    }

    /// Picks the tokens for the Subscribers table: all that get updates, and one token of each other phone.
    private static func phones(_ tokens: [TokenReport]) -> [TokenReport] {
        var rows: [TokenReport] = tokens.filter(\.isSubscriber)
        for token in tokens where !token.isSubscriber {
            let user = token.holder.user
            let device = token.holder.device
            // An app may register its update token without naming the user.
            let isListed = rows.contains { (row: TokenReport) -> Bool in
                row.holder.device == device && (row.holder.user.isEmpty || row.holder.user == user)
            }
            if !isListed { rows.append(token) }
        }
        return rows
    }

    private func subscribers(_ document: KeyPageReport) -> HTML {
        guard document.key?.kind == "activity" else {
            let words: HTML = "<p>APNs does not report the subscribers of a channel.</p>"
            return .section("Subscribers", words)
        }
        let tokens = Self.phones(document.subscribers)
        let hasEnded: Bool = document.key?.event == "end"
        let rows = tokens.map { token -> HTML in
            let who = [token.holder.user, token.holder.device].filter { !$0.isEmpty }.joined(separator: ", ")
            let problem = token.quarantine
            var state: HTML = hasEnded ? "ended" : "registered \(Format.time(token.registeredAt))"
            if token.isBehind { state = "first update pending" }
            if !token.isSubscriber {
                let lack: HTML = token.isFCMToken ? "not subscribed" : "has no update token"
                state = token.isOnChannel ? "on a channel" : lack
            }
            if !problem.isEmpty { state = "<mark>token rejected</mark>" }
            if token.isFCMToken { state += "<small>Android</small>" }
            let name: HTML =
                who.isEmpty
                ? "<code>\(token.abbreviation)</code>" : DiagnosedDevice(token.holder, app: target.name.app).link
            return "<tr><th scope=\"row\">\(name)</th><td>\(state)</td></tr>"
        }
        let columns: [Column] = [.text("Device"), .text("Status")]
        let table: HTML = rows.isEmpty ? "" : .table(columns, rows)
        let count = document.tokenCount
        let onChannel: Int64 = document.key?.onChannelCount ?? document.startCounts["channel"] ?? 0
        let kind: String = document.funnel?.onAndroid ?? 0 > 0 ? "update token or FCM" : "update"
        var words: String = "\(Format.count(reported: count, "phone")) with an \(kind) token."
        if onChannel > 0 {
            words = "\(Format.count(onChannel, "phone")) on a channel" + (count != 0 ? ", and " + words : ".")
        }
        let list: HTML = paged(table, isEmpty: rows.isEmpty, next: document.next)
        return "<section id=\"followers\"><h2>Subscribers</h2><p>\(words.capitalisedFirst)</p>\(list)</section>"
    }

    /// Adds a search box and a link to the next page, unless the table has all subscribers.
    private func paged(_ table: HTML, isEmpty: Bool, next: Int?) -> HTML {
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

    private func facts(_ document: KeyPageReport, _ row: KeyListRow) -> HTML {
        var facts: [(HTML, HTML)] = [("Owner", "\(row.node)")]
        let channel = document.channelID ?? ""
        if !channel.isEmpty { facts.append(("APNs channel ID", "<code>\(channel)</code>")) }
        if let newest = document.newest {
            facts.append(("Producer", "\(newest.producer)"))
            facts.append(("Payload", "\(Format.count(reported: newest.payloadBytes, "byte"))"))
        }
        if let revision = document.history?.revision { facts.append(("Revision", "\(revision)")) }
        if let type = document.history?.attributesType { facts.append(("Attributes type", "<code>\(type)</code>")) }
        if let attributes = document.history?.attributes {
            facts.append(("Attributes", "<code>\(attributes.value.line)</code>"))
        }
        let rows = facts.map { "<div><dt>\($0)</dt><dd>\($1)</dd></div>" as HTML }
        return "<section><h2>Details</h2><dl class=\"facts\">\(rows)</dl></section>"
    }
}
