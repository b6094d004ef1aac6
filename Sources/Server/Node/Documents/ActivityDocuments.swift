internal import CarillonAPI
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
import CarillonDelivery
internal import CarillonGateway
import CarillonOwner
import CarillonPrimitives
internal import CarillonTelemetry
internal import CarillonTransfer
internal import Codes
internal import LiveActivity
internal import Wire

/// Renders the documents about keys and phones. Payloads are shown only to callers with that right, and tokens never in
/// full.
struct ActivityDocuments {
    /// The maximum number of keys in a list.
    private static let keysShown = 50
    /// The maximum number of subscribers on a page.
    private static let subscribersShown = 20

    private let core: NodeCore
    private let gateway: Gateway
    private let history: EventHistory
    private let settings: Settings
    private let nodeName: String

    init(core: NodeCore, gateway: Gateway, history: EventHistory, settings: Settings, nodeName: String) {
        self.core = core
        self.gateway = gateway
        self.history = history
        self.settings = settings
        self.nodeName = nodeName
    }

    /// The JSON behind the console's overview: the most delayed, failed and busiest keys, traffic and stage times.
    func waitingDocument(now: Moment) -> [UInt8] {
        let missed = inspector.recentMisses(atMost: 8, now: now)
        var report: WaitingReport = WaitingReport()
        report.node = nodeName
        report.delayed = inspector.worstKeys(atMost: 20, now: now).map(listed)
        (report.missed, report.missedCount) = (missed.rows.map(listed), Int64(missed.count))
        report.missedEarlierCount = Int64(core.owner.status.missedCount - missed.count)
        report.tokenlessCount = Int64(core.owner.status.tokenlessCount)
        report.tokenless = inspector.tokenlessKeys(atMost: 8, now: now).map(listed)
        report.busiest = busiestKeys(now: now)
        report.traffic = Array(history.traffic.intervals)
        for (stage, times) in history.trace.stageTimes(ofLast: 6_000) {
            let buckets: [[Int64]] = times.counts.map { [($0.upTo + 999) / 1_000, Int64(clamping: $0.times)] }
            report.stages.entries.append((stage.rawValue, buckets))
        }
        return report.bytes
    }

    private func busiestKeys(now: Moment) -> [WaitingReport.BusyKey] {
        let busiest = history.acceptedEvents.busiest(now: now.wallMilliseconds)
        var rows: [WaitingReport.BusyKey] = []
        for (keyHandle, events) in busiest.counts where rows.count < 8 {
            guard let key = inspector.key(ofKeyHandle: keyHandle), let view = inspector.view(of: key, now: now) else {
                continue
            }
            var row: WaitingReport.BusyKey = WaitingReport.BusyKey()
            row.key = listed(view.row)
            (row.eventCount, row.windowMilliseconds) = (Int64(events), busiest.windowMilliseconds)
            rows.append(row)
        }
        return rows
    }

    /// One page of the keys, topics or scheduled starts, as `list` selects, that match `text`.
    func listDocument(_ list: DocumentQuery.List?, holding text: String, after: Int64, now: Moment) -> [UInt8] {
        let (text, first): ([UInt8], Int) = (Array(text.utf8), Int(clamping: after))
        if list == .topics { return devices.topicList(holding: text, after: first).bytes }
        if list == .starts { return devices.schedule(inspector.schedule(holding: text, atMost: Self.keysShown)).bytes }
        let found = inspector.keyRows(holding: text, in: list, from: first, atMost: Self.keysShown, now: now)
        var report: KeyListReport<KeyReport> = KeyListReport()
        (report.node, report.list, report.keys) = (nodeName, list?.rawValue, found.rows.map(listed))
        (report.next, report.total) = (found.next.map { Int64($0) }, Int64(core.owner.status.keyCount))
        return report.bytes
    }

