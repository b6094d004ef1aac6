/// The mesh encoding of Raft messages.
extension ConsensusMessage {
    /// The maximum number of log entries in one `append` message.
    public static let entriesMax = 4096
    /// Longest piece of a snapshot in bytes.
    public static let snapshotBytesMax = 1 << 20
}

extension LogEntry: MeshCoded {
    /// The size of the smallest encoded entry, in bytes.
    static let smallest = 8 + 8 + 1 + 4

    static var blank: Self { Self(term: 0, index: 0, kind: .nothing) }

    mutating func code(_ coder: inout Coder) {
        coder.field(&term)
        coder.field(&index)
        coder.choice(&kind)
        coder.bytes(&payload, limit: Self.bytesMax, prefix: .fourBytes)
    }
}

extension ConsensusMessage: MeshMessage {
    var kind: MeshKind {
        switch self {
        case .voteRequest: .voteRequest
        case .vote: .vote
        case .append: .append
        case .appended: .appended
        case .snapshot: .snapshot
        case .snapshotTaken: .snapshotTaken
        case .transfer: .transfer
        }
    }

    static func blank(_ kind: MeshKind) -> Self? {
        switch kind {
        case .voteRequest: .voteRequest(term: 0, lastIndex: 0, lastTerm: 0, isTrial: false, isTransfer: false)
        case .vote: .vote(term: 0, isGranted: false, isTrial: false)
        case .append: .append(term: 0, previousIndex: 0, previousTerm: 0, entries: [], committed: 0, round: 0)
        case .appended: .appended(term: 0, matched: 0, isRejected: false, hint: 0, round: 0)
        case .snapshot: .snapshot(term: 0, index: 0, lastTerm: 0, voters: .blank, offset: 0, bytes: [], isLast: false)
        case .snapshotTaken: .snapshotTaken(term: 0, index: 0, offset: 0)
        case .transfer: .transfer(term: 0)
        default: nil
        }
    }

    mutating func code(_ coder: inout Coder) {
        switch self {
        case .voteRequest(let term, let lastIndex, let lastTerm, let isTrial, let isTransfer):
            self = .voteRequest(
                term: coder.coded(term), lastIndex: coder.coded(lastIndex), lastTerm: coder.coded(lastTerm),
                isTrial: coder.coded(isTrial), isTransfer: coder.coded(isTransfer))
        case .vote(let term, let isGranted, let isTrial):
            self = .vote(term: coder.coded(term), isGranted: coder.coded(isGranted), isTrial: coder.coded(isTrial))
        case .append(let term, let previousIndex, let previousTerm, let entries, let committed, let round):
            self = .append(
                term: coder.coded(term), previousIndex: coder.coded(previousIndex),
                previousTerm: coder.coded(previousTerm),
                entries: coder.coded(entries, limit: Self.entriesMax, smallest: LogEntry.smallest),
                committed: coder.coded(committed), round: coder.coded(round))
        case .appended(let term, let matched, let isRejected, let hint, let round):
            self = .appended(
                term: coder.coded(term), matched: coder.coded(matched), isRejected: coder.coded(isRejected),
                hint: coder.coded(hint), round: coder.coded(round))
        case .snapshot(let term, let index, let lastTerm, let voters, let offset, let bytes, let isLast):
            self = .snapshot(
                term: coder.coded(term), index: coder.coded(index), lastTerm: coder.coded(lastTerm),
                voters: coder.coded(voters), offset: coder.coded(offset),
                bytes: coder.coded(bytes, limit: Self.snapshotBytesMax, prefix: .fourBytes), isLast: coder.coded(isLast)
            )
        case .snapshotTaken(let term, let index, let offset):
            self = .snapshotTaken(term: coder.coded(term), index: coder.coded(index), offset: coder.coded(offset))
        case .transfer(let term): self = .transfer(term: coder.coded(term))
        }
    }
}
