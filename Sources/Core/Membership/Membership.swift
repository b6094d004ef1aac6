package import CarillonPrimitives
import CarillonRandomness
package import Wire

/// Tracks which nodes are alive, using SWIM (Das, Gupta, Motivala 2002) with suspicion, and Lifeguard (arXiv
/// 1707.00788). It is a pure state machine, without clock or sockets. Its *verdicts* (suspect, dead or left) are hints
/// and never decide shard ownership. Docs/Internals/Cluster.md defines the terms.
///
/// Call `tick` at `nextDeadline` and `handle` for each message; both may send. A call more than `timeoutMilliseconds`
/// after the deadline means that this node was stalled. All waits are then extended, so that peers are not blamed for
/// the silence.
///
/// Invariants:
/// - The table has at most one row for each node ID, and none for this node or for a removed member.
/// - Statements about a peer are ordered by incarnation, and then by the rank of the state. A row changes its state
///   only for a higher statement, so a suspect or dead peer becomes alive again only with a higher incarnation.
/// - Only a node itself raises its incarnation counter, to refute a verdict or to change its description.
/// - A failed probe only makes a peer suspect. This node declares it dead when the suspicion expires unrefuted.
package final class Membership {
    let settings: GossipSettings
    let clusterName: String
    let seeds: [Seed]
    /// This node's own description, as it is gossiped to peers.
    package internal(set) var me: Member
    /// Lifeguard's local health score, from 0 (healthy) to `healthMax`. It rises when this node seems to be the one at
    /// fault, and makes probes wait longer.
    package internal(set) var health = 0
    /// Event counts since the node started.
    package internal(set) var counters = MembershipCounters()
    /// Whether this node has announced that it is leaving.
    package internal(set) var isLeaving = false

    var random: SplitMix64
    /// The cluster identity; `.none` until this node has the cluster's `BootstrapConfiguration`.
    var cluster = NodeID.none
    /// The first cluster that contacted this node while `cluster` was `.none`. Other clusters are ignored.
    var bound = NodeID.none
    var removed: Set<NodeID> = []
    /// The members that the coordinator's log has enrolled; nil until they are known.
    var enrolled: Set<NodeID>?
    /// The last `goneMax` removed members, the latest last. Their addresses are kept to tell them of their removal.
    var gone: [Member] = []
    var stateIndex: UInt64 = 0

    var table = PeerTable()
    /// How many times this node's latest update was gossiped; nil once it needs no more gossiping.
    var ownTold: Int? = 0

    var sequence: UInt32 = 0
    var sent: [SentPing] = []
    var probe: PeerProbe?
    /// The round-robin position that selects the next member to probe.
    var probeTurn: Int64 = 0
    /// This node's wall clock minus its boot clock, in milliseconds. All clock offsets are relative to it.
    var ownClock: Int64 = 0
    var relays: [Relay] = []
    var toldRefusals: [ToldRefusal] = []
    /// Processes that have claimed the name of a living member.
    var duplicates: [DuplicateNode] = []

    /// When this process was last refused as a duplicate; nil once it has a living peer, or 30 s later.
    var calledDuplicateAt: BootTime?
    package var isDuplicate: Bool { calledDuplicateAt != nil }

    var hasStarted = false
    var startedAt: BootTime = .zero
    var probeDue: BootTime = .zero
    var gossipDue: BootTime = .zero
    var deadProbeDue: BootTime = .zero
    var seedDue: BootTime = .zero
    var seedDelay: Int64
    var exchangeDue: BootTime = .zero
    /// When this node last began a periodic exchange of its whole table.
    var exchangedAt: BootTime = .zero
    /// The peer for the next table exchange: one that came back from dead without a restart. The network partition that
    /// hid it may have hidden other members too.
    var reunited: NodeID?

    /// When the next `tick` is expected. A much later call means that this node stalled.
    var announcedDeadline: BootTime = .zero

    // Derived from the table by `recount`, after each call that changed it.
    var presentCount = 0
    var hasNews = true
    var earliestSuspicion = BootTime.distantFuture
    /// The effects that `takeEffects` has not returned yet.
    package internal(set) var effects: [MembershipEffect] = []

    /// Creates the membership of a node that knows no peers yet. `random` seeds all choices.
    package init(settings: GossipSettings, clusterName: String, me: Member, seeds: [Seed], random: UInt64) {
        self.settings = settings
        self.clusterName = clusterName
        self.me = me
        self.seeds = seeds.filter { $0.name != me.name }
        self.random = SplitMix64(seed: random)
        seedDelay = settings.aloneMilliseconds
    }

    /// Returns the pending effects in order, and clears them.
    package func takeEffects() -> [MembershipEffect] {
        defer { effects = [] }
        return effects
    }
}

