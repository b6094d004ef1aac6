import Activities
package import Codes
import Consensus
import Coordination
import CoreTypes
package import Delivery
import Membership
import Replication
package import Wire

/// Leases, and what this node does while it is the coordinator.
extension NodeCore {
    /// How often a coordinator that cannot serve looks whether another voter should lead, in milliseconds.
    private static let resignMilliseconds: Int64 = 1_000

    /// Runs the timers of the core's parts.
    func advance(now: Moment) {
        let boot = now.bootMilliseconds
        watchReach(now: now)
        // Messages are dropped until the generation is durable, and membership would take a second to repeat them.
        if disk.durableBatch > 0 { membership?.tick(now: clock.uncorrected(now)) }
        tryBootstrap(now: now)
        watchDirectory(now: now)
        watchLeader(now: boot)
        guard takesPart else { return settle(now: now) }
        consensus?.tick(now: boot)
        shards?.tick(batch: disk.openBatch, now: boot)
        watchLinks(now: now)
        settle(now: now)
        coordinate(now: now)
        askForLease(now: now)
        resumeChannels()
        channels.advance(now: boot, isLeading: coordinatesTerm != nil)
        carryOutChannels(now: now)
    }

    /// Announces whether this node reaches APNs. The coordinator decides whether to move its shards.
    private func watchReach(now: Moment) {
        guard reachWatch.advance(now: now.bootMilliseconds) else { return }
        let isCutOff = reachWatch.isCutOff
        lease?.hurry()
        membership?.describe({ $0.isCutOff = isCutOff }, now: now)
        effects.append(.clusterNotice(.cutOff(isCutOff)))
    }

    // MARK: Role

    /// Starts or stops coordinating when leadership changes. A leader coordinates once it has applied an entry of its
    /// own term, because only then is its state known to be current.
    func watchRole(now: Moment) {
        guard let consensus else { return }
        if consensus.leader != knownCoordinator {
            knownCoordinator = consensus.leader
            let name = consensus.leader.flatMap { state.members[$0]?.member.name ?? membership?.row($0)?.member.name }
            effects.append(.clusterNotice(.coordinator(name: name, term: consensus.term)))
            shards?.reportAll()
            coordinator?.know(coordinator: consensus.leader)
            lease?.know(coordinator: consensus.leader, now: now.bootMilliseconds)
        }
        let term = consensus.isEstablished && !isLeftBehind ? consensus.term : nil
        guard term != coordinatesTerm else { return }
        if coordinatesTerm != nil {
            coordinator?.end()
            channels.stepDown(into: &effects)
        }
        coordinatesTerm = term
        guard let term else { return }
        coordinator?.begin(term: term, formerLease: lease?.longestLease(now: now.bootMilliseconds) ?? 0, now: now)
        // Ask for a lease again at once. This node's request at the election came too early, and the coordinator needs
        // this node's clock to decide between two others that disagree.
        lease?.know(coordinator: identity?.id, now: now.bootMilliseconds)
        lease?.hurry()
        channels.lead(state.channels, appIndex: owner.appIndex)
    }

    private func coordinate(now: Moment) {
        guard coordinatesTerm != nil else { return }
        resignIfHindered(now: now)
        guard coordinator?.nextDeadline ?? .max <= now.bootMilliseconds, let consensus, let charter, let membership
        else { return settle(now: now) }
        coordinator?.tick(
            state: state, view: membership.rows, voters: consensus.voters, charter: charter,
            hasQuorum: consensus.hasQuorum(now: now.bootMilliseconds), now: now)
        settle(now: now)
    }

    /// Transfers leadership from a hindered coordinator to a healthy voter, once its own shards have moved away. A
    /// coordinator needs APNs to manage channels, and one with a sick disk depends on the other voters' copies of the
    /// log.
    private func resignIfHindered(now: Moment) {
        guard isHindered, now.bootMilliseconds >= resignAt, let consensus, let membership else { return }
        resignAt = now.bootMilliseconds + Self.resignMilliseconds
        guard !state.placement.entries.contains(where: { $0.owner == identity?.id }) else { return }
        let heir = consensus.voters.voters.first { voter in
            guard voter != identity?.id, let row = membership.row(voter) else { return false }
            return row.state == .alive && !row.member.isDraining && !row.member.isHindered
        }
        guard let heir else { return }
        consensus.transfer(to: heir, now: now.bootMilliseconds)
    }

