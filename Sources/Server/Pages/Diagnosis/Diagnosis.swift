internal import CarillonAPI
internal import CarillonOverview
internal import Codes
import LiveActivity
internal import Wire

/// What all nodes know about a token, user, device or key, and the one finding that answers the question best.
///
/// The verdict is good only if the search was complete. If a node did not respond, a shard was not searched or
/// `isWhole` is false, finding no cause gives the verdict that the search is incomplete.
struct Diagnosis {
    /// The findings about one device or key, the most important first.
    struct Group {
        let title: HTML
        var findings: [DiagnosisFinding]
        /// The findings about healthy tokens, which `carillon why` prints only with `-o wide`.
        var details: [DiagnosisFinding] = []
        var report: DeviceReport?
        /// Whether it only recalls past refusals, and so cannot be the verdict.
        var isAside: Bool = false
        var contents: [CardContent] = []

        var hasActivity: Bool { report?.rows.contains { $0.key != nil } ?? true }
    }

    static let partly: String = "There is too much for a complete search. Search by user, update token or activity."

    let text: String
    let groups: [Group]
    let isWhole: Bool
    /// The channels and activities that the search led to.
    let keys: [KeyListRow]
    let disputed: [DisputedName]
    /// The calls that were not carried out, which come before any other finding unless they are routine.
    private let lead: DiagnosisFinding?
    /// Sentences that name the nodes that did not respond; empty if all did.
    private let silence: String
    /// What `carillon status` advises for those nodes; empty if it has no advice.
    private let remedies: [String]
    /// How many shards were not searched, because none of the responding nodes serves them.
    private let unserved: Int64
    /// If the search found no device: a sentence about a JWT with a wrong signature in the last hour. Otherwise empty.
    private let stranger: String

    /// Analyzes the nodes' responses to the search for `text`. `events` is called to fetch the recent events of an
    /// activity that has no update token. `statuses` are the nodes' status responses, if `data` lacks them.
    init(
        _ data: PageData, text: String, statuses: [NodeResponse]? = nil,
        events: (KeyListRow) -> [RecentEventReport] = { _ in [] }
    ) {
        self.text = text
        let responses = data.searches(for: text)
        let documents: [SearchReport] = responses.map(\.report)
        let rows: [SearchReport.Match] = documents.flatMap(\.matches)
        let silent: [String] = data.silent { $0.subject == .phone(text) }
        silence = data.absence(of: silent)
        remedies = Self.remedies(for: silent.filter { !data.isBusy($0) }, statuses ?? data.nodes)
        // A node of an older release does not report how many shards it serves, and then none counts as unsearched.
        let shards: [MetricValues<ShardMetric>] = documents.compactMap(\.shards)
        let total: Int64 = shards.count == responses.count ? shards.map { $0[.total] ?? 0 }.max() ?? 0 : 0
        unserved = shards.reduce(max(0, total)) { max(0, $0 - max(0, $1[.active] ?? 0)) }
        let keyRows: [KeyListRow] = responses.flatMap { node, document in
            document.keys.map { KeyListRow($0, node: node) }
        }
        // Keys and update tokens are found by index, so a search that matched one is complete even if a scan was cut
        // short.
        let isUpdateToken: Bool =
            rows.count == 1 && rows[0].key != nil
            && rows[0].token?.abbreviation == (PushToken(text)?.description ?? "-")
        let isScanned: Bool = documents.allSatisfy { $0.isWhole }
        isWhole = isScanned || isUpdateToken || !keyRows.isEmpty
        keys = keyRows + rows.compactMap(\.key).map { KeyListRow($0, node: "") }
        let now: Int64 = documents.map { $0.time }.max() ?? 0
        let topics: [TopicReport] = documents.flatMap(\.similarTopics)
            .filter { $0.isMisspelled }
        let missesNothing: Bool = isScanned && silence.isEmpty && unserved == 0
        let refusals: [RefusalReport] = documents.flatMap(\.refusals).sorted { $0.time > $1.time }
        let own: [RefusalReport] = refusals.filter { refusal in
            !refusal.isAnonymous && !keyRows.contains { $0.name == refusal.activity }
        }
        let devices: [Group] = DeviceReport.all(in: documents, refusals: own).map { report in
            let findings: [DiagnosisFinding] = report.findings(isWhole: missesNothing, topicsInUse: topics, now: now)
            return Group(
                title: report.title, findings: findings.map { $0.naming(app: report.device.app) },
                details: report.tokens(now: now), report: report, contents: report.contents(now: now))
        }
        let unknown: RefusalReport? = refusals.first { $0.isAnonymous && now - $0.time < 3_600_000 }
        let hint: String? = unknown.map { " " + $0.finding(of: "an unknown phone", now: now).fact.plain }
        stranger = devices.isEmpty && keyRows.isEmpty ? hint ?? "" : ""
        // A channel that its namesake activity sends to has no events of its own.
        let isPublished: Bool = keyRows.contains { !$0.event.isEmpty }
        let shown: [KeyListRow] = keyRows.filter { !isPublished || $0.kind != "channel" || !$0.event.isEmpty }
        let found: [Group] =
            shown.map { Self.group(of: $0, events: $0.isTokenless ? events($0) : [], refusals, now: now) } + devices
            + Self.unregistered(in: documents, besides: devices, now: now)
        disputed = DisputedName.all(in: keys + documents.flatMap(\.unregistered).map { KeyListRow($0.key, node: "") })
        lead = disputed.first { !$0.dispute.isRoutine }?.finding(now: now)
        groups = Self.adding(
            disputed, to: RefusedEvents(data, text: text, keys: keys).added(to: found, now: now), now: now)
    }

