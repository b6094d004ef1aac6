import Wire

/// What this node knows of another one.
struct Peer: Hashable, Sendable {
    /// The peer's latest description of itself.
    var member: Member
    /// The incarnation counter that `state` applies to. It is at least the counter in `member`.
    var counter: UInt32
    var state: MemberState
    /// The ID of the cluster that the peer was seen in; `.none` while it was seen in none.
    var cluster: NodeID
    /// The node that last declared the peer's `state`; `.none` if that is unknown.
    var accuser: NodeID
    /// The timer after which a suspect peer is declared dead; nil unless `state` is suspect.
    var suspicion: Suspicion?
    /// How many times the peer's latest change was gossiped; nil once it needs no more gossiping.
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

    mutating func record(roundTrip: Int64) {
        if roundTrips.count == Self.roundTripsKept { roundTrips.removeFirst() }
        roundTrips.append(roundTrip)
    }

    /// Notes the cluster that the peer was seen in, unless it was seen without one.
    mutating func record(cluster: NodeID) {
        if cluster != .none { self.cluster = cluster }
    }

    /// Changes the state, drops any suspicion, and queues the change for gossip.
    mutating func enter(_ state: MemberState, by accuser: NodeID) {
        self.state = state
        self.accuser = accuser
        told = 0
        suspicion = nil
    }

    /// Adds an accuser to the suspicion. If that counts as a confirmation, the verdict is queued for gossip again.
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

    /// Updates `isClockOff` from the peer's distance from the median clock, in milliseconds. Returns true if the clock
    /// has just become wrong. That takes over 1 s, and ends only within 0.5 s, so that notices do not flap.
    mutating func judgeClock(difference: Int64) -> Bool {
        let wasOff = isClockOff
        isClockOff = abs(difference) > (wasOff ? 500 : 1_000)
        return isClockOff && !wasOff
    }

    /// The gossip update that announces the peer's current state.
    var update: MemberUpdate {
        state == .alive ? .alive(member) : .verdict(state, node: id, incarnation: incarnation, by: accuser)
    }
}

/// One measurement of a peer's wall clock against this node's.
struct ClockSample: Hashable, Sendable {
    /// The peer's clock minus ours, in milliseconds.
    var offset: Int64
    /// The round trip of the ping that measured `offset`, in milliseconds. The error of `offset` is at most half of it.
    var roundTrip: Int64
}

extension MemberState {
    /// The state's precedence in gossip: of two statements about one incarnation, the one with the higher rank wins.
    var rank: UInt8 { rawValue }
}