extension Membership {
    /// Sets the cluster identity (`.none` if it is unknown), and drops the rows of other clusters.
    package func setCluster(_ identity: NodeID) {
        guard identity != cluster else { return }
        cluster = identity
        bound = .none
        dropStrangers(to: identity)
        // Updates that were held back for lack of a cluster identity can now be gossiped.
        recount()
    }

    /// Sets the members that the cluster state has removed. Their rows are dropped permanently.
    package func setRemoved(_ nodes: Set<NodeID>) {
        guard nodes != removed else { return }
        removed = nodes
        for peer in table.peers where nodes.contains(peer.id) { gone.append(peer.member) }
        gone.removeAll { !nodes.contains($0.id) }
        if gone.count > Self.goneMax { gone.removeFirst(gone.count - Self.goneMax) }
        table.removeAll { nodes.contains($0.id) }
        recount()
    }

    /// Sets the index of the last log entry applied here, which is included in gossip.
    package func setStateIndex(_ index: UInt64) { stateIndex = index }

    /// Changes this node's description and gossips it. Changes to the ID or the incarnation are ignored.
    package func describe(_ change: (inout Member) -> Void, now: Moment) {
        var member = me
        change(&member)
        member.id = me.id
        member.incarnation = me.incarnation
        guard member != me else { return }
        me = member
        raiseCounter(above: me.incarnation.counter)
        gossipDue = min(gossipDue, now.boot)
    }

    /// Announces that this node is leaving, so that peers mark it `left` at once. It keeps responding until it stops.
    package func leave(now: Moment) {
        guard !isLeaving else { return }
        isLeaving = true
        probe = nil
        ownTold = 0
        defer { recount() }
        for index in choose(Self.leaveReceiversMax, where: { $0.isPresent }) {
            effects.append(.send(.leave(me.incarnation), to: table[index].member))
        }
    }

    static var goneMax: Int { 64 }
    static var leaveReceiversMax: Int { 16 }
    static var sentMax: Int { 64 }

    /// The cluster whose messages are accepted: this node's own, or else the first to contact it.
    var knownCluster: NodeID { cluster != .none ? cluster : bound }

    func dropStrangers(to identity: NodeID) {
        guard identity != .none else { return }
        table.removeAll { $0.cluster != .none && $0.cluster != identity }
    }

    /// Raises this node's incarnation counter above `counter` and its current value, and queues that for gossip.
    func raiseCounter(above counter: UInt32) {
        let highest = max(counter, me.incarnation.counter)
        me.incarnation.counter = highest == .max ? highest : highest + 1
        ownTold = 0
        hasNews = true
    }

    func changeHealth(by change: Int) {
        health = min(max(0, health + change), settings.healthMax)
    }

    /// The table indices of up to `count` different peers that satisfy `condition`, chosen at random.
    func choose(_ count: Int, where condition: (Peer) -> Bool) -> [Int] {
        var candidates = table.indices.filter { condition(table[$0]) }
        let chosen = min(count, candidates.count)
        for place in 0..<chosen {
            let other = place + Int(random.below(Int64(candidates.count - place)))
            candidates.swapAt(place, other)
        }
        return Array(candidates.prefix(chosen))
    }

    /// Recomputes `presentCount`, `hasNews` and `earliestSuspicion` from the table.
    func recount() {
        presentCount = 0
        hasNews = ownTold != nil
        earliestSuspicion = .distantFuture
        assert(Set(table.peers.map(\.id)).count == table.peers.count, "a peer has two rows")
        for peer in table.peers {
            assert(peer.id != me.id && !removed.contains(peer.id), "this node or a removed one has a row")
            assert(peer.counter >= peer.member.incarnation.counter, "a row's state is older than its description")
            assert(peer.suspicion == nil || peer.state == .suspect, "a peer that is not suspect could be declared dead")
            if peer.isPresent { presentCount += 1 }
            if peer.told != nil, mayTell(of: peer) { hasNews = true }
            if let suspicion = peer.suspicion { earliestSuspicion = min(earliestSuspicion, suspicion.deadline) }
        }
        if presentCount > 0 { calledDuplicateAt = nil }
    }
}
