/// The mesh encoding of SWIM messages.
extension MembershipMessage {
    /// Most rows of an exchange.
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

    init?(_ kind: MeshKind, _ coder: inout Coder) {
        switch kind {
        case .ping: self = .ping(sequence: coder.read(), coder.read())
        case .ack: self = .ack(sequence: coder.read(), coder.read())
        case .pingRequest:
            self = .pingRequest(sequence: coder.read(), node: coder.read(), coder.read())
        case .nack: self = .nack(sequence: coder.read())
        case .gossip: self = .gossip(coder.read())
        case .exchange:
            self = .exchange(
                rows: coder.readList(limit: Self.rowsMax, smallest: 3), isReply: coder.read(), coder.read())
        case .join:
            self = .join(clusterName: coder.readText(limit: Member.nameBytesMax), coder.read())
        case .refused:
            self = .refused(code: coder.readChoice(blank: .removed), detail: coder.readText(limit: Self.detailBytesMax))
        case .leave: self = .leave(coder.read())
        case .wrongGeneration: self = .wrongGeneration(coder.read())
        default: return nil
        }
    }

    func write(to coder: inout Coder) {
        switch self {
        case .ping(let sequence, let gossip), .ack(let sequence, let gossip):
            coder.write(sequence)
            coder.write(gossip)
        case .pingRequest(let sequence, let node, let gossip):
            coder.write(sequence)
            coder.write(node)
            coder.write(gossip)
        case .nack(let sequence): coder.write(sequence)
        case .gossip(let gossip): coder.write(gossip)
        case .exchange(let rows, let isReply, let gossip):
            coder.writeList(rows)
            coder.write(isReply)
            coder.write(gossip)
        case .join(let clusterName, let member):
            coder.writeText(clusterName)
            coder.write(member)
        case .refused(let code, let detail):
            coder.write(code.rawValue)
            coder.writeText(detail)
        case .leave(let incarnation): coder.write(incarnation)
        case .wrongGeneration(let member): coder.write(member)
        }
    }
}
