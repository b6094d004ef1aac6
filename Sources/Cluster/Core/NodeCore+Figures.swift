public import Delivery
public import Wire

/// What an operator looks at, and what the shell needs to know.
///
/// Each of these reads one part. Where a function reads several parts of a value that cannot be copied, the compiler
/// looks for each at every field of all others, which takes it up to a minute: callers with much to ask use these.
extension NodeCore {
    /// Who this node is; nil until `finishRestore`.
    public var id: NodeID? { record?.id }

    /// The present run of this node; 0 until `finishRestore`.
    public var generation: UInt64 { record?.generation ?? 0 }

    /// Where this node is.
    public var zone: String { description.zone }

    /// The cluster's identity; nil until there is one.
    public var cluster: NodeID? { charter?.cluster }

    /// The members that the log names.
    public var present: [AdmittedMember] { state.present }

    /// Whether the log counts a node among the members.
    public func isPresent(_ node: NodeID) -> Bool { state.members[node]?.isRemoved == false }

    /// Who has what of a shard.
    public func entry(of shard: UInt16) -> ShardEntry { state.placement[shard] }

    /// Effects that wait for disk and copies.
    public var heldBackCount: Int { owner.heldBackCount + disk.heldCount }

    /// How long the devices of the worst key that is owned here have lacked its newest state, in milliseconds.
    public mutating func ageOfNewestUnsent(now: Moment) -> Int64 { owner.ageOfNewestUnsent(now: now) }

    /// The names owned here that have lacked their newest state for longer than this, by app.
    public mutating func lateStates(longerThan milliseconds: Int64, now: Moment) -> [LateStates] {
        owner.lateStates(longerThan: milliseconds, now: now)
    }

    /// What is wrong with the cluster's channels, by app.
    public func channelTroubles(now: Moment) -> [ChannelTroubles] {
        owner.channelTroubles(now: now)
    }

    /// What others are told of this node's disk, and since when it has been in trouble, in milliseconds since boot; nil
    /// while it takes writes.
    public var diskTrouble: (state: DiskState, since: Int64)? {
        guard diskWatch.state != .well, let since = diskWatch.since else { return nil }
        return (diskWatch.state, since)
    }

    /// What is wrong with the way to another member's data port and back; nil while messages get through.
    public func linkTrouble(with node: NodeID) -> LinkTrouble? { linkWatch.trouble(with: node) }

    // MARK: Members

    /// Everybody that membership knows, this node among them, by ID.
    public var members: [MemberRow] { membership?.rows ?? [] }

    /// What membership knows of a node.
    public func member(_ id: NodeID) -> MemberRow? { membership?.row(id) }

    /// The member of a name: who is alive or suspect rather than not, then the latest run.
    public func member(named name: String) -> Member? { membership?.member(named: name) }

    /// The name of a node as far as the cluster's own word goes: of the log or the charter rather than of gossip.
    public func knownName(of id: NodeID) -> String? {
        state.members[id]?.member.name ?? charter?.voters.first { $0.id == id }?.name
            ?? membership?.row(id)?.member.name
    }

    /// A node's clock minus this node's, in milliseconds; nil until it was measured.
    public func clockOffset(of id: NodeID) -> Int64? { membership?.clockOffset(of: id) }

    /// How long a ping to a node takes there and back, in milliseconds; nil until it was measured.
    public func roundTrip(to id: NodeID) -> Int64? { membership?.roundTrip(to: id) }

    /// Whether the disk has spoilt this node's vote or its copy of the coordinator's log: it neither votes nor stands.
    public var isVoteDamaged: Bool { consensus?.isDamaged ?? false }

    /// The nodes that wait outside because they know a newer data directory of this node than the one it went on with.
    public func witnessesOfOldDirectory(now: Moment) -> [NodeID] { directory.witnesses(now: now.bootMilliseconds) }

    /// What the coordinator knows of a member's clock; nil on every other node, and for who has not asked for a lease
    /// lately.
    public func memberClock(of id: NodeID, now: Moment) -> MemberClock? {
        coordinatesTerm == nil ? nil : coordinator?.clock(of: id, now: now)
    }

    /// How far this machine's wall clock was set, while the coordinator has not found it right again: the node has no
    /// lease for that reason. Nil when the clock is well.
    public var clockStep: ClockStep? { clock.step }

    /// What membership counted.
    public var membershipCounters: MembershipCounters { membership?.counters ?? MembershipCounters() }

    // MARK: Coordinator

    /// Who coordinates, as far as this node knows.
    public var coordinatorID: NodeID? { consensus?.leader }

    /// The coordinator's term; 0 before there is a cluster.
    public var term: UInt64 { consensus?.term ?? 0 }

    /// How long a member still owns nothing because it flaps, in milliseconds; nil when it may own, or this node does
    /// not coordinate.
    public func flapPenalty(of id: NodeID, now: Moment) -> Int64? {
        coordinatesTerm == nil ? nil : coordinator?.flapPenalty(of: id, now: now)
    }

    /// Who votes.
    public var voters: [NodeID] { consensus?.voters.voters ?? [] }

    /// The last entry of the coordinator's log that is applied here.
    public var stateIndex: UInt64 { consensus?.applied ?? 0 }

    /// When this node's lease ends, in milliseconds since boot; a past time when there is none.
    public var leaseUntil: Int64 { lease?.until ?? .min }

    /// What consensus counted.
    public var consensusCounters: ConsensusCounters { consensus?.counters ?? ConsensusCounters() }

    // MARK: Shards

    /// What this node is for a shard.
    public func role(of shard: UInt16) -> ShardRole { shards?.role(shard) ?? .none }

    /// Whether this node's copy of a shard counts when a new owner reads.
    public func isValid(_ shard: UInt16) -> Bool { shards?.isValid(shard) ?? false }

    /// Whether another member has every change of a shard that is owned here.
    public func isInStep(_ shard: UInt16, _ node: NodeID) -> Bool { shards?.isInStep(shard, node) ?? false }

    /// Count and hash of this node's rows of a shard; nil while it belongs to no cluster.
    public func digest(of shard: UInt16) -> ShardDigest? { shards?.digest(shard) }

    /// What the shards counted.
    public var shardCounters: ShardCounters { shards?.counters ?? ShardCounters() }

    /// Rows of all shards that are kept here, tombstones among them.
    public var rowCount: Int { shards?.rowCount ?? 0 }
}

extension NodeCore {
    /// Whether a caller is served: the node has its lease, and every shard that it owns has been taken over whole.
    public func isServing(now: Moment) -> Bool {
        guard let record, maySend(now: now), activated.isEmpty, state.placement.version > 0 else { return false }
        return owner.shardCount >= state.placement.entries.count { $0.owner == record.id }
    }
}
