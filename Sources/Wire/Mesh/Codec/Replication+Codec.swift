/// The mesh encoding of replication messages.
extension ReplicationMessage {
    /// Most sections, refusals, requests, answers or digests of one message: twice the shards.
    public static let sectionsMax = 2 * (Int(Shard.count) + 1)
    /// Begin a new `copies` message when the sections of one have reached so many bytes: a frame is encrypted at one
    /// go, and everything else waits for that.
    public static let copiesBytesWanted = 262_144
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
        }
    }

    init?(_ kind: MeshKind, _ coder: inout Coder) {
        switch kind {
        case .copies:
            self = .copies(
                stream: coder.read(), sections: Self.list(&coder, smallest: CopySection.smallest))
        case .copied: self = .copied(stream: coder.read(), refused: Self.list(&coder, smallest: 26))
        case .promise: self = .promise(Self.list(&coder, smallest: 10))
        case .promised: self = .promised(Self.list(&coder, smallest: 27))
        case .rows: self = .rows(coder.read())
        case .rowsTaken:
            var shard: UInt16 = 0
            coder.shard(&shard)
            self = .rowsTaken(shard: shard, epoch: coder.read(), piece: coder.read(), to: coder.read())
        case .rowsWanted: self = .rowsWanted(Self.list(&coder, smallest: 26))
        case .digests: self = .digests(Self.list(&coder, smallest: 30))
        case .linkAsked:
            self = .linkAsked(number: coder.read(), padding: coder.readBytes(limit: Self.paddingMax))
        case .linkHeard:
            self = .linkHeard(number: coder.read(), padding: coder.readBytes(limit: Self.paddingMax))
        default: return nil
        }
    }

    private static func list<Element: MeshCoded>(_ coder: inout Coder, smallest: Int) -> [Element] {
        coder.readList(limit: sectionsMax, smallest: smallest)
    }

    func write(to coder: inout Coder) {
        switch self {
        case .copies(let stream, let sections):
            coder.write(stream)
            coder.writeList(sections)
        case .copied(let stream, let refused):
            coder.write(stream)
            coder.writeList(refused)
        case .promise(let requests): coder.writeList(requests)
        case .promised(let answers): coder.writeList(answers)
        case .rows(let piece): coder.write(piece)
        case .rowsTaken(let shard, let epoch, let piece, let to):
            coder.write(shard)
            coder.write(epoch)
            coder.write(piece)
            coder.write(to)
        case .rowsWanted(let requests): coder.writeList(requests)
        case .digests(let digests): coder.writeList(digests)
        case .linkAsked(let number, let padding), .linkHeard(let number, let padding):
            coder.write(number)
            coder.writeBytes(padding)
        }
    }
}
