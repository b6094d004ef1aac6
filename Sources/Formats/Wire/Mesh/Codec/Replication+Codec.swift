/// The mesh encoding of replication messages.
extension ReplicationMessage {
    /// The maximum number of sections, refusals, requests, responses or digests in one message: twice the number of
    /// shards.
    public static let sectionsMax = 2 * (Int(Shard.count) + 1)
    /// The size at which a new `copies` message should begin. A frame is encrypted all at once, and other traffic waits
    /// for that.
    public static let replicationBytesWanted = 262_144
    /// Most padding bytes in a link probe.
    public static let paddingMax = 16_384
}

extension ReplicationMessage: MeshMessage {
    var kind: MeshKind {
        switch self {
        case .copies: .copies
        case .copied: .copied
        case .promise: .promise
        case .promised: .promised
        case .rows: .rows
        case .rowsTaken: .rowsTaken
        case .rowsWanted: .rowsWanted
        case .digests: .digests
        case .linkAsked: .linkAsked
        case .linkHeard: .linkHeard
        case .partition: .partition
        }
    }

    static func blank(_ kind: MeshKind) -> Self? {
        switch kind {
        case .copies: .copies(stream: 0, sections: [])
        case .copied: .copied(stream: 0, refused: [])
        case .promise: .promise([])
        case .promised: .promised([])
        case .rows: .rows(.blank)
        case .rowsTaken: .rowsTaken(shard: 0, epoch: 0, piece: 0, to: .blank)
        case .rowsWanted: .rowsWanted([])
        case .digests: .digests([])
        case .linkAsked: .linkAsked(number: 0, padding: [])
        case .linkHeard: .linkHeard(number: 0, padding: [])
        case .partition: .partition(shard: 0, wantsRelay: false, body: [])
        default: nil
        }
    }

    mutating func code(_ coder: inout Coder) {
        switch self {
        case .copies(let stream, let sections):
            self = .copies(
                stream: coder.coded(stream),
                sections: coder.coded(sections, limit: Self.sectionsMax, smallest: ReplicationSection.smallest))
        case .copied(let stream, let refused):
            self = .copied(
                stream: coder.coded(stream), refused: coder.coded(refused, limit: Self.sectionsMax, smallest: 26))
        case .promise(let requests): self = .promise(coder.coded(requests, limit: Self.sectionsMax, smallest: 10))
        case .promised(let responses): self = .promised(coder.coded(responses, limit: Self.sectionsMax, smallest: 27))
        case .rows(let piece): self = .rows(coder.coded(piece))
        case .rowsTaken(var shard, let epoch, let piece, let to):
            coder.shard(&shard)
            self = .rowsTaken(shard: shard, epoch: coder.coded(epoch), piece: coder.coded(piece), to: coder.coded(to))
        case .rowsWanted(let requests): self = .rowsWanted(coder.coded(requests, limit: Self.sectionsMax, smallest: 26))
        case .digests(let digests): self = .digests(coder.coded(digests, limit: Self.sectionsMax, smallest: 30))
        case .linkAsked(let number, let padding):
            self = .linkAsked(number: coder.coded(number), padding: coder.coded(padding, limit: Self.paddingMax))
        case .linkHeard(let number, let padding, let registry):
            self = .linkHeard(
                number: coder.coded(number), padding: coder.coded(padding, limit: Self.paddingMax),
                registry: coder.coded(registry))
        case .partition(var shard, let wantsRelay, let body):
            coder.shard(&shard)
            self = .partition(
                shard: shard, wantsRelay: coder.coded(wantsRelay),
                body: coder.coded(body, limit: MeshFrame.bytesMax, prefix: .fourBytes))
        }
    }
}