    private static func remedies(for silent: [String], _ statuses: [NodeResponse]) -> [String] {
        let down: [String] = statuses.filter { $0.document == nil && silent.contains($0.name) }.map(\.name)
        guard !down.isEmpty else { return [] }
        let conditions: [HealthCondition] = ClusterHealth(statuses).conditions
        return down.sorted().compactMap { name in
            conditions.first { $0.about == name }.map { down.count == 1 ? $0.advice : "\(name): \($0.advice)" }
        }
    }

    private static func adding(_ disputed: [DisputedName], to groups: [Group], now: Int64) -> [Group] {
        var all: [Group] = groups
        for name in disputed {
            let finding: DiagnosisFinding = name.finding(now: now)
            if let own = all.firstIndex(where: { $0.title.text.hasPrefix(name.key.link.text) }) {
                all[own].findings.append(finding)
            } else {
                all.append(Group(title: finding.about, findings: [finding], isAside: true))
            }
        }
        return all
    }

    /// One group of findings for each user or device that a start names, but that is not registered or in `devices`.
    private static func unregistered(in documents: [SearchReport], besides devices: [Group], now: Int64) -> [Group] {
        func recipient(_ start: SearchReport.UnregisteredStart) -> DiagnosedDevice {
            DiagnosedDevice(start.recipient, app: start.key.app)
        }
        func rank(_ start: SearchReport.UnregisteredStart) -> (Int, Int64) {
            (start.cancelledAt == nil ? 1 : 0, start.key.acceptedAt ?? 0)
        }
        let knownNames = Set<[String]>(
            devices.compactMap(\.report?.device).flatMap { [$0.id, [$0.app, $0.user, ""]] })
        // Remove duplicates, preferring a start that is not cancelled. Each partition of a split activity has the
        // start, and a replaced start counts as cancelled.
        var seen: Set<[String]> = []
        let starts: [SearchReport.UnregisteredStart] = documents.flatMap(\.unregistered).sorted { rank($0) > rank($1) }
            .filter { seen.insert(recipient($0).id + [$0.key.name]).inserted }
        return starts.map(recipient).filter { !knownNames.contains($0.id) && seen.insert($0.id).inserted }.map {
            device in
            var findings: [DiagnosisFinding] = starts.filter { recipient($0).id == device.id }.map {
                DiagnosisFinding.unregistered($0, now: now)
            }
            for index in findings.indices { findings[index].about = device.title }
            return Group(title: device.title, findings: findings)
        }
    }

    private static func group(of key: KeyListRow, events: [RecentEventReport], _ refusals: [RefusalReport], now: Int64)
        -> Group
    {
        var facts: HTML = "\(key.kind), app \(key.app)"
        if key.phoneCount ?? 0 > 0 { facts += ", \(key.audience)" }
        if !key.eventID.isEmpty { facts += ", last event ID \(key.eventID)" }
        if !key.topics.isEmpty { facts += "; for followers of \(Format.list(key.topics))" }
        let title: HTML = "\(key.link)<small>\(facts)</small>"
        var findings: [DiagnosisFinding] = DiagnosisFinding.all(of: key, events: events, now: now).map {
            $0.naming(app: key.app)
        }
        let waiting: Int64 = ["pending", "overdue"].reduce(0) { $0 + key.startCount(in: $1) }
        let last: RefusalReport? = refusals.first {
            ($0.device.app, $0.activity) == (key.app, key.name) && !$0.isTemporary
        }
        if let refused = last, key.event != "end", key.isTokenless && !key.isDeclined || waiting > 0 {
            let found: DiagnosisFinding = refused.finding(
                of: refused.device.link, isCause: !key.isFew(waiting), now: now)
            findings.insert(found, at: found.isCause ? 0 : findings.count)
        }
        for index in findings.indices { findings[index].about = title }
        let content: CardContent? = DiagnosisFinding.channelHint(key).isEmpty ? CardContent(of: key, now: now) : nil
        return Group(title: title, findings: findings, contents: content.map { [$0] } ?? [])
    }

    var findings: [DiagnosisFinding] { groups.flatMap(\.findings) + groups.flatMap(\.details) }