    /// The document about one key, with its states, recent events and a page of its subscribers.
    func keyDocument(
        of name: Key, at time: Int64?, holding text: String, after: Int64, showsPayloads: Bool, now: Moment
    ) -> [UInt8] {
        var report: KeyPageReport = KeyPageReport()
        (report.node, report.showsPayloads) = (nodeName, showsPayloads)
        guard let view = inspector.view(of: name, now: now) else { return report.bytes }
        let starts: [String: Int] = inspector.startCounts(of: name)
        (report.key, report.startCounts) = (judged(view.row, starts: starts, now: now), ReportMap(sorting: starts))
        report.stateFields = stateFields(of: name)
        report.newest = view.record.map { RecordReport($0, showsPayload: showsPayloads) }
        let states: [SentStates.State] = history.sentStates.states(of: view.keyHandle)
        report.stateTimes = states.map(\.atMilliseconds)
        if showsPayloads {
            report.accepted = history.sentStates.last(of: view.keyHandle).map { KeyPageReport.SentState($0) }
        }
        if showsPayloads, let time {
            report.earlier = states.last { $0.atMilliseconds <= time }.map { KeyPageReport.SentState($0) }
        }
        report.events = events(of: view, showsPayloads: showsPayloads)
        report.tokenCount = Int64(view.activity.tokenCount)
        report.hasQuarantined = view.activity.tokens.contains { $0.fault != nil }
        report.starts = view.activity.starts.map { StartReport($0) }
        report.funnel = view.activity.funnel.map { FunnelView($0) }
        let page = inspector.subscriberPage(
            of: name, holding: Array(text.utf8), from: Int(clamping: after), atMost: Self.subscribersShown)
        (report.subscribers, report.next) = (page.rows.map { TokenReport($0, settings) }, page.next)
        report.channelID = view.channelID.map { String(decoding: $0, as: UTF8.self) }
        report.budget = view.allowance.map { allowance in
            var budget: KeyPageReport.Budget = KeyPageReport.Budget()
            (budget.left, budget.capacity) = (allowance.left, Int64(clamping: allowance.budget.capacity))
            budget.refillPer1000Seconds = Int64(clamping: allowance.budget.refillMillitokensPerSecond)
            return budget
        }
        return report.bytes
    }

    /// The JSON with all that this node knows about the token, user, device or key that `text` names. Keys of
    /// `payloadApps` come with their current content.
    func phoneDocument(of text: String, _ refusals: PhoneRefusals, payloadApps: Set<String>, now: Moment) -> [UInt8] {
        let found = core.owner.lookup.phones(text, now: now)
        // `startCounts` scans all starts of a key, and many rows may share one.
        var cache: [KeyRow: KeyReport] = [:]
        func described(_ row: KeyRow) -> KeyReport {
            if let known = cache[row] { return known }
            var key: KeyReport = judged(row, starts: inspector.startCounts(of: row.key), now: now)
            if payloadApps.contains(row.key.app), let state = inspector.contentState(of: row.key, now: now) {
                key.details.contentState = String(decoding: state, as: UTF8.self)
            }
            cache[row] = key
            return key
        }
        var report: SearchReport = SearchReport()
        (report.node, report.time, report.isWhole) = (nodeName, now.wallMilliseconds, found.isWhole)
        report.shards = Metrics.shards.values(ClusterView(core, settings, nodeName, now: now))
        report.keys = inspector.keyRows(called: text, now: now).map(described)
        report.devices = found.devices.map(devices.profile)
        report.similarTopics = devices.similarTopics(to: found.devices)
        report.refusals = devices.refusals(refusals, about: text, found.devices, now: now.wallMilliseconds)
        report.matches = found.rows.map { row in
            var match: SearchReport.Match = SearchReport.Match()
            (match.app, match.key) = (settings.apps[Int(row.app)].name, row.name.map(described))
            (match.card, match.isLeftToApp) = (row.card.map { CardReport($0) }, row.isLeftToApp)
            match.token = row.token.map { TokenReport($0, settings) }
            match.start = row.start.map { StartReport($0) }
            return match
        }
        report.unregistered = found.unregistered.map { row in
            var start: SearchReport.UnregisteredStart = SearchReport.UnregisteredStart()
            (start.recipient, start.cancelledAt) = (RecipientReport(row.recipient), row.cancelledAt)
            start.key = listed(row.name)
            return start
        }
        return report.bytes
    }

    // MARK: Parts

