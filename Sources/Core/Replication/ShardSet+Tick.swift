import CarillonCoreTypes
package import CarillonPrimitives
import Wire

/// Periodic work on shards: retries, reports to the coordinator, dropping tombstones and comparing digests.
extension ShardSet {
    private static let repeatMilliseconds: Int64 = 1000
    private static let sweepMilliseconds: Int64 = 10_000

    /// When `tick` and `endTurn` are next due, in milliseconds on the same clock as `now`; nil if nothing is scheduled.
    package var nextDeadline: BootTime? {
        guard merges.isEmpty else { return .distantPast }
        var next = min(retryAt, repeatAt, sweepAt, digestAt)
        for shard in renewing {
            next = min(next, shard.stage == .active ? .distantPast : shard.renewal?.until ?? .distantFuture)
        }
        for peer in peers where !peer.sections.isEmpty { next = min(next, peer.sectionsDue, ownDiskIsLateAt) }
        return next == .distantFuture ? nil : next
    }

    /// Runs the work that is due: retries, timeouts, repeated reports, digests and the sweep of tombstones.
    package func tick(batch: UInt64, now: BootTime) {
        advanceMerges(now: now)
        finishRenewals(batch: batch, now: now)
        if now >= retryAt { retry(now: now) }
        if now >= repeatAt {
            repeatAt = now + Self.repeatMilliseconds
            repeatReports()
            reportWaiting()
            reportRegistryCopy(now: now)
            dropRemovedPeers()
        }
        if now >= sweepAt {
            let isFirst = sweepAt == .distantPast
            sweepAt = now + Self.sweepMilliseconds
            if !isFirst { sweepTombstones(batch: batch, now: now) }
        }
        if let sharing { sharingSweep.advance(through: shards, sharing, now: now) }
        if now >= digestAt {
            let isFirst = digestAt == .distantPast
            digestAt = now + settings.digestMilliseconds
            if !isFirst { sendDigests() }
        }
    }

    // MARK: Retries

    private func retry(now: BootTime) {
        retryAt = .distantFuture
        for peer in peers {
            askAgain(peer, now: now)
            expireTransfers(peer, now: now)
            probe(peer, now: now)
        }
        expireFetches(now: now)
        for peer in peers {
            if peer.mayBeUnknown { retryAt = min(retryAt, max(peer.askAt, now + 1)) }
            if !peer.transfers.isEmpty || !peer.messages.isEmpty || !peer.jobs.isEmpty {
                retryAt = min(retryAt, now + settings.promiseRetryMilliseconds)
            }
        }
    }

    private func askAgain(_ peer: ShardPeer, now: BootTime) {
        guard peer.mayBeUnknown, now >= peer.askAt else { return }
        peer.toAsk = []
        for shard in led {
            guard shard.isLeading, shard.stage != .promising,
                let member = shard.member(peer)
            else { continue }
            // A member whose table was invalid may have a valid one by now.
            if member.state == .answered, !member.isValid { member.state = .unknown }
            guard member.state == .unknown else { continue }
            peer.toAsk.append(shard.number)
        }
        peer.mayBeUnknown = !peer.toAsk.isEmpty
        let delay = max(peer.askDelay, settings.promiseRetryMilliseconds)
        peer.askDelay = min(delay * 2, settings.promiseRetryMilliseconds * 10)
        peer.askAt = now + delay
    }

    /// Sends an empty message when acknowledgments are overdue, and eventually restarts the stream. A peer detects
    /// loss by a gap in the numbers, so it would not notice that the last message was lost.
    private func probe(_ peer: ShardPeer, now: BootTime) {
        guard let oldest = peer.messages.first, now - oldest.sentAt >= fetchMilliseconds else { return }
        if now - oldest.sentAt >= fetchMilliseconds * 5 { return loseStream(peer, now: now) }
        guard now - peer.probedAt >= fetchMilliseconds else { return }
        peer.probedAt = now
        sendSections([], byteCount: 0, peer: peer, now: now)
    }

    private func expireFetches(now: BootTime) {
        for shard in led where shard.stage == .fetching {
            // The source of a long transfer gets time to resend.
            let isLong: Bool = arrivals[shard.number]?.nextChunk ?? 0 >= settings.longTransferChunks
            let deadline: BootTime = shard.sourceSince + fetchMilliseconds * (isLong ? 3 : 1)
            guard now >= deadline else {
                retryAt = min(retryAt, deadline)
                continue
            }
            // Other members may suffice for the read quorum. The stalled source counts again once it has responded
            // anew.
            if let source = shard.source, let member = shard.member(source) {
                member.hasPromised = false
                member.forgetWatermark()
            }
            dropArrival(shard.number)
            shard.source = nil
            shard.stage = .asking
            evaluate(shard)
        }
    }

    // MARK: Reports

    /// Reports to the coordinator the members that have newly caught up with a shard owned here.
    func reportMembers(_ shard: HeldShard) {
        for member in shard.members {
            guard member.isInSync, !member.isReported, shard.stage == .active else { continue }
            member.isReported = true
            openProgress.synced.append(synced(shard, member))
        }
    }

