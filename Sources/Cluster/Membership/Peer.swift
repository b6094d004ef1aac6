import Wire

/// What this node knows of another one.
struct Peer: Hashable, Sendable {
    /// The peer's latest description of itself.
    var member: Member
    /// Counter of the incarnation that `state` is about; not below the description's.
    var counter: UInt32
    var state: MemberState
    /// The cluster that it was seen in; `.none` while it has no charter.
    var cluster: NodeID
    /// The node that issued the last verdict.
    var accuser: NodeID
    /// Only while suspect.
    var suspicion: Suspicion?
    /// How often the last change was passed on; nil when that was often enough.
    var told: Int? = 0
    /// The peer has sent a message to this run of this node, so it knows our address.
    var knowsUs = false
    /// This node first learnt of the peer from a third party.
    var isHearsay = false
    var clock: ClockSample?
    var isClockOff = false
    /// The round-trip times of the latest pings, in milliseconds.
    private var roundTrips: [Int64] = []

    init(_ member: Member, state: MemberState, cluster: NodeID, accuser: NodeID) {
        self.member = member
        counter = member.incarnation.counter
        self.state = state
        self.cluster = cluster
        self.accuser = accuser
    }

    var id: NodeID { member.id }
    var incarnation: Incarnation { Incarnation(generation: member.incarnation.generation, counter: counter) }
    var row: MemberRow { MemberRow(member: member, state: state) }
    /// Whether the peer is known only from third parties.
    var isOnlyTalkedAbout: Bool { isHearsay && !knowsUs }
    var isPresent: Bool { state == .alive || state == .suspect }

    /// The round-trip time in milliseconds: the fastest of the last five, so that a brief stall is not mistaken for
    /// network latency. Nil until there are five samples.
    var roundTrip: Int64? { roundTrips.count == Self.roundTripsKept ? roundTrips.min() : nil }
    private static let roundTripsKept = 5

    mutating func note(roundTrip: Int64) {
        if roundTrips.count == Self.roundTripsKept { roundTrips.removeFirst() }
        roundTrips.append(roundTrip)
    }

    /// The row as a piece of gossip.
    var update: MemberUpdate {
        state == .alive ? .alive(member) : .verdict(state, node: id, incarnation: incarnation, by: accuser)
    }
}

/// One comparison of clocks.
struct ClockSample: Hashable, Sendable {
    /// The peer's clock minus ours, in milliseconds.
    var offset: Int64
    /// The error of `offset` is at most half of this.
    var roundTrip: Int64
}

extension MemberState {
    /// Of two statements about one incarnation, the one with the higher rank wins.
    var rank: UInt8 { rawValue }
}