    /// The search text for display; empty if it is a push token, because people share pages and screenshots.
    var shown: String { (PushToken(text)?.digits.count ?? 0) >= 32 || isFCMToken ? "" : text }

    /// Whether the search text is an FCM token. Many ordinary names are also valid tokens, so the text must have
    /// matched a token, or look like one and match nothing.
    private var isFCMToken: Bool {
        guard let token = FCMToken(text) else { return false }
        let rows: [SearchReport.Match] = groups.flatMap { $0.report?.rows ?? [] }
        if rows.contains(where: { $0.token?.abbreviation == token.description }) { return true }
        guard groups.isEmpty else { return false }
        // FCM also accepts a Firebase installation ID, which is 22 characters of base64url whose first four bits are
        // 0111.
        let isInstallation: Bool =
            text.count == 22 && "cdef".contains(text.prefix(1)) && text.contains(where: \.isUppercase)
        return isInstallation || text.count >= 64 && PushToken(text) == nil
    }

    var command: String { "carillon why " + (shown.isEmpty ? "TOKEN" : ShellWord.argument(shown)) }

    /// Whether Carillon knows of no problem with what it has accepted.
    var isWell: Bool { deliveryVerdict.mood == "good" }

    var verdict: (mood: String, fact: HTML, advice: String) {
        guard let lead else { return deliveryVerdict }
        return (isWell ? "late" : deliveryVerdict.mood, lead.fact, lead.advice)
    }

    private var deliveryVerdict: (mood: String, fact: HTML, advice: String) {
        let current: [Group] = groups.filter { !$0.findings.isEmpty && !$0.isAside && $0.report?.isFormer != true }
        let cause: Group? = current.first { $0.findings[0].isCause }
        if cause == nil, !silence.isEmpty || unserved > 0 || !isWhole {
            return ("late", "The search is incomplete.", unsearched)
        }
        guard let group = cause ?? current.first(where: \.hasActivity) ?? current.first else {
            let advice: String = (isFCMToken ? AndroidWords.unknownToken : Self.unknown) + stranger
            // A token is never shown whole.
            let isToken: Bool = isFCMToken || text.utf8.count >= 32 && PushToken(text) != nil
            return ("bad", "No match was found for \(isToken ? "this token" : text).", advice)
        }
        let name: String = groups.count(where: { !$0.isAside }) > 1 ? group.report?.device.name ?? "" : ""
        let first: DiagnosisFinding = group.findings[0]
        let fact: HTML = name.isEmpty ? first.fact : "Device <bdi>\(name)</bdi>: \(first.fact)"
        return (first.isCause ? "bad" : group.hasActivity ? "good" : "late", fact, first.advice + stranger)
    }

    /// The advice for an incomplete search: which nodes or shards were not searched, and what to do.
    private var unsearched: String {
        var steps: [String] = remedies
        if unserved > 0 {
            steps.append("\(Format.count(unserved, "shard")) could not be searched. Run `carillon shards`.")
        }
        guard steps.isEmpty else { return silence + steps.joined(separator: " ") }
        return silence
            + (silence.isEmpty ? "No problem was found in the part that was searched." : "Try again shortly.")
    }

    /// What a real iPhone may do differently with the pushes of these keys. None of it changes the verdict.
    var notes: [PhoneDoubt] {
        let devices: [Platform] = groups.compactMap { $0.report?.device.platform }
        guard devices.isEmpty || devices.contains(where: { $0 != .android }) else { return [] }
        return PhoneDoubt.allCases.filter { doubt in keys.contains { $0.details.notes.contains(doubt.rawValue) } }
    }

    /// What can go wrong after APNs or FCM has accepted a push.
    var caveats: [String] {
        let devices: [Platform] = groups.compactMap { $0.report?.device.platform }
        let platforms: [Platform] = devices.isEmpty ? isFCMToken ? [.android] : keys.map(\.platform) : devices
        let android: [String] = platforms.allSatisfy { $0 == .ios } ? [] : AndroidWords.caveats
        return !android.isEmpty && platforms.allSatisfy { $0 == .android } ? android : iOSCaveats + android
    }

    private var iOSCaveats: [String] {
        var all: [String] = [
            "APNs does not confirm delivery. The phone may be offline, or may not have reported a change yet.",
            "iOS throttles frequent updates and starts, and ends a card after 8 hours.",
            "An iOS upgrade can invalidate push-to-start tokens without an error from APNs.",
        ]
        if keys.contains(where: { $0.details.priority == 5 }) {
            all.append("The latest update has priority 5, which iOS may delay; use priority 10 for urgent updates.")
        }
        if keys.contains(where: \.details.typeName.isEmpty) {
            all.append("Decoding was not checked: that needs exactly one matching type in the app's `schema_file`.")
        }
        return all
    }

    private static let unknown: String = """
        Check that the app registers its tokens from `pushTokenUpdates` and `pushToStartTokenUpdates`. If you \
        published a start for this user, search for the activity's name.
        """
}
