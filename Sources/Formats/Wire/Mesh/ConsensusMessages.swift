/// One entry of the coordinator's log.
public struct LogEntry: Hashable, Sendable {
    /// Longest payload in bytes.
    public static let bytesMax = 1 << 20

    /// The type of a log entry, which determines what its payload holds.
    public enum Kind: UInt8, Hashable, Sendable, CaseIterable {
        /// A no-op, with which a new leader begins its term.
        case nothing = 0
        /// A command that changes the replicated cluster state.
        case command = 1
        /// A new set of voters and learners. `payload` is the output of `VoterSet.encoded`.
        case voters = 2
    }

    /// The Raft term of the leader that created the entry.
    public var term: UInt64
    /// The entry's position in the log, from 1.
    public var index: UInt64
    /// The entry's type, which determines what `payload` holds.
    public var kind: Kind
    /// The entry's contents.
    public var payload: [UInt8]

    /// Makes an entry.
    public init(term: UInt64, index: UInt64, kind: Kind, payload: [UInt8] = []) {
        self.term = term
        self.index = index
        self.kind = kind
        self.payload = payload
    }
}

/// The voters and learners of the Raft group.
public struct VoterSet: Hashable, Sendable {
    /// The voting members, sorted.
    public var voters: [NodeID]
    /// The members that receive the log but do not vote, sorted.
    public var learners: [NodeID]

    /// Creates the set, sorting `voters` and `learners`.
    public init(voters: [NodeID], learners: [NodeID] = []) {
        self.voters = voters.sorted()
        self.learners = learners.sorted()
    }
}

/// The messages of consensus (Raft).
public enum ConsensusMessage: Hashable, Sendable {
    /// Requests a vote, or a pre-vote with `isTrial`. `isTransfer` means that the leader asked for this election, so
    /// the receiver may vote even though it has recently heard from the leader.
    case voteRequest(term: UInt64, lastIndex: UInt64, lastTerm: UInt64, isTrial: Bool, isTransfer: Bool)
    /// The response to `voteRequest`.
    case vote(term: UInt64, isGranted: Bool, isTrial: Bool)
    /// The entries after (`previousIndex`, `previousTerm`); an empty list is a heartbeat. The response echoes `round`.
    case append(
        term: UInt64, previousIndex: UInt64, previousTerm: UInt64, entries: [LogEntry], committed: UInt64, round: UInt64
    )
    /// The response to `append`. Either the log matches up to `matched`, or `isRejected` is set and `hint` says where
    /// to retry.
    case appended(term: UInt64, matched: UInt64, isRejected: Bool, hint: UInt64, round: UInt64)
    /// A piece of a snapshot of the state at (`index`, `lastTerm`); `offset` counts from 0.
    case snapshot(
        term: UInt64, index: UInt64, lastTerm: UInt64, voters: VoterSet, offset: UInt32, bytes: [UInt8], isLast: Bool)
    /// The response to `snapshot`: the sender has received the snapshot at `index` up to the byte `offset`.
    case snapshotTaken(term: UInt64, index: UInt64, offset: UInt32)
    /// The leader is stepping down and asks the receiver to start an election at once.
    case transfer(term: UInt64)
}
