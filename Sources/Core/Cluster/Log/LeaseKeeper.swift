import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import CarillonMembership
import CarillonPrimitives
import Wire

/// Renews the lease that lets this node send, and gives it up when the wall clock jumps.
final class LeaseKeeper {
    private let settings: NodeCoreSettings
    private let me: NodeID
    private let membership: Membership
    private let log: ClusterLog
    private let outbox: Outbox
    private let peers: PeerSender
    private let removal: Removal
    private let backup: BackupRestore

    private let client: LeaseClient
    private(set) var clock: NodeClock
    private(set) var hadLease: Bool = false
    private var announcedLease = SendingLease(untilBootMilliseconds: .distantPast)
    /// The apps that the lease does not let send.
    var pausedApps: Set<UInt16> = []

    init(
        _ settings: NodeCoreSettings, _ me: NodeID, _ membership: Membership, _ log: ClusterLog, _ outbox: Outbox,
        _ peers: PeerSender, _ removal: Removal, _ backup: BackupRestore, random: UInt64, now: Moment
    ) {
        self.settings = settings
        self.me = me
        self.membership = membership
        self.log = log
        self.outbox = outbox
        self.peers = peers
        self.removal = removal
        self.backup = backup
        client = LeaseClient(settings: settings.lease, random: random)
        client.shares.ceilings = settings.ceilings
        clock = NodeClock(mutant: settings.mutant)
        _ = clock.read(now)
    }

    var nextDeadline: BootTime { declinesLease ? .distantFuture : client.nextDeadline }

    /// Below the floor this node serves no shard, so it lets its lease lapse, and a coordinator of the previous release
    /// gives its shards to others. It asks only until the log has its run and its mesh version, which requests carry.
    private var declinesLease: Bool {
        guard log.hasShardsBelowFloor, let enrolled = log.state.members[me] else { return false }
        return enrolled.generation == membership.me.incarnation.generation
            && enrolled.member.minor == membership.me.minor
    }

    /// When this node's lease ends; a past time if it has none. The lease is void once `log.isContradicted`, because a
    /// coordinator with a diverged history has given the shards to other nodes. It is void below the
    /// floor too.
    var leaseUntil: BootTime { log.isContradicted || log.hasShardsBelowFloor ? .distantPast : client.until }

    /// Whether this node holds a valid lease, and so may accept events as an owner and send pushes.
    func maySend(now: Moment) -> Bool { sendingLease.isHeld(at: now) }

    /// Checks for clock jumps and returns `now` with the trusted wall time. Call it before handling any input. A node
    /// whose wall clock has jumped has no lease until the coordinator has seen the new time.
    func check(at now: Moment) -> Moment {
        switch clock.read(now) {
        case .none: break
        case .moved(let milliseconds): if milliseconds > 0 { client.shorten(byMilliseconds: milliseconds) }
        case .stepped(let milliseconds):
            client.startAnew()
            if milliseconds > 0 { log.consensus?.suspendQuorum(now: now.boot) }
            outbox.counters.clockSteps += 1
            outbox.emit(.clusterNotice(.clockStepped(milliseconds: milliseconds)))
        }
        return clock.corrected(now)
    }

    /// Makes the next lease request due at once.
    func hurry() { client.hurry() }

    func know(coordinator: NodeID?, now: BootTime) { client.know(coordinator: coordinator, now: now) }

    func longestLease(now: BootTime) -> Int64 { client.longestLease(now: now) }

    func use(_ ceilings: [Ceiling]) {
        guard ceilings != client.shares.ceilings else { return }
        client.shares.ceilings = ceilings
        countMembers()
        client.hurry()
    }

    func measureDemand(in budget: some SendBudgetAccess, now: BootTime) {
        guard nextDeadline <= now, !client.shares.ceilings.isEmpty else { return }
        let (provider, demand) = budget.withBudget { ($0.provider, $0.measureDemand(now: now)) }
        client.shares.demand[provider] = demand.map {
            (all: $0.perSecond, urgent: $0.urgentPerSecond, starts: $0.startsPerSecond)
        }
    }

    private func countMembers() {
        if !client.shares.ceilings.isEmpty { client.shares.members = log.state.present.count }
    }

    func end() { client.end() }

    /// Handles a response to a lease request. Returns true if it comes from a higher Raft term than any before.
    func handle(_ message: CoordinationMessage, from node: NodeID, now: BootTime) -> Bool {
        let term = client.term
        client.handle(message, from: node, now: now)
        carryOutLease()
        return client.term != term
    }

    /// Sends a lease request. Call it when `nextDeadline` has passed.
    func askForLease(now: Moment) {
        guard let consensus = log.consensus else { return }
        let voters = whoMayCoordinate(consensus)
        client.tick(
            me: membership.me, voters: voters, wallMilliseconds: clock.uncorrected(now).wall,
            isProven: clock.isProven, now: now.boot)
        carryOutLease()
    }

    /// Activates each granted lease once the Raft log is applied up to the index in its grant, and tells the APNs and
    /// FCM threads if the lease changed. Returns true if the node has just gained its lease.
    func announce(now: Moment) -> Bool {
        client.applied(upTo: log.stateIndex)
        carryOutLease()
        let isHeld = sendingLease.isHeld(at: now)
        if sendingLease != announcedLease {
            announcedLease = sendingLease
            outbox.emit(.lease(sendingLease))
        }
        guard isHeld != hadLease else { return false }
        hadLease = isHeld
        outbox.emit(.clusterNotice(.lease(isHeld: isHeld)))
        return isHeld
    }

    private var sendingLease: SendingLease {
        let until = settings.mutant.injectsBug(.sendWithoutLease) ? BootTime.distantFuture : leaseUntil
        var lease = SendingLease(untilBootMilliseconds: until, clockMilliseconds: clock.right)
        lease.shares = client.shares.current
        lease.pausedApps = pausedApps
        return lease
    }

    /// The nodes to ask when looking for the coordinator: normally the voters. A non-voter that knows no live voter
    /// asks all live members, as when it joins a cluster whose first voters were all replaced.
    private func whoMayCoordinate(_ consensus: Consensus) -> [NodeID] {
        let voters = consensus.voters.voters
        guard !voters.contains(me) else { return voters }
        func lives(_ row: MemberRow?) -> Bool { row?.state == .alive || row?.state == .suspect }
        guard !voters.contains(where: { lives(membership.row($0)) }) else { return voters }
        return membership.rows.filter { $0.member.id != me && lives($0) }.map(\.member.id)
    }

    private func carryOutLease() {
        for effect in client.takeEffects() {
            switch effect {
            case .send(let message, let node): peers.send(.coordination(message), to: node)
            case .refused(.removed): removal.noteOwnRemoval()
            case .refused(.clockOff): clock.disprove()
            case .renewed:
                countMembers()
                if let step = clock.prove() {
                    outbox.emit(.clusterNotice(.clockAccepted(milliseconds: step.milliseconds)))
                }
                backup.dateRestoredStart(clockMilliseconds: clock.right)
            case .refused: break
            }
        }
    }
}
