internal import Codes
internal import LiveActivity
internal import Wire

/// Explains why a phone is not updating: takes a token, a user, a device or an activity, and answers in words.
struct WhyPage {
    private let text: String
    let findings: [Finding]
    /// The channels and activities that the search led to.
    private let keys: [KeyRow]
    let isWhole: Bool
    /// Names the nodes that did not answer; empty if all did.
    private let silence: String
    /// How many shards none of the answering nodes serves, so that nobody has searched them.
    private let unserved: Int64

    /// `timeline` fetches the recent events of an activity that has no update token.
    init(_ known: Knowledge, text: String, timeline: (KeyRow) -> [JSONValue] = { _ in [] }) {
        self.text = text
        let responses = known.responses { $0.subject == .phone(text) }
        let rows = responses.flatMap { $0.document["found"]?.array ?? [] }
        silence = known.absence(of: known.silent { $0.subject == .phone(text) })
        // A node of an older version does not say what it serves.
        let shards = responses.compactMap { $0.document["shards"] }
        let total = shards.count == responses.count ? shards.map { $0.metric("total") }.max() ?? 0 : 0
        unserved = shards.reduce(max(0, total)) { max(0, $0 - max(0, $1.metric("active"))) }
        let keyRows: [KeyRow] = responses.flatMap { node, document in
            (document["names"]?.array ?? []).map { KeyRow($0, node: node) }
        }
        // Keys and update tokens are found by index, however large the tables are.
        let isUpdateToken: Bool =
            rows.count == 1 && rows[0]["name"] != nil
            && rows[0]["token"]?.text("token") == (PushToken(text)?.description ?? "-")
        let isScanned: Bool = responses.allSatisfy { $0.document["is_whole"]?.bool == true }
        isWhole = isScanned || isUpdateToken || !keyRows.isEmpty
        keys = keyRows + rows.compactMap { $0["name"] }.map { KeyRow($0, node: "") }
        let now: Int64 = responses.map { $0.document.metric("time_ms") }.max() ?? 0
        // The most recent activity comes first, and tokens without an activity last.
        let sorted = rows.sorted { $0.metric("name", "accepted_at_ms") > $1.metric("name", "accepted_at_ms") }
        let found: [Finding] =
            keyRows.map { Self.finding(of: $0, events: $0.isTokenless ? timeline($0) : [], now: now) }
            + sorted.compactMap { Self.finding($0, among: isScanned ? rows : nil, now: now) }
        findings = found.filter(\.isCause) + found.filter { !$0.isCause }
    }

    /// The search text, unless it is a push token: people share pages and screenshots.
    private var shown: String { (PushToken(text)?.digits.count ?? 0) >= 32 ? "" : text }

    var command: String { "carillon why " + (shown.isEmpty ? "TOKEN" : ShellWord.argument(shown)) }

    var body: HTML {
        """
        <section class="head"><h1>Why is a phone not updating?</h1>
        <form action="/console/why" role="search">
        <label for="phone">Push token, user, device, activity or channel</label>
        <div class="row">
        <input id="phone" name="phone" type="search" value="\(shown)" maxlength="512" autocomplete="off"
        spellcheck="false">
        <button>Check</button></div></form></section>
        \(text.isEmpty ? Self.opening : answer)
        """
    }

    private static let opening: HTML = """
        <p class="none">Shows what Carillon sent, how APNs responded, and what to do next.</p>
        """

    // MARK: The answer

    var verdict: (mood: String, fact: HTML, advice: String) {
        if let first = findings.first, first.isCause { return ("bad", first.fact, first.advice) }
        if !silence.isEmpty || unserved > 0 || !isWhole { return ("late", "The search is incomplete.", unsearched) }
        guard let first = findings.first else { return ("bad", "No match was found.", Self.unknown) }
        guard !keys.isEmpty else { return ("late", "The device is registered, but has no activity.", Self.idle) }
        return ("good", first.fact, deviceCauses)
    }

    /// Why finding no problem proves nothing, and what to do.
    private var unsearched: String {
        if unserved > 0 {
            return "\(silence)\(Format.count(unserved, "shard")) could not be searched. Run `carillon shards`."
        }
        return silence
            + (silence.isEmpty ? "No problem was found in the part that was searched." : "Try again shortly.")
    }

