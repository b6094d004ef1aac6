package import CarillonCoreTypes
package import CarillonPrimitives
import Wire

/// Applies the owner's changes and streams them to the other members.
extension ShardSet {
    /// Applies, stores and replicates a turn's writes. Writes to a shard that is changing its epoch wait, and writes to
    /// a shard not served here are dropped and counted. Call it once per turn, since each call uses one version per
    /// shard.
    package func write(_ writes: [ShardWrite], batch: UInt64, now: BootTime) {
        serial += 1
        var sections: [ReplicationSection] = []
        sections.reserveCapacity(min(writes.count, shards.count))
        for write in writes {
            guard write.shard <= Shard.registry, shards[Int(write.shard)].isServed else {
                counters.writesDropped += 1
                continue
            }
            let shard = shards[Int(write.shard)]
            guard shard.renewal == nil else {
                shard.renewal?.hold(write)
                continue
            }
            if shard.sectionTurn != serial { begin(shard, batch: batch, sections: &sections, now: now) }
            sections[shard.section].rows.append(ShardRow(write.content, version: shard.table.watermark))
        }
        guard !sections.isEmpty else { return }
        var rows: [StoreWrite] = []
        rows.reserveCapacity(writes.count)
        for var section in sections {
            // Every row beyond `writes.count` deletes a tombstone. Once there are `purgedAtOnce` of them, the remaining
            // shards leave their tombstones to a later write or the sweep.
            if rows.count >= writes.count + ShardTable.purgedAtOnce {
                section.purge = shards[Int(section.shard)].table.purge
            }
            finish(section, rows: &rows, now: now)
        }
        effects.append(.store(rows))
        for peer in peers where now >= peer.sectionsDue { flushSections(peer, now: now) }
    }

    /// Assigns the shard's next version, and appends an empty `ReplicationSection` for that change to `sections`.
    func begin(_ shard: HeldShard, batch: UInt64, sections: inout [ReplicationSection], now: BootTime) {
        let previous = shard.table.watermark
        assert(shard.entry.owner == me && shard.isOpen(in: previous.epoch), "only an epoch's owner assigns versions")
        let version = ShardVersion(epoch: previous.epoch, count: previous.count + 1)
        shard.sectionTurn = serial
        shard.section = sections.count
        shard.table.watermark = version
        shard.uncommitted.add(count: version.count, batch: batch, limit: settings.uncommittedMax)
        ownChanges.append(
            OwnChange(batch: batch, shard: shard.number, epoch: version.epoch, count: version.count, madeAt: now))
        let purge = shard.purgeWithWrite(mutant: settings.mutant)
        sections.append(
            ReplicationSection(shard: shard.number, version: version, previous: previous, purge: purge, rows: []))
    }

    /// When this node's oldest pending write counts as slow; `.distantFuture` if there is none. Changes that were held
    /// back for batching are then sent at once, so that other replicas can commit them.
    var ownDiskIsLateAt: BootTime {
        ownChanges.first.map { $0.madeAt + settings.ownDiskMilliseconds } ?? .distantFuture
    }

    /// Applies a change and queues it for the members. If the write quorum is two, only the replica that is likely to
    /// acknowledge first gets it at once. The other, *spare* replicas get changes in batches, which saves packets and
    /// flushes, and complete the quorum if the first is silent. Changes of the device registry always go at once,
    /// because every node needs them to find devices.
    func finish(_ section: ReplicationSection, rows: inout [StoreWrite], now: BootTime) {
        let shard = shards[Int(section.shard)]
        apply(section, rows: &rows)
        let first = shard.replicasNeeded == 2 ? shard.members.promptestReplica(now: now) : nil
        for member in shard.members {
            guard member.state == .streaming else {
                member.backlog?.append(section)
                continue
            }
            let mayWait = first != nil && member !== first && shard.number != Shard.registry
            member.peer.add(section, due: mayWait ? now + settings.spareReplicaMilliseconds : now)
        }
    }

    /// Puts the rows of one change (`section`) into the shard's table and on disk, on the owner and on each replica
    /// alike.
    func apply(_ section: ReplicationSection, rows: inout [StoreWrite]) {
        let shard = shards[Int(section.shard)]
        assert(merge(of: section.shard) == nil, "a change meets a table that is between two versions")
        for row in section.rows {
            put(shard, row, version: section.version, rows: &rows)
        }
        guard section.purge > shard.table.purge else { return }
        drop(shard, upTo: section.purge, rows: &rows)
        rows.append(stateRow(shard))
    }

    func put(_ shard: HeldShard, _ row: ShardRow, version: ShardVersion, rows: inout [StoreWrite]) {
        guard let kind = StoredKind(inShardTable: row.content.kind) else { return }
        if !row.content.hasValue, settings.mutant.injectsBug(.tombstonesDroppedEarly) {
            shard.table.remove(named: row.content)
            rows.append(StoredShard.removal(of: row.content, shard: shard.number))
        } else {
            shard.table.put(sharing?.sharingBytes(of: row.content) ?? row.content, version: version)
            rows.append(StoredShard.write(row.content, as: kind, version: version, shard: shard.number))
        }
    }

