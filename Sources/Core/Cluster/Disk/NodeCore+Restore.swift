import Activities
package import Codes
import Consensus
import Coordination
import CoreTypes
package import Delivery
import Membership
import Randomness
import Replication
import Wire

/// Restores the core from the stored rows at startup, and bootstraps a new cluster.
extension NodeCore {
    /// Takes one stored row; any order.
    package func restore(kind: UInt8, key: [UInt8], value: [UInt8]) {
        guard loading != nil else { return }
        guard let known = StoredKind(rawValue: kind) else {
            obstacle = StoredLayout.unknown("kind \(kind)")
            return
        }
        let isRead = restore(known, key, value)
        obstacle = obstacle ?? StoredLayout.obstacle(known, key: key, value: value, isRead: isRead)
        if !isRead { loading?.faults.append(Fault(.rowUnreadable, "kind \(kind)")) }
    }

    /// Ends the restore. `randomBytes` (at least 64) supply the identity of a new node, and of the cluster if this node
    /// creates one. The generation always grows and is durable before the first packet leaves. Corrupt rows are
    /// skipped, and a fault is returned for each.
    ///
    /// If `id` is nil afterwards, the node must not start: the returned fault says why, and nothing is written.
    package func finishRestore(randomBytes: [UInt8], now: Moment) -> [Fault] {
        guard let (loaded, log, faults) = loading.take() else { return [] }
        if let obstacle { return refuseStart(obstacle) }
        _ = clock.read(now)
        startRun(randomBytes, now: now)
        messageAges = MessageAges(startedAt: now.bootMilliseconds)
        guard let identity else { return [Fault(.noRandomness, "too few random bytes")] }
        let shards = ShardSet(
            settings: settings.shards, me: identity.id, generation: identity.generation, loaded: loaded)
        counters.spoiltRows = UInt64(faults.count)
        disk.write(shards.finishRestore())
        promisedBefore = (0...Shard.registry).map(shards.promised)
        self.shards = shards
        if settings.isRestored { (restoredAt, owner.retiresBefore) = (now.bootMilliseconds, .max) }
        // The registry's owner sends only changes, so the stored copy is loaded first.
        observeRegistry()
        alignBatches()
        let me = description.member(identity)
        membership = Membership(
            settings: settings.membership, clusterName: settings.clusterName, me: me, seeds: settings.seeds,
            random: random.next())
        lease = LeaseClient(settings: settings.lease, random: random.next())
        if let charter {
            begin(charter, log, now: now)
        } else if settings.voters == [description.name], settings.seeds.isEmpty {
            charterCluster(
                [Charter.Voter(id: identity.id, name: description.name)], randomBytes, now: now)
        } else {
            seedBytes = randomBytes
        }
        settle(now: now)
        return faults
    }

    /// Whether shards may be given to the owner. Adopting decides for good what is due and what comes from a backup, so
    /// it waits until the coordinator has accepted the node's clock. The mutant could write nothing if it waited too.
    var mayAdopt: Bool { clock.isProven || settings.shards.mutant == .countReusedAfterRestart }

    /// Dates a restored start by the clock that the coordinator has just accepted. The earliest date counts, because
    /// records may have been accepted under any clock that had a lease.
    func dateRestoredStart() {
        guard let restoredAt, let right = clock.right else { return }
        owner.retiresBefore = min(owner.retiresBefore, restoredAt &+ right)
    }

    /// Clears `identity`, which disables the core and keeps its pending writes from reaching the store.
    private func refuseStart(_ obstacle: Fault) -> [Fault] {
        identity = nil
        return [obstacle]
    }

    private func startRun(_ randomBytes: [UInt8], now: Moment) {
        if identity == nil {
            identity = NodeIdentity(randomBytes: randomBytes[...], wallMilliseconds: now.wallMilliseconds)
        } else {
            identity?.startRun(wallMilliseconds: now.wallMilliseconds)
        }
        if let identity { disk.write([identity.write]) }
    }

