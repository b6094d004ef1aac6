import CarillonCoreTypes
package import CarillonPrimitives
import Wire

/// Keeps shards away from a node that is copying a large device registry, because it could not start their cards.
extension ShardSet {
    /// The number of rows that have arrived; nil unless this node is copying the registry.
    package func registryRowsCopied(now: BootTime) -> Int? {
        registryCopy.isRunning(now: now) ? registryCopy.rows : nil
    }

    func noteRegistryCopy(_ chunk: RowsPiece, now: BootTime) {
        registryCopy.count(rows: chunk.rows.count, isFirstChunk: chunk.piece == 0)
        guard !chunk.isLast else { return }
        let isKnown: Bool = registryCopy.isRunning(now: now)
        guard isKnown || chunk.piece >= settings.longTransferChunks && !isOnlyCatchingUp
        else { return }
        registryCopy.progressed(now: now)
        if !isKnown { reportRegistryCopy(now: now) }
    }

    func submitRegistryCopy(in batch: UInt64) {
        guard registryCopy.awaitsBatch else { return }
        // The rows may be in the batch before, and an empty batch never becomes durable.
        effects.append(.store([stateRow(shards[Int(Shard.registry)])]))
        registryCopy.submitted(in: batch)
    }

    /// An owner whose registry is intact keeps its shards.
    private var isOnlyCatchingUp: Bool { isValid(Shard.registry) && led.contains { $0.entry.owner == me } }

    /// Coordinators of 0.6 ignore this report from any node but the registry's owner.
    func reportRegistryCopy(now: BootTime) {
        let registry: HeldShard = shards[Int(Shard.registry)]
        if registryCopy.isRunning(now: now), !registry.isLeading { effects.append(.waiting([registry.placed])) }
    }
}
