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

/// Renders a node's part of the answer to `carillon why`.
struct SearchDocument {
    let core: NodeCore
    let gateway: Gateway
    let acceptedEvents: AcceptedEvents
    let settings: Settings
    let nodeName: String

    private var inspector: KeyInspector { core.owner.inspector }

    /// The JSON with all that this node knows about the token, user, device or key that `text` names. Keys of
    /// `payloadApps` come with their current content.
    func bytes(of text: String, _ refusals: PhoneRefusals, payloadApps: Set<String>, now: Moment) -> [UInt8] {
        let devices = DeviceDocuments(topics: inspector.topics, settings: settings, nodeName: nodeName)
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
        var report = SearchReport()
        report.node = nodeName
        report.time = now.wall.milliseconds
        report.isWhole = found.isWhole
        report.shards = Metrics.shards.values(ClusterView(core, settings, nodeName, now: now))
        report.keys = inspector.keyRows(called: text, now: now).map(described)
        report.devices = found.devices.map(devices.profile)
        report.similarTopics = devices.similarTopics(to: found.devices)
        report.refusals = devices.refusals(refusals, about: text, found.devices, now: now.wall.milliseconds)
        report.matches = found.rows.map { row in
            var match = SearchReport.Match()
            match.app = settings.apps[Int(row.app)].name
            match.key = row.name.map(described)
            match.card = row.card.map { CardReport($0) }
            match.isLeftToApp = row.isLeftToApp
            match.token = row.token.map { TokenReport($0, settings) }
            match.start = row.start.map { StartReport($0) }
            return match
        }
        report.unregistered = found.unregistered.map { row in
            var start = SearchReport.UnregisteredStart()
            start.recipient = RecipientReport(row.recipient)
            start.cancelledAt = row.cancelledAt?.milliseconds
            start.key = KeyReport(row.name, settings)
            return start
        }
        return report.bytes
    }

    /// A key with its diagnosis: the problems of its audience, and whether the app's type decodes its newest state.
    func judged(_ row: KeyRow, starts: [String: Int], now: Moment) -> KeyReport {
        var key = KeyReport(row, settings)
        key.details = audienceDetails(of: row, starts: starts, now: now)
        guard let record = inspector.newestRecord(of: row.key) else { return key }
        key.details.eventID = String(decoding: record.eventID, as: UTF8.self)
        key.details.priority = Int64(record.priority)
        guard let linter = gateway.currentLinter(of: row.key), let schema = linter.onlyType else { return key }
        key.details.typeName = schema.name
        let kind: RequestKind = row.key.kind == .channel ? .broadcast : record.event == .start ? .start : .device
        let found = linter.decodingError(
            in: Array(record.payload), as: kind, nowMilliseconds: record.acceptedAtMilliseconds.milliseconds)
        guard let found else { return key }
        // The detail and the rest of the path may quote the payload, which not every reader may see.
        let path: String = found.path.split(separator: ".").prefix(3).joined(separator: ".")
        key.details.undecodable = "\(path): \(found.code.meaning)"
        return key
    }

    /// Explains why some of an activity's devices lack its state although no event has failed, such as refused starts,
    /// quarantined tokens or a lost channel.
    private func audienceDetails(of row: KeyRow, starts: [String: Int], now: Moment) -> KeyDetails {
        var details = KeyDetails(inspector.diagnosis(of: row.key, now: now), settings)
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
        details.isStartSuperseded = acceptedEvents.records(of: row.key, marks: Set(superseded)).contains {
            $0.event == .start
        }
        return details
    }
}