    private var inspector: KeyInspector { core.owner.inspector }

    private var devices: DeviceDocuments {
        DeviceDocuments(topics: inspector.topics, settings: settings, nodeName: nodeName)
    }

    private func listed(_ row: KeyRow) -> KeyReport { KeyReport(row, settings) }

    /// A key with its diagnosis: the problems of its audience, and whether the app's type decodes its newest state.
    private func judged(_ row: KeyRow, starts: [String: Int], now: Moment) -> KeyReport {
        var key: KeyReport = listed(row)
        key.details = audienceDetails(of: row, starts: starts, now: now)
        guard let record = inspector.newestRecord(of: row.key) else { return key }
        key.details.eventID = String(decoding: record.eventID, as: UTF8.self)
        key.details.priority = Int64(record.priority)
        guard let linter = gateway.currentLinter(of: row.key), let schema = linter.onlyType else { return key }
        key.details.typeName = schema.name
        let kind: RequestKind = row.key.kind == .channel ? .broadcast : record.event == .start ? .start : .device
        let found = linter.decodingError(
            in: Array(record.payload), as: kind, nowMilliseconds: record.acceptedAtMilliseconds)
        guard let found else { return key }
        // The detail and the rest of the path may quote the payload, which not every reader may see.
        let path: String = found.path.split(separator: ".").prefix(3).joined(separator: ".")
        key.details.undecodable = "\(path): \(found.code.meaning)"
        return key
    }

    /// Explains why some of an activity's devices lack its state although no event has failed, such as refused starts,
    /// quarantined tokens or a lost channel.
    private func audienceDetails(of row: KeyRow, starts: [String: Int], now: Moment) -> KeyDetails {
        var details: KeyDetails = KeyDetails(inspector.diagnosis(of: row.key, now: now), settings)
        details.startCounts = ReportMap(sorting: starts)
        details.identifiesCards = !settings.apps.contains { $0.name == row.key.app && !$0.tracksCards }
        details.isInputChannelUnknown = inspector.startsOnUnknownChannel(row.key)
        if starts["channel", default: 0] > 0, let funnel = inspector.view(of: row.key, now: now)?.activity.funnel {
            // A split activity has no `channelID` even if it uses automatic channels, because its partitions hold them.
            let isSplitByTopic: Bool = !funnel.topics.isEmpty && core.owner.split(of: row.key) != nil
            details.hasAutomaticChannel = funnel.channelID != nil || isSplitByTopic
        }
        guard row.isTokenless, starts.isEmpty, let view = inspector.view(of: row.key, now: now) else { return details }
        let superseded = view.events.filter { $0.outcome == .superseded && $0.instance == row.key.instance }.map(\.mark)
        details.isStartSuperseded = history.acceptedEvents.records(of: row.key, atMost: view.events.count).contains {
            $0.event == .start && superseded.contains(EventID.mark(of: $0.eventID))
        }
        return details
    }

    private func stateFields(of name: Key) -> [KeyPageReport.StateField]? {
        gateway.currentLinter(of: name)?.onlyType?.contentState.prefix(100).map { property in
            var field: KeyPageReport.StateField = KeyPageReport.StateField()
            field.name = property.name
            field.isDate = property.shape == Shape.date || property.shape == Shape.optional(.date)
            return field
        }
    }

    private func events(of view: KeyView, showsPayloads: Bool) -> [RecentEventReport] {
        let times = history.trace.times(of: view.row.key)
        let records =
            (view.record.map { [$0] } ?? [])
            + history.acceptedEvents.records(of: view.row.key, atMost: view.events.count)
        return view.events.map { event in
            var report: RecentEventReport = RecentEventReport()
            report.instance = Int64(clamping: event.instance)
            (report.outcome, report.reason) = (event.outcome.name, event.outcome.reason)
            let record = records.first { $0.instance == event.instance && EventID.mark(of: $0.eventID) == event.mark }
            if let record { report.record = RecordReport(record, showsPayload: showsPayloads) }
            report.publishedAt = record?.acceptedAtMilliseconds ?? times[event.mark]?.first
            report.settledAt = times[event.mark]?.settled
            return report
        }
    }
}
