import Activities
import Codes
import Consensus
import Coordination
import CoreTypes
import Delivery
import Membership
import Replication
import Wire

/// Passes effects between the parts of the core until none is left.
extension NodeCore {
    func settle(now: Moment) {
        // The effects should always run out. The bound keeps a bug from hanging the node.
        for _ in 0..<10_000 {
            if membership?.effects.isEmpty == false {
                settleMembership(now: now)
            } else if consensus?.effects.isEmpty == false {
                settleConsensus(now: now)
            } else if coordinator?.effects.isEmpty == false {
                settleCoordinator(now: now)
            } else if shards?.effects.isEmpty == false {
                settleShards(now: now)
            } else if !loopback.isEmpty {
                hearMyself(now: now)
            } else {
                return
            }
        }
        preconditionFailure("the core's effect loop did not terminate")
    }

    private func hearMyself(now: Moment) {
        guard let identity, let charter else { return loopback.removeAll() }
        let header = MeshHeader(
            cluster: charter.cluster, sender: identity.id, generation: identity.generation, target: identity.id,
            targetGeneration: identity.generation)
        let messages = loopback
        loopback = []
        for message in messages {
            guard case .coordination(let message) = message else { continue }
            hear(message, header, now: now)
        }
    }

    // MARK: Membership

    private func settleMembership(now: Moment) {
        for effect in membership?.takeEffects() ?? [] {
            switch effect {
            case .send(let message, let member):
                guard disk.durableBatch > 0 else { continue }
                effects.append(.sendControl(.membership(message), to: .member(member)))
            case .sendToSeed(let name, let control, let message):
                guard disk.durableBatch > 0 else { continue }
                effects.append(.sendControl(.membership(message), to: .seed(name: name, control: control)))
            case .sendAside(let message, let member):
                guard disk.durableBatch > 0 else { continue }
                effects.append(.sendControl(.membership(message), to: .twin(member)))
            case .changed(let row, let before): changed(row, before, now: now)
            case .notice(.refused(.removed, _)): noteOwnRemoval()
            case .notice(let notice):
                if case .refused(let reason, let detail) = notice { hearRefusal(reason, detail, now: now) }
                effects.append(.clusterNotice(notice))
            }
        }
    }

    private func changed(_ row: MemberRow, _ before: MemberState?, now: Moment) {
        guard row.member.id != identity?.id else { return }
        // Copies of the directory from before a member went away must be recognisable; `watchDirectory` says why.
        if row.state == .dead || row.state == .left, directory.isDone, markAt != .max { markAt = now.bootMilliseconds }
        guard row.state == .alive else { return }
        directory.hurry()
        if before != .alive { linkWatch.hurry() }
        shards?.peerChanged(
            row.member.id, generation: row.member.incarnation.generation, now: now.bootMilliseconds)
    }

    // MARK: Consensus

    private func settleConsensus(now: Moment) {
        for effect in consensus?.takeEffects() ?? [] {
            switch effect {
            case .save(let writes, let mark):
                disk.write(writes)
                disk.note(mark: mark)
            case .send(let message, let node, let isAfterSave):
                if isAfterSave {
                    sendAfterStored(.consensus(message), to: node)
                } else {
                    send(.consensus(message), to: node)
                }
            case .apply(let entry): apply(entry, now: now)
            case .install(let bytes, let index): install(bytes, index, now: now)
            case .roleChanged: break
            }
        }
        watchRole(now: now)
    }

    private func apply(_ entry: LogEntry, now: Moment) {
        guard !isLeftBehind else { return }
        if entry.kind == .command, ClusterCommand.isNewer(entry.payload) { return stayBehind(now: now) }
        membership?.setStateIndex(entry.index)
        if entry.kind == .command {
            let before = state.placement
            for change in state.apply(entry.payload) { take(change, before, now: now) }
            countMembers()
        }
        channels.applied(upTo: entry.index, into: &effects)
        compactLog(upTo: entry.index)
    }

    private func take(_ change: ClusterChange, _ before: Placement, now: Moment) {
        switch change {
        case .placed(let shards), .confirmed(let shards):
            for shard in shards { place(shard, before: before[shard], now: now) }
        case .channel(let key, _): showChannel(key, now: now)
        case .removed: noteMembers()
        case .enrolled(let node): noteEnrolled(node, now: now)
        case .described, .generation: break
        }
    }

    private func countMembers() {
        owner.membersCount = max(1, state.members.values.count(where: \.takesShards))
    }

    /// Tells membership and the shards which nodes the log has removed. Once a lease has shown the log to be current,
    /// also gives membership the full list of enrolled nodes.
    func noteMembers() {
        let removed = Set(state.members.filter(\.value.isRemoved).keys)
        membership?.setRemoved(removed)
        shards?.removed = removed
        guard hadLease || membership?.knowsEnrolled == true else { return }
        membership?.setEnrolled(Set(state.members.keys).subtracting(removed))
    }

