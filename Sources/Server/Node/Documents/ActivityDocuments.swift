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

/// Renders the documents about keys. Payloads are shown only to callers with that right, and tokens never in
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
        var report = WaitingReport()
        report.node = nodeName
        report.delayed = inspector.worstKeys(atMost: 20, now: now).map(listed)
        report.missed = missed.rows.map(listed)
        report.missedCount = Int64(missed.count)
        report.missedEarlierCount = Int64(core.owner.status.missedCount - missed.count)
        let unreached = inspector.unreachedKeys(atMost: 8, now: now)
        report.tokenless = unreached.rows.map(listed)
        report.tokenlessCount = Int64(unreached.count)
        report.lockedOutCount = Int64(core.owner.status.lockedOutCount)
        report.lockedOut = inspector.lockedOutKeys(atMost: 3, now: now).map(listed)
        report.busiest = busiestKeys(now: now)
        for span in TrafficSpan.allCases { report[span] = history.traffic.intervals(of: span) }
        let aMinuteAgo: Int64 = now.wall.milliseconds - 60_000
        for (stage, times) in history.trace.stageTimes(ofLast: 6_000, since: aMinuteAgo) {
            let buckets: [[Int64]] = times.counts.map { [($0.upTo + 999) / 1_000, Int64(clamping: $0.times)] }
            report.stages.entries.append((stage.rawValue, buckets))
        }
        return report.bytes
    }

    private func busiestKeys(now: Moment) -> [WaitingReport.BusyKey] {
        let busiest = history.acceptedEvents.busiest(now: now.wall)
        var rows: [WaitingReport.BusyKey] = []
        for (keyHandle, events) in busiest.counts where rows.count < 8 {
            guard let key = inspector.key(ofKeyHandle: keyHandle), let view = inspector.view(of: key, now: now) else {
                continue
            }
            var row = WaitingReport.BusyKey()
            row.key = listed(view.row)
            row.eventCount = Int64(events)
            row.windowMilliseconds = busiest.windowMilliseconds
            rows.append(row)
        }
        return rows
    }

    /// One page of the keys, topics or scheduled starts, as `list` selects, that match `text`.
    func listDocument(_ list: DocumentQuery.List?, holding text: String, after: Int64, now: Moment) -> [UInt8] {
        let text: [UInt8] = Array(text.utf8)
        let first = Int(clamping: after)
        if list == .topics { return devices.topicList(holding: text, after: first).bytes }
        if list == .starts { return devices.schedule(inspector.schedule(holding: text, atMost: Self.keysShown)).bytes }
        let found = inspector.keyRows(holding: text, in: list, from: first, atMost: Self.keysShown, now: now)
        var report = KeyListReport<KeyReport>()
        report.node = nodeName
        report.list = list?.rawValue
        report.keys = found.rows.map(listed)
        report.next = found.next.map { Int64($0) }
        report.total = Int64(core.owner.status.keyCount)
        return report.bytes
    }

    /// The document about one key, with its states, recent events and a page of its subscribers.
    func keyDocument(
        of name: Key, at time: Int64?, holding text: String, after: Int64, showsPayloads: Bool, now: Moment
    ) -> [UInt8] {
        var report = KeyPageReport()
        report.node = nodeName
        report.showsPayloads = showsPayloads
        guard let view = inspector.view(of: name, now: now) else { return report.bytes }
        let starts: [String: Int] = inspector.startCounts(of: name)
        report.key = search.judged(view.row, starts: starts, now: now)
        report.startCounts = ReportMap(sorting: starts)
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
        let past = KeyPast(view, stored: inspector.history(of: name), remembered: history, showsPayloads: showsPayloads)
        report.events = past.recentEvents
        report.history = past.history
        report.tokenCount = Int64(view.activity.tokenCount)
        report.hasQuarantined = view.activity.tokens.contains { $0.fault != nil }
        report.starts = view.activity.starts.map { StartReport($0) }
        report.funnel = view.activity.funnel.map { FunnelView($0) }
        let page = inspector.subscriberPage(
            of: name, holding: Array(text.utf8), from: Int(clamping: after), atMost: Self.subscribersShown)
        report.subscribers = page.rows.map { TokenReport($0, settings) }
        report.next = page.next
        report.channelID = view.channelID.map { String(decoding: $0, as: UTF8.self) }
        report.budget = view.allowance.map { allowance in
            var budget = KeyPageReport.Budget()
            budget.left = allowance.left
            budget.capacity = Int64(clamping: allowance.budget.capacity)
            budget.refillPer1000Seconds = Int64(clamping: allowance.budget.refillMillitokensPerSecond)
            return budget
        }
        return report.bytes
    }

    // MARK: Parts

    var search: SearchDocument {
        SearchDocument(
            core: core, gateway: gateway, acceptedEvents: history.acceptedEvents, settings: settings, nodeName: nodeName
        )
    }

    private var inspector: KeyInspector { core.owner.inspector }

    private var devices: DeviceDocuments {
        DeviceDocuments(topics: inspector.topics, settings: settings, nodeName: nodeName)
    }

    private func listed(_ row: KeyRow) -> KeyReport { KeyReport(row, settings) }

    private func stateFields(of name: Key) -> [KeyPageReport.StateField]? {
        gateway.currentLinter(of: name)?.onlyType?.contentState.prefix(100).map { property in
            var field = KeyPageReport.StateField()
            field.name = property.name
            field.isDate = property.shape == Shape.date || property.shape == Shape.optional(.date)
            return field
        }
    }
}
