package import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
package import CarillonOperations
import CarillonPrimitives
package import CarillonRows
import Codes
package import Wire

/// Serves one export or import request per turn. It responds once every shard that it used has committed its writes.
///
/// Responses leave in the order of their requests, and at most `heldMax` wait at a time. A request is refused instead
/// if a shard that it used moves or is adopted again before the commit, or does not commit in time. A page that was
/// read from replicas is the exception: it is sent at once.
package final class Transfers {
    private typealias Commit = (shard: UInt16, batch: UInt64, adoption: UInt64)

    private struct Held {
        let origin: UInt64
        let response: TransferResponse
        /// When the request is refused if its shards have not committed.
        let deadline: BootTime
        var commits: [Commit]
    }

    private static let timeoutMilliseconds: Int64 = 6_000
    private static let heldMax: Int = 16
    /// The most bytes of device rows that an import writes in one turn, because they travel to the registry's replicas
    /// in one message.
    private static let registryBytesPerTurn: Int = 786_432
    private static let registryWorkPerTurn: Int = 4_000

    private var held: [Held] = []
    private var hasServedInTurn: Bool = false

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let partitions: PartitionLayer
    private let exporter: Exporter

    package init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer, retention: Retention,
        partitions: PartitionLayer
    ) {
        self.partitions = partitions
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
        self.retention = retention
        exporter = Exporter(context: context, registry: registry, events: events, cards: cards)
    }

    package func serve(_ input: TransferInput) {
        if case .restore(_, let options) = input.operation {
            guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(input.origin) }
            if !options.isDryRun, let fault = context.memoryRoom.refusal {
                return context.outbox.refuseWithoutRetry(input.origin, fault)
            }
        }
        guard context.shards.releases(input.shard) else { return context.outbox.refuseMoved(input.origin) }
        guard !hasServedInTurn, held.count < Self.heldMax else {
            return context.outbox.refuse(input.origin, .overloaded, "the node is busy with another export or import")
        }
        hasServedInTurn = true
        var used: Set<UInt16> = []
        let response: TransferResponse =
            switch input.operation {
            case .export(let cursor):
                .page(exporter.page(at: cursor, reading: &used))
            case .restore(let records, let options): .restored(restore(records, options, &used))
            }
        if case .export(let cursor) = input.operation { noteExport(at: cursor) }
        let commits: [Commit] = used.sorted().map {
            (shard: $0, batch: context.shards[$0].written, adoption: context.shards[$0].adoption)
        }
        let deadline: BootTime = context.now.boot + Self.timeoutMilliseconds
        held.append(Held(origin: input.origin, response: response, deadline: deadline, commits: commits))
        respond()
    }

    /// Responds with a page that was read from replicas. It does so at once, because no commit can be expected.
    package func respond(to origin: UInt64, with page: ExportPage, at cursor: ExportCursor) {
        noteExport(at: cursor)
        guard page.next != cursor || cursor.phase == .finished else {
            let detail: String = "disks are failing, and too few replicas of shard \(cursor.shard) are running"
            return context.outbox.refuse(origin, .shardMoves, detail)
        }
        context.outbox.emit(.reply(origin: origin, .transfer(.page(page))))
    }

    package func endTurn() {
        hasServedInTurn = false
        respond()
    }

    /// Sends the held responses whose shards have committed, in order, and refuses those that have moved or timed out.
    /// Call it after a commit.
    package func respond() {
        while let origin = held.first?.origin {
            guard let commit = held[0].commits.last else {
                context.outbox.emit(.reply(origin: origin, .transfer(held.removeFirst().response)))
                continue
            }
            if !context.shards.owns(commit.shard) || context.shards[commit.shard].adoption != commit.adoption {
                context.outbox.refuseMoved(held.removeFirst().origin)
            } else if commit.batch <= context.shards[commit.shard].committed {
                held[0].commits.removeLast()
            } else if held[0].deadline <= context.now.boot {
                context.buffer.refuseStuck(held.removeFirst().origin)
            } else {
                return
            }
        }
    }

    /// Records the time of the last complete export. A client confirms one by requesting the final cursor.
    private func noteExport(at cursor: ExportCursor) {
        if cursor.phase == .finished { context.outbox.counters.lastExportAt = context.now.wall }
    }

    private var hasRoomInTurn: Bool {
        registry.bytesInTurn < Self.registryBytesPerTurn && registry.effortInTurn < Self.registryWorkPerTurn
    }

    private func restore(
        _ records: [(line: Int, record: TransferRecord)], _ options: ImportOptions,
        _ used: inout Set<UInt16>
    ) -> ImportResult {
        var result = ImportResult()
        let importer = RecordImporter(
            context: context, registry: registry, events: events, cards: cards, retention: retention,
            partitions: partitions, options: options)
        let erased = ErasedRecords(among: records.lazy.map(\.record), for: importer)
        for (line, record) in records {
            let shard: UInt16 = record.key.map(context.shards.shard) ?? Shard.registry
            guard context.shards.releases(shard), shard != Shard.registry || hasRoomInTurn,
                importer.report.plans.count < ImportResult.plansMax
            else {
                result.remaining.append(line)
                continue
            }
            used.insert(shard)
            importer.report.line = line
            do throws(Fault) {
                if let record = erased.remainder(of: record), try importer.add(record) { result.lines.created += 1 }
                result.lines.accepted += 1
            } catch {
                result.lines.refuse(line: line, error)
            }
        }
        cards.importer.flush()
        result.plans = importer.report.plans
        return result
    }
}
