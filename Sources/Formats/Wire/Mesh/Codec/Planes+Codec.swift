/// Reads or writes a control message by passing it to the membership, consensus or coordination message that it wraps.
extension ControlMessage: MeshMessage {
    var kind: MeshKind {
        switch self {
        case .membership(let message): message.kind
        case .consensus(let message): message.kind
        case .coordination(let message): message.kind
        }
    }

    static func blank(_ kind: MeshKind) -> Self? {
        MembershipMessage.blank(kind).map(membership) ?? ConsensusMessage.blank(kind).map(consensus)
            ?? CoordinationMessage.blank(kind).map(coordination)
    }

    mutating func code(_ coder: inout Coder) {
        switch self {
        case .membership(var message):
            message.code(&coder)
            self = .membership(message)
        case .consensus(var message):
            message.code(&coder)
            self = .consensus(message)
        case .coordination(var message):
            message.code(&coder)
            self = .coordination(message)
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
            case .frames: message.part == nil ? .forward : .forwardPart
            }
        case .forwarded: .forwarded
        }
    }

    static func blank(_ kind: MeshKind) -> Self? {
        switch kind {
        case .forward: .forward(.blank(.frames([])))
        case .forwardEvent: .forward(.blank(.blankEvent))
        case .forwardPart: .forward(.blank(.frames([]), part: 0))
        case .forwarded: .forwarded(.blank)
        default: ReplicationMessage.blank(kind).map(replication)
        }
    }

    mutating func code(_ coder: inout Coder) {
        switch self {
        case .replication(var message):
            message.code(&coder)
            self = .replication(message)
        case .forward(var message):
            message.code(&coder)
            self = .forward(message)
        case .forwarded(var message):
            message.code(&coder)
            self = .forwarded(message)
        }
    }
}
