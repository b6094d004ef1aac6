package import Primitives
package import Wire

/// This node's copies of shards that nobody can serve.
package protocol UnservedReplicas {
    /// Whether this node has every committed change of the shard, without asking others.
    func isComplete(_ shard: UInt16) -> Bool
    /// Returns the epoch for the cursor's positions if this node exports its shard. Otherwise it may point the cursor
    /// to the node that is to be asked next. `isLoaded` says that the owner's core has the shard.
    func claim(_ cursor: inout ExportCursor, isLoaded: Bool) -> UInt64?
    func rows(of shard: UInt16) -> [RowContent]
}

/// Builds pages of an export from replicas. A shard that the owner has not loaded gets a core of its own, whose
/// effects are discarded, so nothing is written or sent. The memory for that is the reserve for a failover.
struct ReplicaExport {
    private static let loadsPerPage: Int = 64
    private static let keptMilliseconds: Int64 = 60_000

    /// The shard in which the last page ended.
    private var loaded: (shard: UInt16, core: OwnerCore, until: Int64)?

    /// `owner` supplies the channels and the registry, which every node has.
    mutating func page(at cursor: ExportCursor, of replicas: some UnservedReplicas, _ owner: OwnerCore) -> ExportPage {
        var (page, visits, loads) = (ExportPage(next: cursor), 0, 0)
        while page.next.phase != .finished, loads < Self.loadsPerPage {
            let shard: UInt16 = page.next.shard
            let isLoaded: Bool = owner.shards.serves(shard)
            guard let epoch = replicas.claim(&page.next, isLoaded: isLoaded) else { break }
            let needsCore: Bool = page.next.phase == .shards && !isLoaded
            if let core = needsCore ? load(shard, epoch: epoch, from: replicas, like: owner) : owner {
                loads += 1
                let exporter = Exporter(core, registry: owner.registry, at: page.next)
                guard exporter.writePart(to: &page, epoch: epoch, &visits) else { return page }
            }
            loaded = nil
            page.next.advance(isLocal: replicas.isComplete)
        }
        return page
    }

    /// Frees the shard of an export that was abandoned.
    mutating func expire(now: Int64) {
        if loaded?.until ?? .max < now { loaded = nil }
    }

    /// Returns nil for an empty shard.
    private mutating func load(
        _ shard: UInt16, epoch: UInt64, from replicas: some UnservedReplicas, like owner: OwnerCore
    ) -> OwnerCore? {
        let now: Moment = owner.context.now
        var core: OwnerCore? = loaded.flatMap {
            $0.shard == shard && $0.core.shards[shard].epoch == epoch ? $0.core : nil
        }
        if core == nil {
            let rows: [RowContent] = replicas.rows(of: shard)
            guard !rows.isEmpty else { return nil }
            core = OwnerCore(settings: owner.context.settings, shardSeed: owner.shards.shardSeed)
            core?.context.maySend = false
            _ = core?.adopt([Adoption(shard: shard, epoch: epoch, rows: rows)], now: now)
        }
        loaded = core.map { (shard, $0, now.bootMilliseconds + Self.keptMilliseconds) }
        return core
    }
}

extension OwnerCore {
    /// Responds to an export request for a shard that nobody can serve.
    package func export(at cursor: ExportCursor, of replicas: some UnservedReplicas, origin: UInt64, now: Moment) {
        context.now = now
        transfers.export(at: cursor, of: replicas, origin: origin, in: self)
    }
}