    func settleCoordinator(now: Moment) {
        for effect in coordinator?.takeEffects() ?? [] {
            switch effect {
            case .propose(let commands):
                _ = consensus?.propose(
                    ClusterCommand.encode(commands), now: now.bootMilliseconds)
            case .changeVoters(let voters):
                _ = consensus?.changeVoters(voters, now: now.bootMilliseconds)
            case .send(let message, let node): send(.coordination(message), to: node)
            case .notice(let notice): effects.append(.clusterNotice(notice))
            }
        }
    }

    // MARK: Lease

    private func askForLease(now: Moment) {
        guard let consensus, let membership, let lease, lease.nextDeadline <= now.bootMilliseconds, mayAskForLease
        else { return }
        let voters = whoMayCoordinate(consensus, membership)
        lease.tick(
            me: membership.me, voters: voters, wallMilliseconds: clock.uncorrected(now).wallMilliseconds,
            isProven: clock.isProven, now: now.bootMilliseconds)
        carryOutLease()
        settle(now: now)
    }

    /// The nodes to ask when looking for the coordinator: normally the voters. A non-voter that knows no live voter
    /// asks all live members, as when it joins a cluster whose first voters were all replaced.
    private func whoMayCoordinate(_ consensus: Consensus, _ membership: Membership) -> [NodeID] {
        let voters = consensus.voters.voters
        guard let me = identity?.id, !voters.contains(me) else { return voters }
        func lives(_ row: MemberRow?) -> Bool { row?.state == .alive || row?.state == .suspect }
        guard !voters.contains(where: { lives(membership.row($0)) }) else { return voters }
        return membership.rows.filter { $0.member.id != me && lives($0) }.map(\.member.id)
    }

    func carryOutLease() {
        for effect in lease?.takeEffects() ?? [] {
            switch effect {
            case .send(let message, let node): send(.coordination(message), to: node)
            case .refused(.removed): noteOwnRemoval()
            case .refused(.clockOff): clock.disprove()
            case .renewed:
                if let step = clock.prove() {
                    effects.append(.clusterNotice(.clockAccepted(milliseconds: step.milliseconds)))
                }
                dateRestoredStart()
            case .refused: break
            }
        }
    }

    /// False until the directory's mark of this run is durable (`keepDirectory`).
    var mayAskForLease: Bool { charter != nil && disk.durableBatch >= keptBatch }

    /// Whether versions may be given and records may go to lanes.
    func maySend(now: Moment) -> Bool { sendingLease.isHeld(at: now) }

    private var sendingLease: SendingLease {
        let until = settings.mutant == .sendWithoutLease ? Int64.max : leaseUntil
        return SendingLease(untilBootMilliseconds: until, clockMilliseconds: clock.right)
    }

    /// Looks at the clocks before anything is done, and returns the moment with the right time. A node whose wall clock
    /// was set has no lease until the coordinator has seen the new time.
    func look(at now: Moment) -> Moment {
        switch clock.read(now) {
        case .none: break
        case .moved(let milliseconds): if milliseconds > 0 { lease?.shorten(byMilliseconds: milliseconds) }
        case .stepped(let milliseconds):
            lease?.startAnew()
            if milliseconds > 0 { consensus?.doubtQuorum(now: now.bootMilliseconds) }
            counters.clockSteps += 1
            effects.append(.clusterNotice(.clockStepped(milliseconds: milliseconds)))
        }
        return clock.corrected(now)
    }

