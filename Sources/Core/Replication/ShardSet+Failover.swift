import CarillonCoreTypes
package import CarillonPrimitives
import Wire

/// Takes a shard over, after any change of its placement. The new owner collects the replicas' *promises* to refuse
/// earlier owners, fetches the most advanced replica's rows, and *opens* its epoch by writing an empty change.
extension ShardSet {
    /// Reports that all batches up to this one are durable on this node.
    package func stored(upTo batch: UInt64, now: BootTime) {
        registryCopy.stored(upTo: batch)
        while let change = ownChanges.first, change.batch <= batch {
            ownChanges.removeFirst()
            let shard = shards[Int(change.shard)]
            // Each epoch counts from 1, so a write of an earlier one says nothing about this one's changes.
            guard shard.isOpen(in: change.epoch) else { continue }
            shard.ownDurable = max(shard.ownDurable, change.count)
            scheduleCheck(shard)
        }
        while let promise = promises.first, promise.batch <= batch {
            promises.removeFirst()
            let shard = shards[Int(promise.shard)]
            guard shard.isLeading, shard.epoch == promise.epoch else { continue }
            shard.askMembers()
            guard shard.stage == .promising else { continue }
            shard.stage = .asking
            evaluate(shard)
        }
        checkAll()
    }

    func flushQuestions(_ peer: ShardPeer, now: BootTime) {
        if !peer.toAsk.isEmpty {
            // The placement may have changed since these shards were queued, and only an owner may ask.
            let requests = peer.toAsk.filter { shards[Int($0)].isLeading }.map {
                PromiseRequest(shard: $0, epoch: shards[Int($0)].epoch)
            }
            peer.toAsk = []
            if !requests.isEmpty { effects.append(.send(.promise(requests), to: peer.node)) }
            if peer.askAt <= now {
                peer.askDelay = settings.promiseRetryMilliseconds
                peer.askAt = now + peer.askDelay
            }
            retryAt = min(retryAt, peer.askAt)
        }
        if !peer.wanted.isEmpty {
            effects.append(.send(.rowsWanted(peer.wanted), to: peer.node))
            peer.wanted = []
        }
    }

    // MARK: On the replica

    /// Promises a new owner to refuse these shards' changes from earlier epochs. Once that is durable, responds with
    /// the version up to which each local replica is complete.
    func promise(_ requests: [PromiseRequest], from peer: ShardPeer) {
        var writes: [StoreWrite] = []
        var responses: [PromiseResponse] = []
        responses.reserveCapacity(requests.count)
        for request in requests {
            guard request.shard <= Shard.registry else {
                counters.unknownShards += 1
                continue
            }
            let shard = shards[Int(request.shard)]
            finishMerge(of: request.shard)
            // No other node can own an epoch that the placement gave to this node.
            guard !(shard.epoch == request.epoch && shard.entry.owner == me) else { continue }
            if request.epoch >= shard.promised {
                // If this owner sent rows of an unknown kind, do not respond: it would send the same rows again.
                // Without a response, it only repeats its request with backoff.
                let isSameOwner = shard.unknownRows?.peer === peer && request.epoch == shard.promised
                if isSameOwner, shard.lacksUnknownRows { continue }
                shard.unknownRows = nil
            }
            // The response to an outdated request names the placement's current epoch, so promise that one. The same
            // node may own both epochs, and would count the response as a promise of the later one.
            let epoch = max(request.epoch, shard.epoch)
            if epoch > shard.promised, epoch == request.epoch || !settings.mutant.injectsBug(.epochNamedUnpromised) {
                fence(shard)
                dropArrival(request.shard)
                shard.promised = epoch
                writes.append(stateRow(shard))
            }
            responses.append(
                PromiseResponse(
                    shard: request.shard, epoch: max(shard.promised, epoch),
                    watermark: shard.table.watermark, isValid: shard.table.isValid))
        }
        if !writes.isEmpty { effects.append(.store(writes)) }
        // Like a vote in Raft: if a crash forgot the promise, the former owner could commit through this replica.
        if !responses.isEmpty { effects.append(.sendAfterStored(.promised(responses), to: peer.node)) }
    }

    // MARK: On the new owner

    /// Records that `peer` now refuses these shards' earlier owners, and how far its replicas have got. Gives up a
    /// shard for which `peer` knows a higher epoch.
    func promised(_ responses: [PromiseResponse], from peer: ShardPeer) {
        for response in responses {
            guard response.shard <= Shard.registry else {
                counters.unknownShards += 1
                continue
            }
            let shard = shards[Int(response.shard)]
            guard shard.isLeading, let member = shard.member(peer) else { continue }
            // A later owner may have committed already, so this one must not open the shard or write to it.
            if response.epoch > shard.epoch {
                fence(shard)
                continue
            }
            guard response.epoch == shard.epoch, member.state == .unknown else { continue }
            member.notePromise(response)
            if shard.isOpen { bringInSync(shard, member) } else { evaluate(shard) }
        }
    }

