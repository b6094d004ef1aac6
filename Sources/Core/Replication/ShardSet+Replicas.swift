import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// Dispatches replication messages, and applies and acknowledges changes on a replica.
extension ShardSet {
    /// Handles a replication message from a peer. `batch` is the node's open batch: rows that are emitted now become
    /// durable with it.
    package func handle(
        _ message: ReplicationMessage, from node: NodeID, generation: UInt64, batch: UInt64, now: BootTime
    ) {
        let peer = peer(node)
        // The peer has restarted since, and may have lost what this message confirms.
        guard generation >= peer.generation else { return counters.staleMessages += 1 }
        if generation > peer.generation { peerChanged(node, generation: generation, now: now) }
        switch message {
        case .copies(let stream, let sections):
            takeSections(stream, sections, from: peer)
        case .copied(let stream, let refused):
            copied(stream, refused: refused, from: peer, now: now)
        case .promise(let requests):
            promise(requests, from: peer)
        case .promised(let responses):
            peer.askDelay = settings.promiseRetryMilliseconds
            promised(responses, from: peer)
        case .rows(let chunk):
            rows(chunk, from: peer, now: now)
        case .rowsTaken(let number, let epoch, let chunk, let to):
            rowsTaken(number, epoch: epoch, chunk: chunk, to: to, from: peer, now: now)
        case .rowsWanted(let requests):
            rowsWanted(requests, from: peer)
        case .digests(let digests):
            compare(digests, from: peer)
        case .linkAsked, .linkHeard, .partition: break
        }
        checkAll()
    }

    private func takeSections(_ stream: UInt64, _ sections: [ReplicationSection], from peer: ShardPeer) {
        let received = peer.received
        let isNew = received == 0 || ShardPeer.isNewer(stream, than: received)
        // An acknowledgment covers all earlier messages of its stream, so none may be skipped.
        guard stream == received &+ 1 || (isNew && stream & 0xffff_ffff == 1) else {
            if isNew || stream >> 32 == received >> 32 && stream > received {
                peer.lostStream = (stream >> 32) << 32
            } else if stream >> 32 != received >> 32 {
                // This node has already received a later stream from this peer's ID. The acknowledgment carries that
                // stream's number, so that the peer can continue above it.
                peer.isAcknowledgmentDue = true
            }
            return
        }
        if isNew { peer.refused = [:] }
        peer.received = stream
        peer.isAcknowledgmentDue = true
        var writes: [StoreWrite] = []
        writes.reserveCapacity(sections.count)
        for section in sections {
            guard section.shard <= Shard.registry else {
                counters.unknownShards += 1
                continue
            }
            handleSection(section, from: peer, writes: &writes)
        }
        if !writes.isEmpty { effects.append(.store(writes)) }
    }

    private func handleSection(_ section: ReplicationSection, from peer: ShardPeer, writes: inout [StoreWrite]) {
        let shard = shards[Int(section.shard)]
        finishMerge(of: section.shard)
        guard fits(section, from: peer), shard.checkKinds(of: section.rows, from: peer) else {
            counters.sectionsRefused += 1
            return peer.refuse(shard.number, section.version)
        }
        counters.sectionsTaken += 1
        if !peer.refused.isEmpty { peer.makeUp(section.shard, upTo: section.version) }
        shard.table.watermark = section.version
        if section.version.count == 1 { shard.table.base = section.previous }
        apply(section, rows: &writes)
        // A restart recovers the watermark from the versions of rows, so a change without rows must store the state.
        if section.rows.isEmpty { writes.append(stateRow(shard)) }
        if section.shard == Shard.registry, !section.rows.isEmpty { effects.append(.registryChanged(section.rows)) }
    }

    private func fits(_ section: ReplicationSection, from peer: ShardPeer) -> Bool {
        let shard = shards[Int(section.shard)]
        let epoch = section.version.epoch
        let promised = shard.promised
        // An epoch is Raft's term. The new owner has read this replica, and would miss a former owner's late change.
        guard settings.mutant.injectsBug(.noEpochFence) ? epoch <= promised : epoch == promised,
            shard.mayBeLed(by: peer, in: epoch)
        else { return false }
        let watermark = shard.table.watermark
        // Raft's log matching: a watermark must stand for all changes up to it, because failovers compare only that.
        let follows =
            settings.mutant.injectsBug(.gapAccepted) ? section.version > watermark : section.previous == watermark
        return follows && !shard.isLeading && shard.table.isValid
            && section.version > section.previous
    }

    /// Acknowledges the changes received from `peer` in this turn once they are durable, and reports any gap.
    func flushResponses(_ peer: ShardPeer) {
        let node = peer.node
        if peer.isAcknowledgmentDue {
            peer.isAcknowledgmentDue = false
            let refused = peer.refused.keys.sorted().map {
                SectionRefusal(
                    shard: $0, watermark: shards[Int($0)].table.watermark, promised: shards[Int($0)].promised)
            }
            let message = ReplicationMessage.copied(stream: peer.received, refused: refused)
            // The owner counts this replica towards a commit, so the changes must survive a crash.
            let isEarly = settings.mutant.injectsBug(.copiedBeforeStored)
            effects.append(isEarly ? .send(message, to: node) : .sendAfterStored(message, to: node))
        }
        if let stream = peer.lostStream {
            peer.lostStream = nil
            effects.append(.send(.copied(stream: stream, refused: []), to: node))
        }
    }
}
