import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Sends rows to a member that is behind, or to a new owner that asked for them.
extension ShardSet {
    /// Queues a transfer of the rows that a member of an owned shard lacks.
    func queueRows(_ shard: HeldShard, _ member: ShardMember) {
        let table = shard.table
        let isWhole = !member.isValid || member.needsWhole || !extends(table, member.watermark)
        serial += 1
        member.state = .syncing
        member.job = serial
        if isWhole { member.matched = 0 }
        member.peer.queue(
            RowsJob(
                shard: shard.number, epoch: shard.epoch,
                from: isWhole ? .zero : member.watermark, isWhole: isWhole, isForOwner: false, serial: serial))
    }

    private func extends(_ table: ShardTable, _ version: ShardVersion) -> Bool {
        table.extends(version) || (settings.mutant.injectsBug(.divergentTailKept) && version != .zero)
    }

    /// Queues transfers for a new owner that asks for the rows it lacks.
    func rowsWanted(_ requests: [RowsRequest], from peer: ShardPeer) {
        for request in requests {
            guard request.shard <= Shard.registry else {
                counters.unknownShards += 1
                continue
            }
            let shard = shards[Int(request.shard)]
            finishMerge(of: request.shard)
            guard !shard.isLeading, shard.promised == request.epoch, shard.table.isValid,
                !peer.jobs.all.contains(where: { $0.shard == request.shard })
            else { continue }
            peer.removeTransfer(of: request.shard)
            let isWhole = !extends(shard.table, request.watermark)
            peer.queue(
                RowsJob(
                    shard: request.shard, epoch: request.epoch, from: isWhole ? .zero : request.watermark,
                    isWhole: isWhole, isForOwner: true))
        }
    }

    /// Sends `peer` chunks of its running and queued row transfers, up to the limit on unacknowledged bytes.
    func pump(_ peer: ShardPeer, now: BootTime) {
        for transfer in peer.transfers { sendChunks(of: transfer, to: peer) }
        while let job = peer.jobs.first, hasCredit(peer) {
            let isLarge = shards[Int(job.shard)].table.byteCount > settings.chunkBytes
            if isLarge {
                let large = peer.transfers.reduce(0) { $0 + ($1.isSent ? 0 : 1) }
                guard large < settings.shardsSyncingPerPeer else { return }
            }
            peer.jobs.removeFirst()
            begin(job, peer: peer, now: now)
        }
    }

    private func hasCredit(_ peer: ShardPeer) -> Bool {
        peer.rowBytesUnderWay < settings.chunkBytes * settings.chunksInFlightPerPeer
    }

    private func isWanted(_ job: RowsJob, _ peer: ShardPeer) -> Bool {
        let held = shards[Int(job.shard)]
        if job.isForOwner { return !held.isLeading && held.promised == job.epoch }
        guard held.isOpen, held.epoch == job.epoch, let member = held.member(peer) else { return false }
        return member.state == .syncing && member.job == job.serial
    }

    private func begin(_ job: RowsJob, peer: ShardPeer, now: BootTime) {
        guard isWanted(job, peer) else { return }
        peer.removeTransfer(of: job.shard)
        let shard = shards[Int(job.shard)]
        finishMerge(of: job.shard)
        var job = job
        // Tombstones that the peer needs may have been dropped since the job was queued.
        if !job.isWhole, !extends(shard.table, job.from) {
            job.isWhole = true
            job.from = .zero
        }
        if job.isWhole { counters.wholeTransfers += 1 }
        let transfer = RowsTransfer(job, of: shard, settings: settings, now: now)
        peer.transfers.append(transfer)
        retryAt = min(retryAt, now + fetchMilliseconds)
        sendChunks(of: transfer, to: peer)
        guard !job.isForOwner, let member = shard.member(peer) else { return }
        transfer.hasLookalike = member.chunkedTo == transfer.to
        guard transfer.isSent, transfer.chunkCount == 1 else {
            member.chunkedTo = transfer.to
            member.backlog = ChangeBacklog()
            return
        }
        // The transfer fits in one chunk, which precedes any later changes, so streaming can begin now.
        member.needsWhole = false
        member.beginStreaming()
    }

    private func sendChunks(of transfer: RowsTransfer, to peer: ShardPeer) {
        while !transfer.isSent, transfer.isLong ? transfer.hasRoom : hasCredit(peer) {
            let (chunk, credit): (RowsPiece, Int) = transfer.cut()
            peer.rowBytesUnderWay += credit
            counters.chunksSent += 1
            effects.append(.send(.rows(chunk), to: peer.node))
        }
    }

    /// Handles a peer's acknowledgment of the chunks up to `chunk`.
    func rowsTaken(
        _ number: UInt16, epoch: UInt64, chunk: UInt32, to: ShardVersion, from peer: ShardPeer, now: BootTime
    ) {
        let found = peer.transfers.firstIndex {
            $0.job.shard == number && $0.job.epoch == epoch && $0.to == to
        }
        guard let found, chunk < peer.transfers[found].chunkCount else { return }
        let transfer = peer.transfers[found]
        peer.rowBytesUnderWay -= transfer.acknowledge(upTo: chunk, now: now)
        guard transfer.isAcknowledged else { return }
        peer.transfers.remove(at: found)
        guard !transfer.job.isForOwner else { return }
        finish(shards[Int(number)], transfer, peer)
    }

    /// Counts an acknowledged transfer as durable on the member. If the acknowledgment may belong to an earlier
    /// transfer, asks for the member's watermark instead.
    private func finish(_ shard: HeldShard, _ transfer: RowsTransfer, _ peer: ShardPeer) {
        guard shard.isOpen(in: transfer.job.epoch),
            let member = shard.member(peer), member.state != .unknown
        else { return }
        guard !transfer.hasLookalike else {
            member.needsWhole = false
            member.forgetWatermark()
            return shard.askMembers()
        }
        member.noteDurable(upTo: transfer.to.count)
        scheduleCheck(shard)
        guard member.state == .syncing else { return }
        member.needsWhole = false
        member.isValid = true
        member.watermark = transfer.to
        guard let changes = member.backlog?.changes(after: transfer.to, upTo: shard.table.watermark) else {
            return bringInSync(shard, member)
        }
        member.beginStreaming()
        for change in changes { peer.add(change, due: .distantPast) }
    }

    /// Resumes or abandons the transfers to `peer` that have made no progress for `fetchMilliseconds`.
    func expireTransfers(_ peer: ShardPeer, now: BootTime) {
        for transfer in peer.transfers where now - transfer.waitsSince >= fetchMilliseconds {
            if isWanted(transfer.job, peer), let chunks = transfer.retry(peerRespondedAt: peer.respondedAt, now: now) {
                effects += chunks.map { .send(.rows($0), to: peer.node) }
                sendSections([], byteCount: 0, peer: peer, now: now)
                continue
            }
            peer.removeTransfer(of: transfer.job.shard)
            let shard = shards[Int(transfer.job.shard)]
            guard !transfer.job.isForOwner, shard.isOpen(in: transfer.job.epoch) else { continue }
            shard.member(peer)?.forgetWatermark()
        }
    }
}
