import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Receives transfers of rows, as a member that is catching up or as a new owner that fetches what it lacks.
extension ShardSet {
    func rows(_ chunk: RowsPiece, from peer: ShardPeer, now: BootTime) {
        guard chunk.shard <= Shard.registry else { return counters.unknownShards += 1 }
        let shard = shards[Int(chunk.shard)]
        let isFetching = shard.stage == .fetching && shard.source === peer
        // Rows of an earlier epoch could undo what a later owner has committed on this replica's promise.
        guard chunk.epoch == shard.promised,
            isFetching || !shard.isLeading && shard.mayBeLed(by: peer, in: chunk.epoch)
        else {
            counters.chunksDropped += 1
            return
        }
        guard !acknowledgeIfMerging(chunk, from: peer) else { return }
        finishMerge(of: chunk.shard)
        if isOutrun(chunk, shard) {
            counters.chunksDropped += 1
            return
        }
        guard shard.checkKinds(of: chunk.rows, from: peer) else {
            counters.chunksDropped += 1
            return dropArrival(chunk.shard)
        }
        guard !passesOver(chunk, shard, peer) else { return counters.chunksDropped += 1 }
        if chunk.piece == 0 { beginArrival(chunk, shard, peer) }
        guard var arrival = arrivals.removeValue(forKey: chunk.shard) else {
            counters.chunksDropped += 1
            return
        }
        guard arrival.includes(chunk, from: peer), arrival.nextChunk == chunk.piece else {
            stagedBytes -= arrival.byteCount
            counters.chunksDropped += 1
            return
        }
        guard arrival.comparison?.holds(for: shard.table) ?? true else {
            // A delayed change has modified the table, so rows that were skipped as equal may be needed after all.
            stagedBytes -= arrival.byteCount
            return refuse(chunk, shard, peer)
        }
        let rows = arrival.comparison?.differing(chunk.rows, from: shard.table) ?? chunk.rows
        arrival.nextChunk += 1
        if isFetching { shard.sourceSince = now }
        if chunk.shard == Shard.registry { noteRegistryCopy(chunk, now: now) }
        if chunk.isLast {
            stagedBytes -= arrival.byteCount
            // Changes fit only the version that they were cut from. On any other they would leave a gap unnoticed.
            guard chunk.isWhole || shard.table.watermark == chunk.from else { return refuse(chunk, shard, peer) }
            arrival.staged.append(rows)
            let surplus: [ShardTable.Row] = arrival.comparison?.surplus(in: shard.table) ?? []
            begin(RowsMerge(last: chunk, from: peer, surplus: surplus, chunks: arrival.staged), now: now)
        } else {
            keep(chunk, rows: rows, &arrival, shard, peer)
        }
    }

    /// Whether this is a chunk of a long transfer that is repeated or follows a lost one. The sender resends until it
    /// has an acknowledgment, so what has arrived is kept.
    private func passesOver(_ chunk: RowsPiece, _ shard: HeldShard, _ peer: ShardPeer) -> Bool {
        guard chunk.piece >= settings.longTransferChunks else { return false }
        let taken: ReplicationMessage = .rowsTaken(
            shard: chunk.shard, epoch: chunk.epoch, piece: chunk.piece, to: chunk.to)
        guard let arrival = arrivals[chunk.shard] else {
            let wasCompleted: Bool = shard.completion == taken && shard.table.isValid
            if wasCompleted { effects.append(.sendAfterStored(taken, to: peer.node)) }
            return true
        }
        guard arrival.includes(chunk, from: peer) else { return true }
        if chunk.piece < arrival.nextChunk { effects.append(.send(taken, to: peer.node)) }
        return chunk.piece != arrival.nextChunk
    }

    private func refuse(_ chunk: RowsPiece, _ shard: HeldShard, _ peer: ShardPeer) {
        counters.chunksDropped += 1
        if !shard.isLeading { peer.refuse(shard.number, chunk.to) }
    }

