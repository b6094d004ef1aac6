internal import CarillonAPI
internal import CarillonAPNs
internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import CarillonGateway
import CarillonOwner
import CarillonPrimitives
internal import CarillonReplication
import CarillonTransfer
internal import Loops
internal import Wire

/// Renders the JSON documents that admins, readers and probes ask for, caches them, and limits their share of the
/// core's time.
final class Documents {
    private let core: NodeCore
    private let reloader: Reloader
    private let history: EventHistory
    private let status: StatusDocument
    private let keys: KeysDocument
    private let fcm: FCMService
    private let web: HTTPBridge?
    private var throttle = ReportThrottle()

    init(
        core: NodeCore, reloader: Reloader, history: EventHistory, status: StatusDocument, keys: KeysDocument,
        fcm: FCMService, web: HTTPBridge?
    ) {
        self.core = core
        self.reloader = reloader
        self.history = history
        self.status = status
        self.keys = keys
        self.fcm = fcm
        self.web = web
    }

    private var nodeName: String { reloader.nodeName }

    func clearCache() { throttle.clear() }

    /// Returns the JSON document that `query` asks for, possibly from the cache. `asker` is the caller's connection
    /// number. Returns nil if queries have used up their share of the core's time.
    func document(
        _ query: DocumentQuery, _ gateway: Gateway, asker: UInt64, payloadApps: Set<String> = [], now: Moment
    ) -> [UInt8]? {
        let start = Clock.monotonicNanoseconds()
        let isShared: Bool = query.list == nil && payloadApps.isEmpty
        if isShared, let recent = throttle.recent(query.subject, now: start) { return recent }
        guard throttle.claimTurn(query.subject, now: start) else { return nil }
        let document = write(query, gateway, asker: asker, payloadApps: payloadApps, now: now)
        if isShared {
            throttle.wrote(query.subject, document, from: start, to: Clock.monotonicNanoseconds())
        } else {
            throttle.charge(Clock.monotonicNanoseconds() - start)
        }
        return document
    }

    private func write(
        _ query: DocumentQuery, _ gateway: Gateway, asker: UInt64, payloadApps: Set<String>, now: Moment
    ) -> [UInt8] {
        core.owner.inspector.use(pacedKeyHandles: fcm.pacedKeyHandles)
        let activities = ActivityDocuments(
            core: core, gateway: gateway, history: history, settings: reloader.settings, nodeName: nodeName)
        return switch query.subject {
        case .status: status.bytes(gateway, now: now)
        case .shards(let target): shardsDocument(of: target, now: now)
        case .trace(let id): history.traceDocument(of: id, nodeName: nodeName)
        case .keys(let name): keys.bytes(of: name, asker: asker, nodeName: nodeName)
        case .waiting: activities.waitingDocument(now: now)
        case .names(let text, let after): activities.listDocument(query.list, holding: text, after: after, now: now)
        case .name(let target, let time, let text, let after):
            activities.keyDocument(
                of: target.name, at: time, holding: text, after: after,
                showsPayloads: payloadApps.contains(target.name.app), now: now)
        case .phone(let text):
            activities.search.bytes(
                of: text, web?.phoneRefusals ?? PhoneRefusals(), payloadApps: payloadApps, now: now)
        }
    }

    private func shardsDocument(of target: Target?, now: Moment) -> [UInt8] {
        let rows = (0...Shard.registry).map { shard in
            let entry = core.state.placement[shard]
            return ShardsReport.Row(
                shard: Int64(shard), epoch: Int64(clamping: entry.epoch),
                owner: entry.owner.map(core.displayName) ?? "",
                replicas: entry.replicas.map(core.displayName), state: ReportedShardState(core, shard).rawValue)
        }
        var report = ShardsReport()
        report.node = nodeName
        report.isSeedKnown = core.bootstrapConfig != nil
        report.shards = rows
        report.key = target.flatMap { core.shard(of: $0.name) }.map { rows[Int($0)] }
        if core.coordinatorID == core.identity?.id {
            report.stuck = StuckShards.groups(core.stuckShards(now: now), core.describe)
        }
        return report.bytes
    }

    /// The JSON response to `carillon shard recover`: the stuck shards for which the operator accepted data loss.
    func document(of accepted: [StuckShard]) -> [UInt8] {
        LossReport(node: nodeName, accepted: StuckShards.groups(accepted, core.describe)).bytes
    }

    /// The JSON response to `carillon node remove`, which names the node that is being removed.
    func document(ofRemoved name: String) -> [UInt8] {
        RemovalReport(node: nodeName, removed: name).bytes
    }
}

extension ReportedShardState {
    init(_ core: NodeCore, _ shard: UInt16) {
        switch core.role(of: shard) {
        case .none: self = .elsewhere
        case .learner, .replica: self = core.isValid(shard) ? .replica : .behind
        case .owner(.active) where !core.state.placement[shard].isAfterLoss: self = .active
        case .owner(.closed): self = .closed
        case .owner(.asking): self = .waiting
        case .owner: self = .opening
        }
    }
}