    /// Introduces a newly enrolled node to membership, which has ignored gossip about it so far.
    private func noteEnrolled(_ node: NodeID, now: Moment) {
        linkWatch.hurry()
        noteMembers()
        guard membership?.knowsEnrolled == true, let charter, let member = state.members[node]?.member else { return }
        membership?.meet(member, cluster: charter.cluster, now: clock.uncorrected(now))
    }

    /// Stops taking part. Continuing would serve from an outdated state and overwrite the stored snapshot with it.
    private func stayBehind(now: Moment) {
        isLeftBehind = true
        // A grant that waits for the log would count the skipped entries as applied.
        lease?.end()
        // The coordinator counts on the copies of every member that answers, and would never make them elsewhere.
        membership?.leave(now: now)
        counters.unreadableEntries += 1
        effects.append(.clusterNotice(.leftBehind))
    }

    private func install(_ bytes: [UInt8], _ index: UInt64, now: Moment) {
        guard let installed = ClusterState(bytes: bytes) else { return stayBehind(now: now) }
        let before = state
        state = installed
        countMembers()
        if installed.wasRecovered(besides: before) {
            gaveWayAt = now.bootMilliseconds
            effects.append(.clusterNotice(.gaveWay))
        }
        membership?.setStateIndex(index)
        noteMembers()
        for shard in 0...Shard.registry where state.placement[shard] != before.placement[shard] {
            place(shard, before: before.placement[shard], now: now)
        }
        for key in Set(before.channels.keys).union(state.channels.keys).sorted(by: { $0.lexicographicallyPrecedes($1) })
        {
            showChannel(key, now: now)
        }
        channels.applied(upTo: index, into: &effects)
    }

    private func place(_ shard: UInt16, before: ShardEntry, now: Moment) {
        let entry = state.placement[shard]
        if entry.owner == identity?.id {
            if let former = before.owner, former != identity?.id { taken[shard] = former }
            placedAt[shard] = now.bootMilliseconds
            if before.epoch != entry.epoch { handing.forget(shard) }
        }
        let isReplayed = identity.flatMap { state.members[$0.id] }?.generation != membership?.me.incarnation.generation
        shards?.place(
            shard, entry, keepsServing: owner.releases(shard), isReplayed: isReplayed, batch: disk.openBatch,
            now: now.bootMilliseconds)
    }

    /// Takes a snapshot when the log is long. `consensus.applied` also counts entries that are still queued as
    /// effects; waiting for the last of them makes one snapshot instead of one for each.
    private func compactLog(upTo index: UInt64) {
        guard let consensus, index == consensus.applied, consensus.logEntries > settings.logEntriesKept
        else { return }
        consensus.compact(upTo: index, state: state.encode())
    }

    // MARK: Shards

    private func settleShards(now: Moment) {
        let wanted = shards?.takeEffects() ?? []
        var gone: [UInt16] = []
        for effect in wanted {
            switch effect {
            case .store(let writes): disk.write(writes)
            case .send(let message, let node): replicate(message, to: node, isAfterStored: false)
            case .sendAfterStored(let message, let node):
                replicate(message, to: node, isAfterStored: true)
            case .committed(let shard, let batch):
                owner.handle(.committed(shard: shard, upTo: batch), now: now)
            case .activated(let shard, _): activate(shard)
            case .renewed(let shard):
                placedAt[shard] = nil
                owner.renew(shard, epoch: state.placement[shard].epoch, copies: state.placement[shard].copiesNeeded)
            case .deactivated(let shard):
                gone.append(shard)
                if shard == Shard.registry { stopReadingRegistry() } else { stopReadingAudience(of: shard) }
            case .registryChanged(let rows, let isWhole):
                if gone.contains(Shard.registry) {
                    // Relinquish the registry first: `OwnerCore` ignores observed changes while it still owns it.
                    letGo(gone, now: now)
                    gone = []
                }
                owner.observe(registry: rows.map(\.content), isWhole: isWhole)
            case .progress(let progress):
                if let leader = consensus?.leader {
                    send(.coordination(.progress(progress)), to: leader)
                }
            case .waiting(let items): tellCoordinator(.waiting(items))
            case .notice(let notice): effects.append(.clusterNotice(notice))
            }
        }
        translateOwner(now: now)
        if !gone.isEmpty { letGo(gone, now: now) }
    }

    private func activate(_ shard: UInt16) {
        if shard == Shard.registry { beginReadingRegistry() } else { activated.add(shard) }
    }