    /// Tells the sending loops how long they may send.
    func watchLease(now: Moment) {
        guard let lease else { return }
        lease.applied(upTo: stateIndex)
        carryOutLease()
        let isHeld = sendingLease.isHeld(at: now)
        if sendingLease != announcedLease {
            announcedLease = sendingLease
            effects.append(.lease(sendingLease))
        }
        if isHeld != hadLease {
            hadLease = isHeld
            if isHeld { noteMembers() }
            effects.append(.clusterNotice(.lease(isHeld: isHeld)))
        }
    }

    // MARK: Routing

    /// The refusal of a removed node. Its code is retryable, because another node will take the same request.
    private static var afterRemoval: Routing {
        .nowhere(Fault(.shardMoves, "this node was removed from its cluster; use another node"))
    }

    /// An election is over sooner than this, in milliseconds.
    private static let electionMillisecondsMax: Int64 = 3_000

    /// The refusal of a request whose shard is not served. Without a coordinator no shard moves, so a caller is told
    /// when there has been none for a while.
    package func unserved(_ detail: String, now: Moment) -> Fault {
        let time = now.bootMilliseconds - speakers.ledAt
        guard consensus?.leader == nil, time >= Self.electionMillisecondsMax else { return Fault(.shardMoves, detail) }
        let cause = "this node has seen no coordinator for \(time / 1000) s, so failover is blocked"
        return Fault(.shardMoves, "\(detail); \(cause): a majority of voters may be down or unreachable")
    }

    /// The shard of a key; nil while the node belongs to no cluster.
    package func shard(of key: Key) -> UInt16? {
        guard let seed = charter?.shardSeed, seed.count == 2 else { return nil }
        return Wire.shard(of: key, seed: (seed[0], seed[1]))
    }

    /// Where to send a request about a key.
    package func route(_ key: Key, now: Moment) -> Routing {
        guard !isRemoved else { return Self.afterRemoval }
        guard let shard = shard(of: key) else {
            return .nowhere(Fault(.shardMoves, "the node has not joined a cluster yet"))
        }
        return route(shard: shard, now: now)
    }

    /// Where to ask for a name's document. Unlike a request it cannot wait until the name's shard has been read.
    package func routeLook(_ key: Key, now: Moment) -> Routing {
        let way = route(key, now: now)
        guard way == .here, let shard = shard(of: key), !owner.serves(shard) else { return way }
        return .nowhere(Fault(.shardMoves, "shard \(shard) is loading"))
    }

    /// Where to send a request about the tokens of devices: to the registry's owner.
    package func routeRegistry(now: Moment) -> Routing {
        guard !isRemoved else { return Self.afterRemoval }
        return route(shard: Shard.registry, now: now)
    }

    func route(shard: UInt16, now: Moment) -> Routing {
        guard let owner = state.placement.owner(of: shard) else {
            return .nowhere(unserved("shard \(shard) has no owner yet", now: now))
        }
        guard owner == id else {
            let way = route(to: owner)
            guard case .nowhere(let fault) = way else { return way }
            return .nowhere(unserved(fault.detail, now: now))
        }
        guard let shards, shards.isActive(shard), !shards.isAfterLoss(shard),
            audienceRows.isEmpty || audienceRows[shard] == nil
        else {
            return .nowhere(unserved("failover of shard \(shard) is in progress", now: now))
        }
        guard !handing.contains(shard) else {
            return .nowhere(Fault(.shardMoves, "handoff of shard \(shard) is in progress"))
        }
        guard maySend(now: now) else { return .nowhere(unserved("the node has no lease", now: now)) }
        return .here
    }

    /// Where to send a request for the coordinator, such as one about channels.
    package func routeCoordinator() -> Routing {
        guard !isRemoved else { return Self.afterRemoval }
        if coordinatesTerm != nil { return .here }
        guard let leader = coordinatorID, leader != id else {
            return .nowhere(Fault(.noCoordinator))
        }
        return route(to: leader)
    }

    private func route(to node: NodeID) -> Routing {
        guard let row = membership?.row(node), row.state != .dead, row.state != .left else {
            return .nowhere(Fault(.shardMoves, "the responsible node is not responding"))
        }
        return .node(row.member)
    }
}
