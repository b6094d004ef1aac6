import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Receives transfers of rows, as a member that is catching up or as a new owner that fetches what it lacks.
extension ShardSet {
    func rows(_ piece: RowsPiece, from peer: ShardPeer, now: Int64) {
        guard piece.shard <= Shard.registry else { return counters.unknownShards += 1 }
        let shard = shards[Int(piece.shard)]
        let isFetching = shard.stage == .fetching && shard.source === peer
        guard piece.epoch == shard.promised,
            isFetching || !shard.isLeading && shard.mayBeLed(by: peer, in: piece.epoch)
        else {
            counters.piecesDropped += 1
            return
        }
        guard !acknowledgeIfMerging(piece, from: peer) else { return }
        finishMerge(of: piece.shard)
        if isOutrun(piece, shard) {
            counters.piecesDropped += 1
            return
        }
        guard shard.checkKinds(of: piece.rows, from: peer) else {
            counters.piecesDropped += 1
            return dropArrival(piece.shard)
        }
        guard !passesOver(piece, shard, peer) else { return counters.piecesDropped += 1 }
        if piece.piece == 0 { beginArrival(piece, shard, peer) }
        guard var arrival = arrivals.removeValue(forKey: piece.shard) else {
            counters.piecesDropped += 1
            return
        }
        guard arrival.includes(piece, from: peer), arrival.nextPiece == piece.piece else {
            stagedBytes -= arrival.byteCount
            counters.piecesDropped += 1
            return
        }
        guard arrival.comparison?.holds(for: shard.table) ?? true else {
            // A delayed change has modified the table, so rows that were skipped as equal may be needed after all.
            stagedBytes -= arrival.byteCount
            return refuse(piece, shard, peer)
        }
        let rows = arrival.comparison?.differing(piece.rows, from: shard.table) ?? piece.rows
        arrival.nextPiece += 1
        if isFetching { shard.sourceSince = now }
        if piece.shard == Shard.registry { noteRegistryCopy(piece, now: now) }
        if piece.isLast {
            stagedBytes -= arrival.byteCount
            guard piece.isWhole || shard.table.watermark == piece.from else { return refuse(piece, shard, peer) }
            arrival.staged.append(rows)
            let surplus: [ShardTable.Row] = arrival.comparison?.surplus(in: shard.table) ?? []
            begin(RowsMerge(last: piece, from: peer, surplus: surplus, pieces: arrival.staged), now: now)
        } else {
            keep(piece, rows: rows, &arrival, shard, peer)
        }
    }

    /// Whether this is a piece of a long transfer that is repeated or follows a lost one. The sender resends until it
    /// has an acknowledgement, so what has arrived is kept.
    private func passesOver(_ piece: RowsPiece, _ shard: HeldShard, _ peer: ShardPeer) -> Bool {
        guard piece.piece >= settings.longTransferPieces else { return false }
        let taken: ReplicationMessage = .rowsTaken(
            shard: piece.shard, epoch: piece.epoch, piece: piece.piece, to: piece.to)
        guard let arrival = arrivals[piece.shard] else {
            let wasCompleted: Bool = shard.completion == taken && shard.table.isValid
            if wasCompleted { effects.append(.sendAfterStored(taken, to: peer.node)) }
            return true
        }
        guard arrival.includes(piece, from: peer) else { return true }
        if piece.piece < arrival.nextPiece { effects.append(.send(taken, to: peer.node)) }
        return piece.piece != arrival.nextPiece
    }

    private func refuse(_ piece: RowsPiece, _ shard: HeldShard, _ peer: ShardPeer) {
        counters.piecesDropped += 1
        if !shard.isLeading { peer.refuse(shard.number, piece.to) }
    }

    /// Whether the table already has later changes of the same epoch than this transfer. Such a piece was delayed on a
    /// connection that has since been replaced, and applying it would roll the table back.
    private func isOutrun(_ piece: RowsPiece, _ shard: HeldShard) -> Bool {
        let table = shard.table
        return table.isValid && table.watermark.epoch == piece.epoch && piece.to < table.watermark
    }

    private func beginArrival(_ piece: RowsPiece, _ shard: HeldShard, _ peer: ShardPeer) {
        dropArrival(piece.shard)
        shard.completion = nil
        let table = shard.table
        guard piece.isWhole || (table.isValid && table.watermark == piece.from) else {
            // The transfer does not start at this table's watermark. The refusal makes the owner ask for the watermark
            // again; a fetch by this node times out and is retried.
            if !shard.isLeading { peer.refuse(shard.number, piece.to) }
            return
        }
        arrivals[piece.shard] = RowsArrival(
            peer: peer, epoch: piece.epoch, from: piece.from, to: piece.to, isWhole: piece.isWhole)
        guard piece.isWhole else { return }
        // Clearing what a long transfer has left would take a long turn.
        let isLargeRemainder: Bool =
            table.validity == .invalid && table.byteCount > settings.pieceBytes * settings.longTransferPieces
        if table.isValid || piece.isLast || isLargeRemainder {
            arrivals[piece.shard]?.comparison = TableComparison(table)
            return
        }
        // An invalid table need not be preserved, so it is cleared and the pieces are applied without staging.
        var writes: [StoreWrite] = []
        discardReplica(shard, writes: &writes)
        if shard.table.validity != .distrusted { shard.table.validity = .invalid }
        writes.append(stateRow(shard))
        effects.append(.store(writes))
    }

    private func keep(
        _ piece: RowsPiece, rows: [ShardRow], _ arrival: inout RowsArrival, _ shard: HeldShard, _ peer: ShardPeer
    ) {
        if shard.table.isValid {
            let byteCount = rows.reduce(0) { $0 + $1.content.storage.count + 32 }
            guard stagedBytes + byteCount <= settings.stagedBytesMax else {
                stagedBytes -= arrival.byteCount
                counters.piecesDropped += 1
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
        arrivals[piece.shard] = arrival
        effects.append(
            .send(
                .rowsTaken(shard: piece.shard, epoch: piece.epoch, piece: piece.piece, to: piece.to),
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