    private func synced(_ shard: HeldShard, _ member: ShardMember) -> Progress.ShardMember {
        Progress.ShardMember(
            shard: shard.number, epoch: shard.epoch, member: member.peer.node)
    }

    /// Repeats reports that may have been lost: active shards that the coordinator has not confirmed, learners that it
    /// may promote, and shards that are placed here but closed.
    private func repeatReports() {
        for shard in led where shard.stage == .closed {
            // Wait one round before reporting: after a restart the coordinator assigns new epochs unasked.
            if shard.isGivenUp { giveUp(shard) } else { shard.isGivenUp = true }
        }
        for shard in led where shard.stage == .active {
            if !shard.entry.former.isEmpty, shard.mayBeConfirmed { openProgress.active.append(shard.placed) }
            for member in shard.members where member.isLearner && member.isInSync {
                openProgress.synced.append(synced(shard, member))
            }
        }
    }

    /// Tells the coordinator which shards this node cannot take over until more of their replicas respond.
    private func reportWaiting() {
        let waiting = led.filter { $0.stage == .asking }.map(\.placed)
        if !waiting.isEmpty { effects.append(.waiting(waiting)) }
    }

    /// Reports every active shard and in-sync member again, because a new coordinator has none of the earlier reports.
    package func reportAll() {
        openProgress = Progress()
        for shard in led where shard.stage == .active {
            if shard.mayBeConfirmed { openProgress.active.append(shard.placed) }
            for member in shard.members where member.isInSync {
                openProgress.synced.append(synced(shard, member))
            }
        }
        flushProgress()
    }

    func flushProgress() {
        guard openProgress != Progress() else { return }
        effects.append(.progress(openProgress.fitted))
        openProgress = Progress()
    }

    // MARK: Tombstones

    /// The number of disk writes after which the tombstone sweep pauses for `sweepPauseMilliseconds`.
    private static let sweptAtOnce = 1_000
    private static let sweepPauseMilliseconds: Int64 = 20

    /// Drops tombstones that every replica and learner has stored, and those that have expired. A change without rows
    /// tells the other members to do the same.
    private func sweepTombstones(batch: UInt64, now: BootTime) {
        if settings.mutant.injectsBug(.tombstonesDroppedEarly) { return }
        serial += 1
        var writes: [StoreWrite] = []
        while sweepPlace < shards.count, writes.count < Self.sweptAtOnce {
            let shard = shards[sweepPlace]
            sweepPlace += 1
            guard shard.stage == .active, shard.table.tombstoneCount > 0 else {
                shard.tombstonesSince = nil
                continue
            }
            let purge = shard.purgeDue(now: now, keepMilliseconds: settings.tombstoneMilliseconds)
            guard purge > shard.table.purge else { continue }
            let hasMore = purge == shard.table.purgeLimit
            change(shard, purge: purge, batch: batch, now: now, writes: &writes)
            if hasMore {
                sweepPlace -= 1
                break
            }
        }
        if sweepPlace < shards.count { sweepAt = now + Self.sweepPauseMilliseconds } else { sweepPlace = 0 }
        if !writes.isEmpty { effects.append(.store(writes)) }
    }

    private func change(
        _ shard: HeldShard, purge: ShardVersion, batch: UInt64, now: BootTime, writes: inout [StoreWrite]
    ) {
        var sections: [ReplicationSection] = []
        begin(shard, batch: batch, sections: &sections, now: now)
        sections[0].purge = purge
        finish(sections[0], rows: &writes, now: now)
    }

    // MARK: Digests

    private func sendDigests() {
        var digests: [NodeID: [ShardDigest]] = [:]
        for shard in led where shard.stage == .active {
            let digest = digest(shard.number)
            for member in shard.members where member.isInSync { digests[member.peer.node, default: []].append(digest) }
        }
        for peer in peers {
            guard let digests = digests[peer.node] else { continue }
            flushSections(peer, now: digestAt - settings.digestMilliseconds)
            effects.append(.send(.digests(digests), to: peer.node))
        }
    }

    /// Handles digests from a peer. A replica or learner compares the owner's digests with its own, and sends back
    /// those that differ. An owner that gets one back sends that member the whole shard.
    func compare(_ digests: [ShardDigest], from peer: ShardPeer) {
        var differing: [ShardDigest] = []
        for theirs in digests {
            guard theirs.shard <= Shard.registry else {
                counters.unknownShards += 1
                continue
            }
            let shard = shards[Int(theirs.shard)]
            finishMerge(of: theirs.shard)
            if !shard.isLeading {
                let ours = digest(theirs.shard)
                guard theirs.watermark.epoch == shard.promised, ours.watermark == theirs.watermark,
                    ours.count != theirs.count || ours.hash != theirs.hash
                else { continue }
                differing.append(ours)
            } else if shard.isOpen, theirs.watermark.epoch == shard.epoch,
                let member = shard.member(peer), member.isInSync
            {
                counters.digestsDiffered += 1
                effects.append(.notice(.digestsDiffer(shard: theirs.shard, member: peer.node)))
                member.needsWhole = true
                queueRows(shard, member)
            }
        }
        counters.digestsDiffered += UInt64(differing.count)
        if !differing.isEmpty { effects.append(.send(.digests(differing), to: peer.node)) }
    }
}