    /// Queues a shard so that `endTurn` tries to advance its failover.
    func evaluate(_ shard: HeldShard) {
        guard !shard.isToEvaluate else { return }
        shard.isToEvaluate = true
        toEvaluate.append(shard)
    }

    func evaluateAll(batch: UInt64, now: BootTime) {
        guard !toEvaluate.isEmpty else { return }
        let queued = toEvaluate
        toEvaluate = []
        var writes: [StoreWrite] = []
        for shard in queued {
            shard.isToEvaluate = false
            if merge(of: shard.number) == nil { advanceFailover(shard, batch: batch, now: now, writes: &writes) }
        }
        if !writes.isEmpty { effects.append(.store(writes)) }
    }

    private func advanceFailover(_ shard: HeldShard, batch: UInt64, now: BootTime, writes: inout [StoreWrite]) {
        switch shard.stage {
        case .promising:
            guard shard.mayOpenAtOnce(mutant: settings.mutant) else { return }
        case .asking, .fetching:
            break
        default:
            return
        }
        // Fewer replicas might all lack a committed change, and would leave the former owner a write quorum.
        guard shard.hasReadEnough(me: me, mutant: settings.mutant) else {
            shard.stage = shard.stage == .promising ? .promising : .asking
            return
        }
        // Unlike Raft's leader, an owner is appointed whatever its rows, so it must first get the most advanced ones.
        if let source = shard.memberAhead(mutant: settings.mutant) {
            fetch(shard, from: source, now: now)
        } else {
            open(shard, batch: batch, now: now, writes: &writes)
        }
    }

    /// Continues a failover after a loss without the survivors that have not responded, because an operator accepts the
    /// loss of their replicas too. Does nothing unless the shard's `ShardStage` is `asking` or `fetching`.
    package func acceptLoss(_ number: UInt16) {
        guard isAfterLoss(number) else { return }
        let shard = shards[Int(number)]
        guard shard.stage == .asking || shard.stage == .fetching else { return }
        shard.acceptsLoss = true
        evaluate(shard)
    }

    /// Records that `OwnerCore` is loading an active shard. `OwnerCore` must write the changes that loading causes
    /// before the turn ends.
    package func noteAdopted(_ number: UInt16) { shards[Int(number)].isAdopted = true }

    private func fetch(_ shard: HeldShard, from member: ShardMember, now: BootTime) {
        let peer = member.peer
        guard shard.stage != .fetching || shard.source !== peer else { return }
        abandonRenewal(shard)
        shard.stage = .fetching
        shard.source = peer
        shard.sourceSince = now
        retryAt = min(retryAt, now + fetchMilliseconds)
        let isWhole = !shard.table.isValid || settings.mutant.injectsBug(.lowestWatermarkWins)
        peer.wanted.append(
            RowsRequest(
                shard: shard.number, epoch: shard.epoch,
                watermark: isWhole ? .zero : shard.table.watermark))
    }

    /// How long a transfer may go without progress before it is abandoned, in milliseconds.
    var fetchMilliseconds: Int64 { settings.promiseRetryMilliseconds * 5 }

    /// Writes the new owner's first change, which has no rows. From here on this node's replica is authoritative.
    private func open(_ shard: HeldShard, batch: UInt64, now: BootTime, writes: inout [StoreWrite]) {
        let epoch = shard.epoch
        assert(shard.promised == epoch && shard.table.watermark.epoch < epoch, "an epoch is opened twice")
        shard.openEpoch(batch: batch, uncommittedMax: settings.uncommittedMax)
        ownChanges.append(
            OwnChange(batch: batch, shard: shard.number, epoch: epoch, count: 1, madeAt: now))
        writes.append(stateRow(shard))
        for member in shard.members where member.state == .answered {
            bringInSync(shard, member)
        }
        if settings.mutant.injectsBug(.epochNotOpened) {
            shard.ownDurable = 1
            shard.committed = 1
        }
        scheduleCheck(shard)
    }

    /// Brings a member whose watermark is known in sync: sends it the rows that it lacks, then streams every change.
    func bringInSync(_ shard: HeldShard, _ member: ShardMember) {
        guard member.getsChanges else { return }
        let watermark = shard.table.watermark
        let fits = member.isValid && !member.needsWhole
        if fits, member.watermark == watermark {
            member.matched = watermark.count
            member.beginStreaming()
            scheduleCheck(shard)
        } else if fits, watermark.count == 1, member.watermark == shard.table.base {
            member.beginStreaming()
            member.peer.add(
                ReplicationSection(
                    shard: shard.number, version: watermark, previous: member.watermark,
                    purge: shard.table.purge, rows: []), due: .distantPast)
        } else {
            queueRows(shard, member)
        }
    }
}
