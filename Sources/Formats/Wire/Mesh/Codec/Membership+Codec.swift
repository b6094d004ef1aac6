/// The mesh encoding of SWIM messages.
extension MembershipMessage {
    /// The maximum number of members in one `exchange` message.
    public static let rowsMax = 4096
    /// Longest detail of a refusal in bytes.
    public static let detailBytesMax = 255
}

extension Gossip: MeshCoded {
    static var blank: Self { Self(wallMilliseconds: 0) }

    mutating func code(_ coder: inout Coder) {
        coder.list(&updates, limit: Self.updatesMax, smallest: MemberUpdate.smallest)
        coder.field(&stateIndex)
        coder.field(&wallMilliseconds)
        coder.field(&health)
    }
}

extension MembershipMessage: MeshMessage {
    var kind: MeshKind {
        switch self {
        case .ping: .ping
        case .ack: .ack
        case .pingRequest: .pingRequest
        case .nack: .nack
        case .gossip: .gossip
        case .exchange: .exchange
        case .join: .join
        case .refused: .refused
        case .leave: .leave
        case .wrongGeneration: .wrongGeneration
        }
    }

    static func blank(_ kind: MeshKind) -> Self? {
        switch kind {
        case .ping: .ping(sequence: 0, .blank)
        case .ack: .ack(sequence: 0, .blank)
        case .pingRequest: .pingRequest(sequence: 0, node: .blank, .blank)
        case .nack: .nack(sequence: 0)
        case .gossip: .gossip(.blank)
        case .exchange: .exchange(rows: [], isReply: false, .blank)
        case .join: .join(clusterName: "", .blank)
        case .refused: .refused(code: .removed, detail: "")
        case .leave: .leave(.blank)
        case .wrongGeneration: .wrongGeneration(.blank)
        default: nil
        }
    }

    mutating func code(_ coder: inout Coder) {
        switch self {
        case .ping(let sequence, let gossip): self = .ping(sequence: coder.coded(sequence), coder.coded(gossip))
        case .ack(let sequence, let gossip): self = .ack(sequence: coder.coded(sequence), coder.coded(gossip))
        case .pingRequest(let sequence, let node, let gossip):
            self = .pingRequest(sequence: coder.coded(sequence), node: coder.coded(node), coder.coded(gossip))
        case .nack(let sequence): self = .nack(sequence: coder.coded(sequence))
        case .gossip(let gossip): self = .gossip(coder.coded(gossip))
        case .exchange(let rows, let isReply, let gossip):
            self = .exchange(
                rows: coder.coded(rows, limit: Self.rowsMax, smallest: 3), isReply: coder.coded(isReply),
                coder.coded(gossip))
        case .join(let clusterName, let member):
            self = .join(clusterName: coder.coded(clusterName, limit: Member.nameBytesMax), coder.coded(member))
        case .refused(let code, let detail):
            self = .refused(code: coder.coded(code), detail: coder.coded(detail, limit: Self.detailBytesMax))
        case .leave(let incarnation): self = .leave(coder.coded(incarnation))
        case .wrongGeneration(let member): self = .wrongGeneration(coder.coded(member))
        }
    }
}
