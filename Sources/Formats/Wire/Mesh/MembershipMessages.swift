/// The updates and the sender's own state that are piggybacked on every ping and ack.
public struct Gossip: Hashable, Sendable {
    /// Most updates in one message.
    public static let updatesMax = 6

    /// Recent changes of membership, at most `updatesMax`.
    public var updates: [MemberUpdate]
    /// Index of the last log entry that the sender has applied to the cluster state.
    public var stateIndex: UInt64
    /// The sender's clock, in milliseconds since 1970.
    public var wallMilliseconds: Int64
    /// How much the sender blames itself for unanswered probes, from 0 (healthy) to 8. It lengthens its probe timeouts.
    public var health: UInt8

    /// Makes gossip.
    public init(updates: [MemberUpdate] = [], stateIndex: UInt64 = 0, wallMilliseconds: Int64, health: UInt8 = 0) {
        self.updates = updates
        self.stateIndex = stateIndex
        self.wallMilliseconds = wallMilliseconds
        self.health = health
    }
}

/// What the sender knows of one member, as an entry in the member list of an `exchange` message.
public struct MemberRow: Hashable, Sendable {
    /// The member's latest description of itself.
    public var member: Member
    /// Whether the sender considers the member alive, suspect, dead or gone.
    public var state: MemberState

    /// Makes a row.
    public init(member: Member, state: MemberState) {
        self.member = member
        self.state = state
    }
}

/// The messages of membership (SWIM).
public enum MembershipMessage: Hashable, Sendable {
    /// Probes whether the receiver is alive.
    case ping(sequence: UInt32, Gossip)
    /// Answers a ping and echoes its `sequence`.
    case ack(sequence: UInt32, Gossip)
    /// Asks the receiver to ping `node` and relay the ack with this `sequence`.
    case pingRequest(sequence: UInt32, node: NodeID, Gossip)
    /// The target of a `pingRequest` has not answered yet. This shows the requester that the relay itself is reachable.
    case nack(sequence: UInt32)
    /// Gossip that is sent without a probe.
    case gossip(Gossip)
    /// The sender's full member list. Unless `isReply` is set, the receiver answers with its own.
    case exchange(rows: [MemberRow], isReply: Bool, Gossip)
    /// Asks to join the cluster; sent to a configured address. The response is `exchange` or `refused`.
    case join(clusterName: String, Member)
    /// Refuses a node, for example because it belongs to another cluster or a live node has the same name.
    case refused(code: RefusalReason, detail: String)
    /// The sender is leaving.
    case leave(Incarnation)
    /// Tells the receiver that it addressed a frame to an earlier run (generation) of the sender, and carries the
    /// sender's current description.
    case wrongGeneration(Member)
}

/// Why a node may not join. Raw values are on the wire: never renumber.
public enum RefusalReason: UInt8, Hashable, Sendable, CaseIterable {
    /// The joining node has a different `[cluster] name` in its configuration.
    case otherName = 1
    /// The joining node already belongs to a different cluster.
    case otherCluster = 2
    /// A live member has the same name but another ID: a second node was started under that name, or its disk was
    /// replaced.
    case nameTaken = 3
    /// The coordinator removed this node for good.
    case removed = 4
    /// The mesh protocol's major version differs. This release never sends it.
    case otherVersion = 5
    /// Another live process is running as this node, with the same data directory or a copy of it.
    case running = 6
    /// The node runs on a former data directory: it has since joined with another one, as its *successor*. It must keep
    /// this directory for now.
    case replaced = 7
    /// The same as `replaced`, and the successor is running at another address.
    case successorRuns = 8
    /// The successor is down, and the cluster serves every shard without either. The node may rejoin empty.
    case dispensable = 9
}