    /// What can go wrong after APNs has accepted a push.
    private var deviceCauses: String {
        var text = """
            APNs does not confirm delivery to the phone. The phone may be offline or have Live Activities turned off. \
            iOS also throttles frequent updates and ends an activity after 8 hours.
            """
        if keys.contains(where: { $0.details.metric("priority") == 5 }) {
            text += " The latest update has priority 5, which iOS may delay; use priority 10 for urgent updates."
            text += " Updates beyond `priority_10_per_hour` are demoted to 5."
        }
        if keys.contains(where: \.typeName.isEmpty) {
            text += " Decoding was not checked: that needs exactly one matching type in the app's `schema_file`."
        }
        return text
    }

    private static let unknown: String = """
        The app may not have registered its tokens from `pushTokenUpdates` and `pushToStartTokenUpdates`, or APNs \
        reported them as invalid and they were removed. If you published a start for this user, search for the \
        activity's name. If an activity is missing, check the response that its producer received. For a topic, \
        run `carillon topic show`.
        """
    private static let idle: String = """
        No start or update token is linked to it. Check that the start names its user or a topic that it \
        follows, and that its start token arrived within `delivery.late_start_ms`. Search for the activity's name, \
        and register update tokens with `user` and `device`.
        """

    private var answer: HTML {
        let (mood, fact, lead) = verdict
        let head: HTML = """
            <section class="answer \(mood)"><h2 class="verdict">\(fact)</h2><p class="lead">\(.prose(lead))</p>
            </section>
            """
        guard !findings.isEmpty else { return isWhole ? head : "\(head)<p class=\"after\">\(Self.partly)</p>" }
        let rows = findings.enumerated().map { index, finding -> HTML in
            // The advice for the first cause is already in the headline.
            let advice = index == 0 && finding.isCause ? "" : finding.advice
            return """
                <tr><th scope="row">\(finding.about)</th>
                <td>\(finding.isCause ? "<mark>\(finding.fact)</mark>" : finding.fact)\
                \(advice.isEmpty ? "" : "<small>\(.prose(advice))</small>" as HTML)</td></tr>
                """
        }
        return """
            \(head)
            <section><h2>Findings</h2>\(.table([.text("Subject"), .text("Status")], rows))
            <p class="after">\(isWhole ? "" : Self.partly)</p></section>
            """
    }

    static let partly: HTML = "There are too many tokens for a complete search. Search by update token or activity."

    // MARK: Findings

    /// `all` has every row of a complete search, and is nil after an incomplete one.
    private static func finding(_ row: JSONValue, among all: [JSONValue]?, now: Int64) -> Finding? {
        let key = row["name"].map { KeyRow($0, node: "") }
        if let token = row["token"] {
            var found = Finding(token: token, key: key, app: row.text("app"), now: now)
            found.about = about(
                token, row, "token \(token.text("token"))" + (key.map { " of \($0.kind) \($0.name)" } ?? ""))
            return found
        }
        guard let start = row["start"], let key else { return nil }
        let hasToken: Bool? = all?.contains { other in
            other["name"] == row["name"] && ["", start.text("device")].contains(other["token"]?.text("device"))
        }
        // A node of release 0.2, which sends no start counts, does not follow a start to its token.
        var found = Finding(start: start, key: key, lacksToken: hasToken == false && key.details["start_counts"] != nil)
        found.about = about(start, row, "start of activity \(key.name)")
        return found
    }

    private static func finding(of key: KeyRow, events: [JSONValue], now: Int64) -> Finding {
        let event: String = key.eventID.isEmpty ? "" : ", last event ID \(key.eventID)"
        var found = Finding(key: key, events: events, now: now)
        found.about = "\(key.link)<small>\(key.kind), app \(key.app)\(event)</small>"
        return found
    }

    /// A label for a finding: user and device, app and last event.
    private static func about(_ part: JSONValue, _ row: JSONValue, _ what: String) -> HTML {
        let who = ["user", "device"].filter { !part.text($0).isEmpty }.map { "\($0) \(part.text($0))" }.joined(
            separator: ", ")
        let id: String = row["name"]?.text("event_id") ?? ""
        let event: String = id.isEmpty ? "" : ", last event ID \(id)"
        return
            "<bdi>\(who.isEmpty ? "Unnamed device" : who)</bdi><small>\(what), app \(row.text("app"))\(event)</small>"
    }
}