    /// Removes the shard's tombstones up to `purge` from its table, and appends their deletions from disk to `rows`.
    func drop(_ shard: HeldShard, upTo purge: ShardVersion, rows: inout [StoreWrite]) {
        shard.table.purge = purge
        for tombstone in shard.table.drop(upTo: purge) {
            counters.tombstonesDropped += 1
            rows.append(StoredShard.removal(of: tombstone, shard: shard.number))
        }
    }

    // MARK: Streams

    /// Sends the changes that are queued for `peer`, in messages of about `messageBytes`.
    func flushSections(_ peer: ShardPeer, now: BootTime) {
        guard !peer.sections.isEmpty else { return }
        let sections = peer.takeSections()
        var first = 0
        var byteCount = 0
        for index in sections.indices {
            let size = sections[index].messageBytes
            if byteCount + size > settings.messageBytes, index > first {
                sendSections(Array(sections[first..<index]), byteCount: byteCount, peer: peer, now: now)
                first = index
                byteCount = 0
            }
            byteCount += size
        }
        sendSections(Array(sections[first...]), byteCount: byteCount, peer: peer, now: now)
        if peer.bytesUnderWay > settings.replicationBytesMax || peer.isStreamWornOut { loseStream(peer, now: now) }
    }

    func sendSections(_ sections: [ReplicationSection], byteCount: Int, peer: ShardPeer, now: BootTime) {
        peer.stream += 1
        let stream = peer.stream
        for section in sections {
            peer.sentSections.append(
                ShardPeer.SentSection(
                    stream: stream, shard: section.shard, epoch: section.version.epoch, count: section.version.count))
        }
        peer.messages.append(ShardPeer.Message(stream: stream, byteCount: byteCount, sentAt: now))
        peer.bytesUnderWay += byteCount
        retryAt = min(retryAt, now + fetchMilliseconds)
        effects.append(.send(.copies(stream: stream, sections: sections), to: peer.node))
    }

    /// Restarts the stream after a message was lost or the peer stopped responding. The peer must report its watermark
    /// again for every shard with unacknowledged changes.
    func loseStream(_ peer: ShardPeer, now: BootTime) {
        counters.streamsLost += 1
        for sent in peer.sentSections.all {
            let shard = shards[Int(sent.shard)]
            guard shard.isOpen(in: sent.epoch),
                let member = shard.member(peer),
                member.state == .streaming
            else { continue }
            member.forgetWatermark()
        }
        peer.sentSections = FIFO()
        peer.messages = FIFO()
        peer.bytesUnderWay = 0
        peer.beginStream()
        retryAt = min(retryAt, now + settings.promiseRetryMilliseconds)
    }

    /// Restarts the stream above `stream`, a number that the peer acknowledged but this run never sent. Anyone with
    /// this node's mesh key can cause that, and the peer would otherwise ignore all further changes.
    private func beginAbove(_ stream: UInt64, peer: ShardPeer, now: BootTime) {
        peer.stream = (stream >> 32) << 32
        forgetProgress(of: peer)
        peer.mayBeUnknown = true
        loseStream(peer, now: now)
    }

    /// Handles a peer's cumulative acknowledgment of the messages up to `stream`.
    func copied(_ stream: UInt64, refused: [SectionRefusal], from peer: ShardPeer, now: BootTime) {
        if ShardPeer.isNewer(stream, than: peer.stream) { return beginAbove(stream, peer: peer, now: now) }
        guard stream >> 32 == peer.stream >> 32, stream <= peer.stream else { return }
        // A message count of 0 means that the peer found a gap in the stream.
        guard stream & 0xffff_ffff != 0 else { return loseStream(peer, now: now) }
        serial += 1
        peer.respondedAt = now
        for refusal in refused where refusal.shard <= Shard.registry {
            shards[Int(refusal.shard)].refusalTurn = serial
        }
        while let message = peer.messages.first, message.stream <= stream {
            peer.messages.removeFirst()
            peer.bytesUnderWay -= message.byteCount
            peer.noteWait(milliseconds: now - message.sentAt)
        }
        while let sent = peer.sentSections.first, sent.stream <= stream {
            peer.sentSections.removeFirst()
            let shard = shards[Int(sent.shard)]
            guard shard.isOpen(in: sent.epoch), shard.refusalTurn != serial,
                let member = shard.member(peer)
            else { continue }
            member.noteDurable(upTo: sent.count)
            scheduleCheck(shard)
        }
        assert(peer.messages.isEmpty ? peer.bytesUnderWay == 0 : peer.bytesUnderWay >= 0, "bytes are miscounted")
        for refusal in refused { refusedBy(peer, refusal, stream: stream) }
        if !refused.isEmpty { peer.isRefused = true }
        if peer.isRefused, peer.messages.isEmpty { peer.beginStream() }
    }

    private func refusedBy(_ peer: ShardPeer, _ refusal: SectionRefusal, stream: UInt64) {
        guard refusal.shard <= Shard.registry else { return counters.unknownShards += 1 }
        let shard = shards[Int(refusal.shard)]
        guard shard.isOpen, let member = shard.member(peer) else { return }
        if refusal.promised > shard.epoch { return fence(shard) }
        guard member.state == .streaming, stream >= member.since
        else { return }
        member.forgetWatermark()
        shard.askMembers()
    }
}