    /// Returns whether the row could be read.
    private func restore(_ kind: StoredKind, _ key: [UInt8], _ value: [UInt8]) -> Bool {
        switch kind {
        case .node:
            identity = NodeIdentity(row: value)
            return identity != nil
        case .charter:
            charter = try? Charter.decode(value).get()
            return charter != nil
        case .consensus, .logEntry, .logSnapshot:
            return loading?.log.restore(kind: kind, key: key, value: value) == true
        default: return loading?.shards.restore(kind: kind, key: key, value: value) == true
        }
    }

    // MARK: Bootstrap

    /// Creates the cluster if this node is the first configured voter, all voters are alive, and no live node already
    /// belongs to a cluster.
    ///
    /// A sole voter may have lost its disk while the cluster survives on other nodes, and has no other voter to ask. It
    /// therefore waits until every seed has reported that it belongs to no cluster.
    func tryBootstrap(now: Moment) {
        guard charter == nil, settings.voters.first == description.name, disk.durableBatch > 0, !meetsCluster else {
            return
        }
        if settings.voters.count == 1 {
            guard settings.seeds.allSatisfy({ newcomer(named: $0.name) != nil }) else { return }
        }
        let voters = settings.voters.compactMap { name in
            newcomer(named: name).map { Charter.Voter(id: $0, name: name) }
        }
        guard voters.count == settings.voters.count else { return }
        charterCluster(voters, seedBytes, now: now)
    }

    /// Whether a live node already belongs to a cluster of this name. That node will send its charter shortly.
    private var meetsCluster: Bool {
        (membership?.rows ?? []).contains { row in
            row.state == .alive && clusterOf[row.member.id].map { $0 != NodeID.none } ?? false
        }
    }

    /// The only living node of that name, when it belongs to no cluster.
    private func newcomer(named name: String) -> NodeID? {
        let found = (membership?.rows ?? []).filter { $0.member.name == name && $0.state == .alive }
        guard found.count == 1, let node = found.first?.member.id else { return nil }
        return node == identity?.id || clusterOf[node] == NodeID.none ? node : nil
    }

    private func charterCluster(_ voters: [Charter.Voter], _ randomBytes: [UInt8], now: Moment) {
        guard randomBytes.count >= 48, let cluster = NodeID(bytes: randomBytes[16..<32]) else { return }
        var seed: [UInt64] = []
        guard Coder.decode(Array(randomBytes[32..<48]), { seed = [$0.read(), $0.read()] }) else { return }
        let charter = Charter(
            cluster: cluster, name: settings.clusterName, shardSeed: seed, voters: voters)
        effects.append(.clusterNotice(.chartered(cluster: cluster, voters: voters.count)))
        adopt(charter, now: now)
    }

    /// Joins the cluster of this charter. Only wiping the data directory undoes that.
    func adopt(_ charter: Charter, now: Moment) {
        guard self.charter == nil else { return }
        self.charter = charter
        disk.write([StoreWrite(kind: .charter, key: [], value: charter.encoded())])
        begin(charter, StoredLog(), now: now)
    }

    private func begin(_ charter: Charter, _ log: StoredLog, now: Moment) {
        guard let identity else { return }
        membership?.setCluster(charter.cluster)
        owner.setShardSeed((charter.shardSeed[0], charter.shardSeed[1]))
        let consensus = Consensus(
            settings: settings.consensus, me: identity.id, voters: VoterSet(voters: charter.voters.map(\.id)),
            stored: log,
            random: random.next(), now: now.bootMilliseconds)
        if settings.isRestored { consensus.beginAgain() }
        consensus.start()
        self.consensus = consensus
        let voters = settings.voters.isEmpty ? charter.voters.map(\.name) : settings.voters
        speakers = LogSpeakers(names: voters, now: now.bootMilliseconds)
        var coordination = settings.coordinator
        coordination.voters = settings.voters
        coordinator = Coordinator(
            settings: coordination, me: identity.id, shardSeed: (charter.shardSeed[0], charter.shardSeed[1]))
        beginDirectoryCheck(among: consensus.voters, now: now.bootMilliseconds)
    }
}
