import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// A transfer that has arrived whole, while its differences are being put into the table.
final class RowsMerge {
    let last: RowsPiece
    let peer: ShardPeer
    fileprivate var surplus: ArraySlice<ShardTable.Row>
    fileprivate var chunks: FIFO<[ShardRow]>
    /// They are stored together, so that a crash leaves the former table or the new one.
    fileprivate var writes: [StoreWrite] = []

    init(last: RowsPiece, from peer: ShardPeer, surplus: [ShardTable.Row], chunks: FIFO<[ShardRow]>) {
        self.last = last
        self.peer = peer
        self.surplus = surplus[...]
        self.chunks = chunks
        writes.reserveCapacity(chunks.all.reduce(surplus.count + 1) { $0 + $1.count })
    }
}

/// Applies a transfer over several turns. The table equals no version meanwhile, so whatever would change or report it
/// calls `finishMerge` first. To other nodes, the last chunk has then merely arrived late.
extension ShardSet {
    func begin(_ merge: RowsMerge, now: BootTime) {
        merges.append(merge)
        advance(merge, now: now)
    }

    /// A shard that this node is taking over goes first, since nobody serves it meanwhile.
    func advanceMerges(now: BootTime) {
        for merge in merges { shards[Int(merge.last.shard)].sourceSince = now }
        if merge(of: Shard.registry) != nil, registryCopy.isRunning(now: now) { registryCopy.progressed(now: now) }
        let urgent: RowsMerge? = merges.first { shards[Int($0.last.shard)].isLeading }
        if let merge = urgent ?? merges.first { advance(merge, now: now) }
    }

    func merge(of shard: UInt16) -> RowsMerge? { merges.first { $0.last.shard == shard } }

    package func finishMerge(of shard: UInt16) {
        guard let merge = merge(of: shard) else { return }
        applyRows(of: merge, atMost: .max)
        complete(merge)
    }

    /// Responds to a repeated chunk of the transfer that is being merged, so that its sender goes on waiting.
    func acknowledgeIfMerging(_ chunk: RowsPiece, from peer: ShardPeer) -> Bool {
        guard let merge = merge(of: chunk.shard), merge.peer === peer, chunk.piece > 0, merge.last.piece > 0,
            (chunk.epoch, chunk.to) == (merge.last.epoch, merge.last.to)
        else { return false }
        let taken: ReplicationMessage = .rowsTaken(
            shard: chunk.shard, epoch: chunk.epoch, piece: merge.last.piece - 1, to: chunk.to)
        effects.append(.send(taken, to: peer.node))
        return true
    }

    private func advance(_ merge: RowsMerge, now: BootTime) {
        shards[Int(merge.last.shard)].sourceSince = now
        applyRows(of: merge, atMost: settings.rowsMergedPerTurn)
        if merge.surplus.isEmpty, merge.chunks.isEmpty { complete(merge) }
    }

    private func applyRows(of merge: RowsMerge, atMost most: Int) {
        let shard: HeldShard = shards[Int(merge.last.shard)]
        let removed: ArraySlice<ShardTable.Row> = merge.surplus.prefix(most)
        merge.surplus = merge.surplus.dropFirst(removed.count)
        for row in removed { shard.table.remove(named: row.content) }
        delete(removed, of: shard, writes: &merge.writes)
        emitRegistryRows(
            removed.filter(\.content.hasValue).map { ShardRow($0.content.tombstone, version: $0.version) }, shard)
        var rows: [ShardRow] = []
        while removed.count + rows.count < most, let chunk = merge.chunks.removeFirst() { rows += chunk }
        for row in rows { put(shard, row, version: row.version, rows: &merge.writes) }
        emitRegistryRows(rows, shard)
    }

    /// The table now equals the sender's at the start of the transfer.
    private func complete(_ merge: RowsMerge) {
        let shard: HeldShard = shards[Int(merge.last.shard)]
        let chunk: RowsPiece = merge.last
        merges.removeAll { $0 === merge }
        shard.table.dropStaleTombstones()
        drop(shard, upTo: chunk.purge, rows: &merge.writes)
        shard.table.watermark = chunk.to
        shard.table.base = chunk.base
        shard.table.validity = .valid
        shard.unknownRows = nil
        merge.peer.makeUp(chunk.shard, upTo: chunk.to)
        merge.writes.append(stateRow(shard))
        effects.append(.store(merge.writes))
        let taken: ReplicationMessage = .rowsTaken(
            shard: chunk.shard, epoch: chunk.epoch, piece: chunk.piece, to: chunk.to)
        effects.append(.sendAfterStored(taken, to: merge.peer.node))
        shard.completion = taken
        if chunk.shard == Shard.registry { registryCopy.merged() }
        evaluate(shard)
    }
}
