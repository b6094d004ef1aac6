import Wire

/// What this node knows of another one.
struct Peer: Hashable, Sendable {
    /// The peer's latest description of itself.
    var member: Member
    /// Counter of the incarnation that `state` is about; not below the description's.
    var counter: UInt32
    var state: MemberState
    /// The cluster that it was seen in; `.none` while it has no cluster identity.
    var cluster: NodeID
    /// The node that issued the last verdict.
    var accuser: NodeID
    /// Set exactly while `state` is suspect.
    var suspicion: Suspicion?
    /// How many times the latest change was gossiped; nil once that is enough.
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

    /// Notes the cluster that the peer was seen in, unless it was seen without one.
    mutating func note(cluster: NodeID) {
        if cluster != .none { self.cluster = cluster }
    }

    /// Changes the state, drops any suspicion, and makes the change news to pass on.
    mutating func enter(_ state: MemberState, by accuser: NodeID) {
        self.state = state
        self.accuser = accuser
        told = 0
        suspicion = nil
    }

    /// Adds an accuser to the suspicion. A confirmation that counts is news to pass on.
    mutating func confirmSuspicion(by accuser: NodeID) {
        guard suspicion?.confirm(by: accuser) == true else { return }
        self.accuser = accuser
        told = 0
    }

    /// Forgets what held only for the peer's previous run: that it knows us, and its clock.
    mutating func forgetRun() {
        knowsUs = false
        clock = nil
        isClockOff = false
    }

    /// Takes the description of a later run, which does not know us yet.
    mutating func replaceRun(with member: Member) {
        self.member = member
        counter = member.incarnation.counter
        knowsUs = false
    }

    /// Judges the peer's clock by its difference from the median, in milliseconds. Returns true if it has just gone
    /// off. A clock that is off must come closer before it counts as right again, so that notices do not flap.
    mutating func judgeClock(difference: Int64) -> Bool {
        let wasOff = isClockOff
        isClockOff = abs(difference) > (wasOff ? 500 : 1_000)
        return isClockOff && !wasOff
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
