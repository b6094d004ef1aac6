internal import CarillonAPI
internal import Codes
internal import Wire

/// What `why` learns from the event log: the refused events of the activities that its search has led to. Any node may
/// have refused them, so this takes a second round of queries.
struct RefusedEvents {
    /// Keeps the query within the protocol's limit on a header.
    private static let nameBytesMax: Int = 1_600
    private static let groupsMax: Int = 4
    private static let retryMilliseconds: Int64 = 60_000
    /// How far the owner's clock may be ahead of the one that timed a refusal. Even on one node they differ, because
    /// the core does not follow the wall clock's small changes.
    private static let skewMilliseconds: Int64 = 50

    private let text: String
    private let keys: [KeyListRow]
    private let refusals: [LoggedEvent]

    /// `keys` are those that the search for `text` has found.
    init(_ data: PageData, text: String, keys: [KeyListRow]) {
        let searches: [SearchReport] = data.searches(for: text).map(\.report)
        self.text = text
        self.keys = keys + searches.flatMap(\.unregistered).map { KeyListRow($0.key, node: "") }
        let all: [LoggedEvent] = data.logQuery(.latest).map { data.log($0).entries } ?? []
        refusals = Dictionary(grouping: all) { [$0.cause.app, $0.activity, $0.channel] }.values
            .compactMap { $0.merged(by: \.cause).max { $0.time < $1.time } }
            .sorted { ($0.time, $0.name) > ($1.time, $1.name) }
    }

    /// The queries for the nodes that have responded to the search for `text`.
    static func questions(after responses: [Question: PageData.Response], text: String) -> [Question] {
        let data = PageData(own: "", nodes: [], responses: responses, earlier: [:], now: 0)
        let query: LogQuery = RefusedEvents(data, text: text, keys: Diagnosis(data, text: text).keys).query
        return data.responses { $0.subject == .phone(text) }.map { Question(log: query, of: $0.node) }
    }

    /// Asks for the search text, which may name something that was never created, and the most recently used keys.
    private var query: LogQuery {
        var query = LogQuery(.latest)
        if text.utf8.count <= Key.nameBytesMax {
            query.user = text
            query.names = [text]
        }
        var room: Int = Self.nameBytesMax
        for key in keys.sorted(by: { Self.acceptance(of: $0) > Self.acceptance(of: $1) })
        where !query.names.contains(key.name) {
            room -= key.name.utf8.count
            if room >= 0, query.names.count < LogQuery.namesMax { query.names.append(key.name) }
        }
        return query
    }

    /// Puts a refusal before `groups` while no later event was accepted, and otherwise after them, for an hour.
    func added(to groups: [Diagnosis.Group], now: Int64) -> [Diagnosis.Group] {
        var causes: [Diagnosis.Group] = []
        var past: [Diagnosis.Group] = []
        var all: [Diagnosis.Group] = groups
        for refusal in refusals where causes.count + past.count < Self.groupsMax {
            let key: KeyListRow? = keys.first { $0.app == refusal.cause.app && $0.name == refusal.name }
            let isRecent: Bool = now - refusal.time < LogCount.hourMilliseconds
            let isNamed: Bool = refusal.name == text || refusal.user == text
            let isLatest: Bool = key.map { !Self.isOvertaken(refusal, by: $0) } ?? (isRecent || groups.isEmpty)
            let isCause: Bool = isLatest && !Self.mayBeSettled(refusal, now: now)
            guard key != nil || isNamed, isCause || isRecent else { continue }
            var finding: DiagnosisFinding = Self.finding(refusal, isCause: isCause, now: now)
            let own: Int? = key.flatMap { key in all.firstIndex { $0.title.text.hasPrefix(key.link.text) } }
            if let own {
                finding.about = all[own].title
                all[own].findings.insert(finding, at: isCause ? 0 : all[own].findings.count)
            } else if isCause {
                causes.append(Diagnosis.Group(title: finding.about, findings: [finding]))
            } else {
                past.append(Diagnosis.Group(title: finding.about, findings: [finding], isAside: true))
            }
        }
        return causes + all + past
    }

    /// Whether the request may have succeeded without a newer event: despite its timeout, or as a repeated `put`.
    private static func mayBeSettled(_ refusal: LoggedEvent, now: Int64) -> Bool {
        guard let code = Code.named(refusal.cause.reason), code.retryable else { return false }
        return code == .noAnswer || now - refusal.time > retryMilliseconds
    }

    /// Whether a later event or call was accepted. Within one millisecond it counts as later, unless the node that
    /// refused the event knows the order. If it knows of an earlier call, a time just after the refusal is that call's.
    private static func isOvertaken(_ refusal: LoggedEvent, by key: KeyListRow) -> Bool {
        switch refusal.order {
        case .beforeAccepted: true
        case .afterAccepted: acceptance(of: key) - skewMilliseconds > refusal.time
        case nil: acceptance(of: key) >= refusal.time
        }
    }

    private static func acceptance(of key: KeyListRow) -> Int64 { max(key.acceptedAt ?? 0, key.lastCallAt ?? 0) }

    private static func finding(_ refusal: LoggedEvent, isCause: Bool, now: Int64) -> DiagnosisFinding {
        let cause: LogCause = refusal.cause
        let sender: String = cause.producer.isEmpty ? "" : " from \(cause.producer)"
        let age: String = (refusal.count > 1 ? ", the latest " : " ") + Format.duration(now - refusal.time)
        let opening: String = isCause ? "" : "Earlier, "
        let fact: HTML = """
            \(opening)Carillon refused \(Format.count(max(1, refusal.count), "event")) for \
            <bdi>\(refusal.name)</bdi>\(sender)\(age) ago: \(cause.fullReason).
            """
        let app: String = cause.app.isEmpty ? "" : " --app \(ShellWord.quoted(cause.app))"
        let command: String = "Run `carillon log --failed --reason \(ShellWord.quoted(cause.reason))\(app)` for more."
        let advice: String = (cause.explanation.map { "\($0.meaning) \($0.action) " } ?? "") + command
        return DiagnosisFinding(
            isCause: isCause, fact: fact, advice: isCause ? advice : "",
            about: "<bdi>\(refusal.name)</bdi><small>refused events, app \(cause.app)</small>")
    }
}
