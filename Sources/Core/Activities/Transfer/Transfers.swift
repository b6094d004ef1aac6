import Codes
import Delivery
import Primitives
package import Wire

/// A page of an export or a batch of an import, for the owner of `shard`.
package struct TransferInput: Sendable {
    package enum Operation: Sendable {
        case export(ExportCursor)
        case restore([(line: Int, record: TransferRecord)], ImportOptions)
    }

    package let origin: UInt64
    package let shard: UInt16
    package let operation: Operation

    package init(origin: UInt64, shard: UInt16, _ operation: Operation) {
        (self.origin, self.shard, self.operation) = (origin, shard, operation)
    }
}

/// The response to a `TransferInput`.
package enum TransferAnswer: Hashable, Sendable {
    case page(ExportPage)
    case restored(ImportResult)
}

/// Serves one export or import request per turn. It responds once every shard that it used has committed its writes.
final class Transfers {
    private struct Held {
        let origin: UInt64
        let answer: TransferAnswer
        /// In milliseconds since boot.
        let deadline: Int64
        var commits: [Gate.Second]
    }

    private static let timeoutMilliseconds: Int64 = 6_000
    private static let heldMax: Int = 16
    /// The registry's rows of one turn travel to the replicas in one message.
    private static let registryBytesPerTurn: Int = 786_432
    private static let registryEffortPerTurn: Int = 4_000

    private var held: [Held] = []
    private var hasServedInTurn: Bool = false
    private var replicaExport: ReplicaExport = ReplicaExport()

    func serve(_ input: TransferInput, in core: OwnerCore) {
        if case .restore(_, let options) = input.operation {
            guard !core.buffer.storeIsFailing else { return core.outbox.refuseNotStored(input.origin) }
            if !options.isDryRun, let fault = core.context.memoryRoom.refusal {
                return core.outbox.refuseWithoutRetry(input.origin, fault)
            }
        }
        guard core.shards.releases(input.shard) else { return core.outbox.refuseMoved(input.origin) }
        guard !hasServedInTurn, held.count < Self.heldMax else {
            return core.outbox.refuse(input.origin, .overloaded, "the node is busy with another export or import")
        }
        hasServedInTurn = true
        var used: Set<UInt16> = []
        let answer: TransferAnswer =
            switch input.operation {
            case .export(let cursor):
                .page(Exporter(core, registry: core.registry, at: cursor).page(at: cursor, reading: &used))
            case .restore(let records, let options): .restored(restore(records, options, core, &used))
            }
        if case .export(let cursor) = input.operation { noteExport(at: cursor, in: core) }
        let commits: [Gate.Second] = used.sorted().map {
            Gate.Second(shard: $0, batch: core.shards[$0].written, adoption: core.shards[$0].adoption)
        }
        let deadline: Int64 = core.context.now.bootMilliseconds + Self.timeoutMilliseconds
        held.append(Held(origin: input.origin, answer: answer, deadline: deadline, commits: commits))
        respond(in: core)
    }

    /// Responds at once, because no commit can be expected.
    func export(at cursor: ExportCursor, of replicas: some UnservedReplicas, origin: UInt64, in core: OwnerCore) {
        noteExport(at: cursor, in: core)
        let page: ExportPage = replicaExport.page(at: cursor, of: replicas, core)
        guard page.next != cursor || cursor.phase == .finished else {
            let detail: String = "disks are failing, and too few replicas of shard \(cursor.shard) are running"
            return core.outbox.refuse(origin, .shardMoves, detail)
        }
        core.outbox.emit(.reply(origin: origin, .transfer(.page(page))))
    }

    func endTurn(in core: OwnerCore) {
        replicaExport.expire(now: core.context.now.bootMilliseconds)
        hasServedInTurn = false
        respond(in: core)
    }

    /// Call it after a commit.
    func respond(in core: OwnerCore) {
        while let origin = held.first?.origin {
            guard let commit = held[0].commits.last else {
                core.outbox.emit(.reply(origin: origin, .transfer(held.removeFirst().answer)))
                continue
            }
            if !core.shards.owns(commit.shard) || core.shards[commit.shard].adoption != commit.adoption {
                core.outbox.refuseMoved(held.removeFirst().origin)
            } else if commit.batch <= core.shards[commit.shard].committed {
                held[0].commits.removeLast()
            } else if held[0].deadline <= core.context.now.bootMilliseconds {
                core.buffer.refuseStuck(held.removeFirst().origin)
            } else {
                return
            }
        }
    }

    /// A client confirms a complete export by sending its last cursor.
    private func noteExport(at cursor: ExportCursor, in core: OwnerCore) {
        if cursor.phase == .finished { core.outbox.counters.lastExportAt = core.context.now.wallMilliseconds }
    }

    private func hasRoomInTurn(_ registry: DeviceRegistry) -> Bool {
        registry.bytesInTurn < Self.registryBytesPerTurn && registry.effortInTurn < Self.registryEffortPerTurn
    }

    private func restore(
        _ records: [(line: Int, record: TransferRecord)], _ options: ImportOptions, _ core: OwnerCore,
        _ used: inout Set<UInt16>
    ) -> ImportResult {
        var result = ImportResult()
        let importer = RecordImporter(core: core, options: options)
        let erased = ErasedRecords(among: records.lazy.map(\.record), exportedAt: options.exportedAt, in: core)
        for (line, record) in records {
            let shard: UInt16 = record.key.map(core.shards.shard) ?? Shard.registry
            guard core.shards.releases(shard), shard != Shard.registry || hasRoomInTurn(core.registry) else {
                result.remaining.append(line)
                continue
            }
            used.insert(shard)
            do throws(Fault) {
                if let record = erased.remainder(of: record), try importer.add(record) { result.lines.created += 1 }
                result.lines.accepted += 1
            } catch {
                result.lines.refuse(line: line, error)
            }
        }
        core.starts.records.flushSoon()
        core.starts.records.flushIfDue()
        return result
    }
}
