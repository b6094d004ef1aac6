internal import Codes
internal import LiveActivity
internal import Wire

/// "Why is this phone wrong?": takes a token, a user, a device or an activity, and answers in words.
struct WhyPage {
    /// One thing that was found, with what to do.
    struct Finding {
        /// Whether it explains a phone that shows something wrong.
        let isCause: Bool
        let fact: HTML
        let advice: String
        let about: HTML
    }

    private let text: String
    let findings: [Finding]
    /// Whether every state that was found was compared with the app's type.
    private let isTyped: Bool
    let isWhole: Bool
    /// Nodes that did not answer and might know the phone.
    private let silent: [String]
    /// How many shards none of the answering nodes serves, so that nobody has searched them.
    private let unserved: Int64

    init(_ known: Knowledge, text: String) {
        self.text = text
        let answers = known.answers { $0.subject == .phone(text) }
        let rows = answers.flatMap { $0.document["found"]?.array ?? [] }
        silent = known.silent { $0.subject == .phone(text) }
        // A node of an older version does not say what it serves.
        let shards = answers.compactMap { $0.document["shards"] }
        let total = shards.count == answers.count ? shards.map { $0.figure("total") }.max() ?? 0 : 0
        unserved = shards.reduce(max(0, total)) { max(0, $0 - max(0, $1.figure("active"))) }
        isWhole = answers.allSatisfy { $0.document["is_whole"]?.bool == true }
        let names: [NameRow] = answers.flatMap { node, document in
            (document["names"]?.array ?? []).map { NameRow($0, node: node) }
        }
        let followed: [NameRow] = rows.compactMap { $0["name"] }.map { NameRow($0, node: "") }
        let all = names + followed
        isTyped = !all.isEmpty && all.allSatisfy { !$0.typeName.isEmpty }
        let found = rows.map { Self.finding($0) } + names.map { Self.finding(of: $0) }
        findings = found.filter(\.isCause) + found.filter { !$0.isCause }
    }

    /// The search text, unless it is a push token: people share pages and screenshots.
    private var shown: String { (PushToken(text)?.digits.count ?? 0) >= 32 ? "" : text }

    var command: String { "carillon why " + (shown.isEmpty ? "TOKEN" : ShellWord.argument(shown)) }

    var body: HTML {
        """
        <section class="head"><h1>Why is this phone wrong?</h1>
        <form action="/console/why" role="search">
        <label for="phone">A token, or the name of a user, a device or an activity</label>
        <div class="row">
        <input id="phone" name="phone" type="search" value="\(shown)" maxlength="512" autocomplete="off"
        spellcheck="false">
        <button>Find out</button></div></form></section>
        \(text.isEmpty ? Self.opening : answer)
        """
    }

    private static let opening: HTML = """
        <p class="none">The answer says what was sent to the phone, what Apple said to it, and what to do.</p>
        """

    // MARK: The answer

    var verdict: (mood: String, fact: HTML, advice: String) {
        guard let first = findings.first else {
            if !silent.isEmpty || unserved > 0 { return ("late", "Not known.", unsearched) }
            return ("bad", "Nobody here knows it.", Self.unknown)
        }
        if first.isCause { return ("bad", first.fact, first.advice) }
        let types = isTyped ? "The app's type decodes the newest state." : Self.untyped
        return ("good", "Here all is well with it.", "\(Self.well) \(types)")
    }

    /// Why finding nothing proves nothing, and what to do.
    private var unsearched: String {
        let silence = silent.first.map { "\($0) did not answer. " } ?? ""
        guard unserved > 0 else { return silence + "It is in no shard that the others serve. Try again soon." }
        return """
            \(silence)Its shard may not be served: \(unserved) of the shards could not be searched, because no node \
            that answered serves them. See why, and what to do: carillon shards
            """
    }

    private static let unknown = """
        Either the app never registered it, or Apple said that its token is dead and it was removed. Let the app \
        observe pushTokenUpdates, and pushToStartTokenUpdates for starts, and register what comes: a dead token \
        comes back only from the app itself. If a start was published for this user, ask for the activity's name. \
        A name is also unknown when no event of it was accepted: see what its producer was answered, or try the \
        event with carillon lint.
        """
    private static let well = """
        If the phone shows something else, it is off or offline, or Live Activities are switched off there.
        """
    private static let untyped = """
        Or its app cannot decode the state: that is checked here only for names that have one type in the app's schema.
        """

    private var answer: HTML {
        let (mood, fact, lead) = verdict
        let head: HTML = """
            <section class="answer \(mood)"><h2 class="verdict">\(fact)</h2><p class="lead">\(lead)</p></section>
            """
        guard !findings.isEmpty else { return isWhole ? head : "\(head)<p class=\"after\">\(Self.partly)</p>" }
        let rows = findings.prefix(40).enumerated().map { index, finding -> HTML in
            // The advice for the first cause is already in the headline.
            let advice = index == 0 && finding.isCause ? "" : finding.advice
            return """
                <tr><th scope="row">\(finding.about)</th>
                <td>\(finding.isCause ? "<mark>\(finding.fact)</mark>" : finding.fact)\
                \(advice.isEmpty ? "" : "<small>\(advice)</small>" as HTML)</td></tr>
                """
        }
        return """
            \(head)
            <section><h2>What is known</h2>\(.table([.text("Of"), .text("It is so")], rows))
            <p class="after">\(isWhole ? "" : Self.partly)</p></section>
            """
    }