    /// Whether the table already has later changes of the same epoch than this transfer. Such a chunk was delayed on a
    /// connection that has since been replaced, and applying it would roll the table back.
    private func isOutrun(_ chunk: RowsPiece, _ shard: HeldShard) -> Bool {
        let table = shard.table
        return table.isValid && table.watermark.epoch == chunk.epoch && chunk.to < table.watermark
    }

    private func beginArrival(_ chunk: RowsPiece, _ shard: HeldShard, _ peer: ShardPeer) {
        dropArrival(chunk.shard)
        shard.completion = nil
        let table = shard.table
        guard chunk.isWhole || (table.isValid && table.watermark == chunk.from) else {
            // The transfer does not start at this table's watermark. The refusal makes the owner ask for the watermark
            // again; a fetch by this node times out and is retried.
            if !shard.isLeading { peer.refuse(shard.number, chunk.to) }
            return
        }
        arrivals[chunk.shard] = RowsArrival(
            peer: peer, epoch: chunk.epoch, from: chunk.from, to: chunk.to, isWhole: chunk.isWhole)
        guard chunk.isWhole else { return }
        // Clearing what a long transfer has left would take a long turn.
        let isLargeRemainder: Bool =
            table.validity == .invalid && table.byteCount > settings.chunkBytes * settings.longTransferChunks
        if table.isValid || chunk.isLast || isLargeRemainder {
            arrivals[chunk.shard]?.comparison = TableComparison(table)
            return
        }
        // An invalid table need not be preserved, so it is cleared and the chunks are applied without staging.
        var writes: [StoreWrite] = []
        discardReplica(shard, writes: &writes)
        if shard.table.validity != .distrusted { shard.table.validity = .invalid }
        writes.append(stateRow(shard))
        effects.append(.store(writes))
    }

    private func keep(
        _ chunk: RowsPiece, rows: [ShardRow], _ arrival: inout RowsArrival, _ shard: HeldShard, _ peer: ShardPeer
    ) {
        if shard.table.isValid {
            let byteCount = rows.reduce(0) { $0 + $1.content.storage.count + 32 }
            guard stagedBytes + byteCount <= settings.stagedBytesMax else {
                stagedBytes -= arrival.byteCount
                counters.chunksDropped += 1
                return
            }
            stagedBytes += byteCount
            arrival.byteCount += byteCount
            if !rows.isEmpty { arrival.staged.append(rows) }
        } else {
            var writes: [StoreWrite] = []
            for row in rows { put(shard, row, version: row.version, rows: &writes) }
            effects.append(.store(writes))
            emitRegistryRows(rows, shard)
        }
        arrivals[chunk.shard] = arrival
        effects.append(
            .send(
                .rowsTaken(shard: chunk.shard, epoch: chunk.epoch, piece: chunk.piece, to: chunk.to),
                to: peer.node))
    }

    /// Empties this node's table of a shard whose rows still exist on other nodes. The device registry is reported as
    /// replaced by an empty one, not as deleted row by row, which would stop the starts being sent to its tokens.
    func discardReplica(_ shard: HeldShard, writes: inout [StoreWrite]) {
        delete(shard.table.removeAll(), of: shard, writes: &writes)
        if shard.number == Shard.registry { effects.append(.registryChanged([], isWhole: true)) }
    }

    /// Appends the writes that delete `removed` from disk, after these rows have left the table.
    func delete(_ removed: some Sequence<ShardTable.Row>, of shard: HeldShard, writes: inout [StoreWrite]) {
        writes += removed.map { StoredShard.removal(of: $0.content, shard: shard.number) }
    }

    func emitRegistryRows(_ rows: [ShardRow], _ shard: HeldShard) {
        guard shard.number == Shard.registry, !rows.isEmpty else { return }
        effects.append(.registryChanged(rows))
    }
}
