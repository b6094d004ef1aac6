/// Dispatches the coding of a plane's messages to the message family that their kind belongs to.
extension ControlMessage: MeshMessage {
    var kind: MeshKind {
        switch self {
        case .membership(let message): message.kind
        case .consensus(let message): message.kind
        case .coordination(let message): message.kind
        }
    }

    init?(_ kind: MeshKind, _ coder: inout Coder) {
        if let message = MembershipMessage(kind, &coder) {
            self = .membership(message)
        } else if let message = ConsensusMessage(kind, &coder) {
            self = .consensus(message)
        } else if let message = CoordinationMessage(kind, &coder) {
            self = .coordination(message)
        } else {
            return nil
        }
    }

    func write(to coder: inout Coder) {
        switch self {
        case .membership(let message): message.write(to: &coder)
        case .consensus(let message): message.write(to: &coder)
        case .coordination(let message): message.write(to: &coder)
        }
    }
}

extension DataMessage: MeshMessage {
    var kind: MeshKind {
        switch self {
        case .replication(let message): message.kind
        case .forward(let message):
            switch message.content {
            case .event: .forwardEvent
            case .frames: .forward
            }
        case .forwarded: .forwarded
        }
    }

    init?(_ kind: MeshKind, _ coder: inout Coder) {
        switch kind {
        case .forward: self = .forward(Forward(&coder, blank: .frames([])))
        case .forwardEvent: self = .forward(Forward(&coder, blank: .event(.blank, .blank)))
        case .forwarded: self = .forwarded(coder.read())
        default:
            guard let message = ReplicationMessage(kind, &coder) else { return nil }
            self = .replication(message)
        }
    }

    func write(to coder: inout Coder) {
        switch self {
        case .replication(let message): message.write(to: &coder)
        case .forward(var message): message.code(&coder)
        case .forwarded(var message): message.code(&coder)
        }
    }
}