    static let partly: HTML = "There are more tokens than are looked at for a name: ask by the token itself."

    // MARK: Findings

    private static func finding(_ row: JSONValue) -> Finding {
        if let token = row["token"] { return finding(ofToken: token, row) }
        if let start = row["start"] { return finding(ofStart: start, row) }
        return Finding(isCause: false, fact: "Nothing more is known.", advice: "", about: "\(row.text("app"))")
    }

    private static func finding(ofToken token: JSONValue, _ row: JSONValue) -> Finding {
        let about = about(token, row, "token \(token.text("token"))")
        switch token.text("quarantine") {
        case "wrong-environment":
            return Finding(
                isCause: true, fact: "Apple does not know this token in the app's environment.",
                advice: """
                    Debug builds bring sandbox tokens, TestFlight and the App Store production ones. Let the build \
                    register with the app of its environment. The token is tried again when the app's settings change.
                    """, about: about)
        case "wrong-topic":
            return Finding(
                isCause: true, fact: "The token belongs to another app.",
                advice: "Compare bundle_id in [app.\(row.text("app"))] with the app on the phone.", about: about)
        case "dead":
            return Finding(
                isCause: true, fact: "Apple says that the token is dead.",
                advice: "It is tried again only if most others died at the same time.", about: about)
        default: break
        }
        if let name = row["name"].map({ NameRow($0, node: "") }) {
            if let found = cause(in: name, about) { return found }
            if token["is_behind"]?.bool == true {
                return Finding(
                    isCause: true, fact: "It has not had a state since it was registered.",
                    advice: "The newest state is on its way to it.", about: about)
            }
            return Finding(
                isCause: false, fact: "It follows \(name.link), of which no state is late or refused.", advice: "",
                about: about)
        }
        let type = token.text("attributes_type")
        let kind: HTML =
            token.text("kind") == "start"
            ? "It can start activities of \(type.isEmpty ? "any type" : "the type " + type)."
            : "It gets ordinary notifications."
        return Finding(isCause: false, fact: kind, advice: "", about: about)
    }

    private static func finding(ofStart start: JSONValue, _ row: JSONValue) -> Finding {
        let state = start.text("state")
        let words = Words.start(state)
        let name = row["name"].map { NameRow($0, node: "") }
        let reason = start.text("reason")
        let isCause = !["joined", "channel", "sending", "ended"].contains(state)
        return Finding(
            isCause: isCause, fact: "\(words.fact)\(reason.isEmpty ? "" : " <code>\(reason)</code>" as HTML)",
            advice: words.advice, about: about(start, row, "start of \(name?.name ?? "an activity")"))
    }

    private static func finding(of name: NameRow, _ about: HTML? = nil) -> Finding {
        let event: String = name.eventID.isEmpty ? "" : ", last event \(name.eventID)"
        let about: HTML = about ?? "\(name.link)<small>\(name.app), \(name.kind)\(event)</small>"
        if let found = cause(in: name, about) { return found }
        let who: String = name.kind == "channel" ? "only Apple knows who follows it" : "its page says who follows it"
        let fact: HTML =
            name.event == "end"
            ? "\(name.link) has ended: phones drop what comes later."
            : "No state of \(name.link) waits to be sent; \(who)."
        return Finding(
            isCause: name.event == "end", fact: fact, advice: name.event == "end" ? Self.begin : "", about: about)
    }

    /// What is wrong for the phones of a name.
    private static func cause(in name: NameRow, _ about: HTML) -> Finding? {
        if let miss = name.miss, !name.isLate {
            return Finding(
                isCause: true, fact: "The last state of \(name.link) \(name.reach): \(miss).", advice: name.remedy,
                about: about)
        }
        if !name.newChannelID.isEmpty, !name.isLate {
            return Finding(
                isCause: true, fact: "APNs had lost the channel of \(name.link), which has a new ID now.",
                advice: name.channelAdvice, about: about)
        }
        if !name.undecodable.isEmpty {
            return Finding(
                isCause: true, fact: "\(name.typeName) does not decode the newest state of \(name.link).",
                advice: name.undecodable, about: about)
        }
        if name.outcome == "unknown", !name.isLate {
            return Finding(
                isCause: true, fact: "It is not known whether APNs has taken the newest state of \(name.link).",
                advice: "Publish the state again under a new ID if the phone lacks it.", about: about)
        }
        guard name.isLate else { return nil }
        return Finding(
            isCause: true,
            fact: "The newest state of \(name.link) has not left for \(Figure.duration(name.unsent ?? 0)).",
            advice: name.waitAdvice, about: about)
    }

    private static let begin = "An event with begin=true starts the name's next instance."

    /// A label for a finding: user and device, app and last event.
    private static func about(_ part: JSONValue, _ row: JSONValue, _ what: String) -> HTML {
        let who = [part.text("user"), part.text("device")].filter { !$0.isEmpty }.joined(separator: ", ")
        let id: String = row["name"]?.text("event_id") ?? ""
        let event: String = id.isEmpty ? "" : ", last event \(id)"
        return "<bdi>\(who.isEmpty ? "A phone" : who)</bdi><small>\(what), \(row.text("app"))\(event)</small>"
    }
}
