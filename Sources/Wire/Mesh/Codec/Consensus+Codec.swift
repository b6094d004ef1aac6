/// The mesh encoding of Raft messages.
extension ConsensusMessage {
    /// Most entries of one message.
    public static let entriesMax = 4096
    /// Longest piece of a snapshot in bytes.
    public static let snapshotBytesMax = 1 << 20
}

extension LogEntry: MeshCoded {
    /// Fewest bytes of an entry.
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

    init?(_ kind: MeshKind, _ coder: inout Coder) {
        switch kind {
        case .voteRequest:
            self = .voteRequest(
                term: coder.read(), lastIndex: coder.read(), lastTerm: coder.read(),
                isTrial: coder.read(), isTransfer: coder.read())
        case .vote:
            self = .vote(term: coder.read(), isGranted: coder.read(), isTrial: coder.read())
        case .append:
            self = .append(
                term: coder.read(), previousIndex: coder.read(), previousTerm: coder.read(),
                entries: coder.readList(limit: Self.entriesMax, smallest: LogEntry.smallest), committed: coder.read(),
                round: coder.read())
        case .appended:
            self = .appended(
                term: coder.read(), matched: coder.read(), isRejected: coder.read(),
                hint: coder.read(), round: coder.read())
        case .snapshot:
            self = .snapshot(
                term: coder.read(), index: coder.read(), lastTerm: coder.read(),
                voters: coder.read(), offset: coder.read(),
                bytes: coder.readBytes(limit: Self.snapshotBytesMax, prefix: .fourBytes), isLast: coder.read())
        case .snapshotTaken:
            self = .snapshotTaken(term: coder.read(), index: coder.read(), offset: coder.read())
        case .transfer: self = .transfer(term: coder.read())
        default: return nil
        }
    }

    func write(to coder: inout Coder) {
        switch self {
        case .voteRequest(let term, let lastIndex, let lastTerm, let isTrial, let isTransfer):
            coder.write(term)
            coder.write(lastIndex)
            coder.write(lastTerm)
            coder.write(isTrial)
            coder.write(isTransfer)
        case .vote(let term, let isGranted, let isTrial):
            coder.write(term)
            coder.write(isGranted)
            coder.write(isTrial)
        case .append(let term, let previousIndex, let previousTerm, let entries, let committed, let round):
            coder.write(term)
            coder.write(previousIndex)
            coder.write(previousTerm)
            coder.writeList(entries)
            coder.write(committed)
            coder.write(round)
        case .appended(let term, let matched, let isRejected, let hint, let round):
            coder.write(term)
            coder.write(matched)
            coder.write(isRejected)
            coder.write(hint)
            coder.write(round)
        case .snapshot(let term, let index, let lastTerm, let voters, let offset, let bytes, let isLast):
            coder.write(term)
            coder.write(index)
            coder.write(lastTerm)
            coder.write(voters)
            coder.write(offset)
            coder.writeBytes(bytes, prefix: .fourBytes)
            coder.write(isLast)
        case .snapshotTaken(let term, let index, let offset):
            coder.write(term)
            coder.write(index)
            coder.write(offset)
        case .transfer(let term): coder.write(term)
        }
    }
}