    /// Gives shards whose take-over is done to the owner: as many in one turn as take some ten milliseconds, so that
    /// pings are answered meanwhile.
    func adoptActivated(now: Moment) {
        readRegistry()
        readAudience()
        guard !activated.isEmpty, mayAdopt else { return }
        var adoptions: [Adoption] = []
        var formers: [NodeID: [Progress.ShardEpoch]] = [:]
        var waiting: [OwnerInput] = []
        var rowCount = 0
        while rowCount + waiting.count < settings.adoptedRowsPerTurn, let step = activated.next() {
            if let request = step.request { waiting.append(request) }
            for shard in step.shards where shards?.isActive(shard) == true {
                guard let rows = takeRows(of: shard, now: now) else {
                    rowCount += settings.adoptedRowsPerTurn
                    continue
                }
                rowCount += rows.count
                let epoch = state.placement[shard].epoch
                let former = taken.removeValue(forKey: shard)
                if let former { formers[former, default: []].append(Progress.ShardEpoch(shard: shard, epoch: epoch)) }
                adoptions.append(
                    Adoption(
                        shard: shard, epoch: epoch, copies: state.placement[shard].copiesNeeded, rows: rows,
                        isReassertion: former != nil, isPartial: state.placement[shard].isAfterLoss))
                shards?.noteAdopted(shard)
                if let since = placedAt.removeValue(forKey: shard) {
                    takingOver.milliseconds = max(takingOver.milliseconds, now.bootMilliseconds - since)
                }
            }
        }
        if !adoptions.isEmpty {
            counters.takeOvers += UInt64(adoptions.count)
            takingOver.shards += adoptions.count
            let summary = owner.adopt(adoptions, now: now)
            adopted.add(summary)
            counters.alertsCutShort += UInt64(summary.quieted)
            translateOwner(now: now)
            tellFormerOwners(formers)
        }
        for request in waiting { resume(request, now: now) }
        guard activated.isEmpty, takingOver.shards > 0 else { return }
        effects.append(.clusterNotice(.tookOver(shards: takingOver.shards, milliseconds: takingOver.milliseconds)))
        takingOver = (0, 0)
    }

    /// Serves a request that has waited for its shard, unless the node has lost the right to meanwhile.
    private func resume(_ request: OwnerInput, now: Moment) {
        guard let (origin, first, second) = owner.subject(of: request) else { return }
        let isHere = !isRemoved && [first, second ?? first].allSatisfy { route(shard: $0, now: now) == .here }
        if isHere { serve(request, now: now) } else { refuseMoved(origin, now: now) }
    }

    /// Tells former owners which shards are served now. They pace their hand-overs by these confirmations.
    private func tellFormerOwners(_ formers: [NodeID: [Progress.ShardEpoch]]) {
        for (node, shards) in formers.sorted(by: { $0.key < $1.key })
        where membership?.row(node)?.state == .alive {
            send(.coordination(.served(shards)), to: node)
        }
    }

    func rows(of shard: UInt16) -> [RowContent] {
        (shards?.rows(of: shard) ?? []).map(\.content)
    }

    private func letGo(_ gone: [UInt16], now: Moment) {
        counters.letGo += UInt64(gone.count)
        effects.append(.clusterNotice(.letGo(shards: gone.count)))
        owner.relinquish(gone)
        translateOwner(now: now)
    }

    // MARK: The owner

    /// Carries out the effects of `OwnerCore`. Its writes go to `ShardSet`, which versions, stores and replicates them.
    func translateOwner(now: Moment) {
        guard !owner.effects.isEmpty else { return }
        var wanted: [OwnerEffect] = []
        swap(&wanted, &ownerEffects)
        owner.takeEffects(into: &wanted)
        defer {
            wanted.removeAll(keepingCapacity: true)
            ownerEffects = wanted
        }
        for effect in wanted {
            switch effect {
            case .write(let writes, let batch):
                shards?.write(writes, batch: batch, now: now.bootMilliseconds)
            case .reply(let origin, let reply): effects.append(.reply(origin: origin, reply))
            case .receipt(let receipt): effects.append(.receipt(receipt))
            case .offer(let item, let destinations): effects.append(.offer(item, destinations))
            case .withdraw where settings.mutant == .lanesKeepMovedShards: break
            case .withdraw(let tickets): effects.append(.withdraw(tickets: tickets))
            case .notice(let notice): effects.append(.notice(notice))
            case .stage(let id, let stage): effects.append(.stage(id, stage))
            case .channelLost(let key): tellCoordinator(.channelLost(name: Array(key.nameBytes)))
            case .channelOver(let key): tellCoordinator(.channelOver(name: Array(key.nameBytes)))
            case .deviceTokenRefused(let destination, let fault):
                tellRegistry(of: destination) {
                    .tokenRefused(kind: $0, app: $1, address: $2, fault: fault?.rawValue ?? 0)
                }
            case .deviceTokenUsed(let destination):
                tellRegistry(of: destination) { .tokenUsed(kind: $0, app: $1, address: $2) }
            }
        }
    }

    private func tellCoordinator(_ message: CoordinationMessage) {
        guard let leader = consensus?.leader else { return }
        send(.coordination(message), to: leader)
    }

    private func tellRegistry(
        of destination: Destination,
        _ message: (UInt8, String, [UInt8]) -> CoordinationMessage
    ) {
        let apps = owner.settings.apps
        guard let keeper = state.placement[Shard.registry].owner, Int(destination.app) < apps.count else { return }
        let app = apps[Int(destination.app)]
        send(
            .coordination(message(destination.kind.rawValue, app, destination.address)), to: keeper)
    }
}
