import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonOperations
import CarillonPrimitives
import CarillonRows
import CarillonTransfer
import Wire

/// Builds pages of an export from replicas.
///
/// A shard that this node does not serve is loaded into temporary layers whose effects are discarded, so nothing is
/// written or sent. They use the memory that is reserved for a failover.
struct ReplicaExport {
    private static let loadsPerPage: Int = 64
    private static let keptMilliseconds: Int64 = 60_000

    /// The temporarily loaded shard in which the last page ended. It is kept for the next page, at most `until`.
    private var loaded: (shard: UInt16, epoch: UInt64, exporter: Exporter, until: BootTime)?

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let keys: KeyStore
    private let served: Exporter

    init(context: OwnerContext, registry: DeviceRegistry, keys: KeyStore, served: Exporter) {
        self.context = context
        self.registry = registry
        self.keys = keys
        self.served = served
    }

    /// Builds the export page that begins at `cursor`. Shards that this node serves, the channels and the device
    /// registry are read from memory, and other shards are loaded from `replicas`.
    mutating func page(at cursor: ExportCursor, of replicas: some UnservedReplicas) -> ExportPage {
        var page = ExportPage(next: cursor)
        var visits = 0
        var loads = 0
        while page.next.phase != .finished, loads < Self.loadsPerPage {
            let shard: UInt16 = page.next.shard
            let isLoaded: Bool = context.shards.serves(shard)
            guard let epoch = replicas.claim(&page.next, isLoaded: isLoaded) else { break }
            let needsLoad: Bool = page.next.phase == .shards && !isLoaded
            if let exporter = needsLoad ? load(shard, epoch: epoch, from: replicas) : served {
                loads += 1
                guard exporter.writePart(to: &page, epoch: epoch, &visits) else { return page }
            }
            loaded = nil
            page.next.advance(isLocal: replicas.isComplete)
        }
        return page
    }

    /// Frees the temporarily loaded shard if no page has used it for `keptMilliseconds`, as when an export is
    /// abandoned.
    mutating func expire(now: BootTime) {
        if loaded?.until ?? .distantFuture < now { loaded = nil }
    }

    /// An exporter for the shard, loaded from its replica or reused from the previous page. Nil if the shard is empty.
    private mutating func load(_ shard: UInt16, epoch: UInt64, from replicas: some UnservedReplicas) -> Exporter? {
        let kept: Exporter? = loaded.flatMap { $0.shard == shard && $0.epoch == epoch ? $0.exporter : nil }
        guard let exporter = kept ?? load(Adoption(shard: shard, epoch: epoch, rows: replicas.rows(of: shard))) else {
            return nil
        }
        loaded = (shard, epoch, exporter, context.now.boot + Self.keptMilliseconds)
        return exporter
    }

    private func load(_ adoption: Adoption) -> Exporter? {
        guard !adoption.rows.isEmpty else { return nil }
        let scratch = OwnerContext(settings: context.settings, shardSeed: context.shards.shardSeed)
        scratch.maySend = false
        let empty = DeviceRegistry(context: scratch)
        let events = EventLayer(context: scratch, registry: empty, admission: AdmissionSettings())
        // The catalog tells whether a channel's state is still its own, and which channels lack a state.
        events.keys.copyChannels(of: keys)
        let cards = CardLayer(context: scratch, registry: empty, events: events)
        let retention = Retention(context: scratch, registry: empty, events: events, cards: cards)
        let splits = SplitActivities(
            context: scratch, registry: empty, events: events, cards: cards, retention: retention)
        let partitions = PartitionLayer(
            context: scratch, registry: empty, events: events, cards: cards, retention: retention, activities: splits,
            publisher: Publisher(context: scratch, events: events, cards: cards, retention: retention, splits: splits))
        let loader = ShardLoader(
            context: scratch, registry: empty, events: events, cards: cards, retention: retention,
            partitions: partitions,
            handoff: ShardHandoff(
                context: scratch, events: events, cards: cards, retention: retention, partitions: partitions))
        _ = loader.adopt([adoption], now: context.now)
        return Exporter(context: scratch, registry: registry, events: events, cards: cards)
    }
}
