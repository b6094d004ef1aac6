import CarillonMembership
package import Wire

/// Which address this node connects to in order to reach a member.
package enum MemberDial: Hashable, Sendable {
    /// The member is dialed at the addresses that it has given.
    case own
    /// The member is dialed at this configured control address. Its data address is not known.
    case seed(control: String)
    /// The member is not dialed, because its name now belongs to another node.
    case namesake
}

/// The rules for connections to other nodes: whose messages are trusted, and which address is dialed for each.
extension NodeCore {
    /// The header for a frame from this node to `target`. Pass nil for a seed, whose identity is not known.
    package func header(to target: Member?) -> MeshHeader {
        var header = MeshHeader(
            minor: MeshHeader.minor(speaking: description.minor, to: target),
            cluster: bootstrapConfig?.cluster ?? .none, sender: identity?.id ?? .none,
            generation: identity?.generation ?? 0, target: target?.id ?? .none,
            targetGeneration: target?.incarnation.generation ?? 0)
        header.roomMebibytes = memory.ownRoomMebibytes
        header.outlineDigest = run?.outlines.ownDigest ?? 0
        return header
    }

    /// Whether a connection's certificate belongs to the node that a message claims to be from. This keeps a stolen key
    /// of one node from impersonating another.
    ///
    /// `name` is the certificate's name, or nil on a mesh without certificates. `message` is nil for a data frame.
    package func isSender(_ name: String?, of message: ControlMessage?, _ header: MeshHeader) -> Bool {
        guard let name else { return true }
        let known = knownName(of: header.sender)
        if let known, known != name { return false }
        switch message {
        case .membership(let message): return message.introduction(of: header.sender).map { $0.name == name } ?? true
        case .coordination(.leaseRequest(_, let member, _, _, _)):
            return member.id == header.sender && member.name == name
        case _ where known != nil: return true
        // A node that founded the cluster may still be unknown here when it sends the bootstrap configuration, so check
        // its name against the voters listed in that message.
        case .coordination(.bootstrapConfig(let bootstrapConfig)):
            return bootstrapConfig.voters.first { $0.id == header.sender }.map { $0.name == name } ?? true
        case .coordination, .consensus, nil: return false
        }
    }

    /// Chooses the address for a new connection to `peer`, which is not connected yet, or has restarted or moved.
    package func dial(_ peer: Member) -> MemberDial {
        // A node is dialed even if no member has its name, because a removed node must be told that it was removed.
        guard member(named: peer.name)?.id ?? peer.id == peer.id else { return .namesake }
        let state = member(peer.id)?.state
        guard state == .dead || state == .left else { return .own }
        // A dead or departed member may restart at its configured address rather than its last known one.
        guard let seed = settings.seeds.first(where: { $0.name == peer.name }), seed.control != peer.control else {
            return .own
        }
        return .seed(control: seed.control)
    }

    /// The addresses at which to dial a seed. Nil if the seed is an alive or suspect member, which is dialed at its
    /// own addresses. `data` is nil unless the member was last seen at the configured `control` address.
    package func dial(seed name: String, control: String) -> (control: String, data: String?)? {
        let known = member(named: name)
        let state = known.flatMap { member($0.id)?.state }
        guard state != .alive, state != .suspect else { return nil }
        return (control, known?.control == control ? known?.data : nil)
    }

    /// Whether the member with this name is alive but out of this node's direct reach. `isConnected` says whether this
    /// node has both a control and a data connection to it.
    package func isOutOfReach(_ name: String, isConnected: () -> Bool) -> Bool {
        guard let peer = member(named: name), member(peer.id)?.state == .alive else { return false }
        return !isConnected() || linkProblem(with: peer.id) != nil
    }
}

extension MembershipMessage {
    /// How the sender describes itself in the message, if it does.
    func introduction(of sender: NodeID) -> Member? {
        func own(_ gossip: Gossip) -> Member? {
            for case .alive(let member) in gossip.updates where member.id == sender { return member }
            return nil
        }
        switch self {
        case .ping(_, let gossip), .ack(_, let gossip), .pingRequest(_, _, let gossip), .gossip(let gossip):
            return own(gossip)
        case .exchange(let rows, _, let gossip):
            return rows.first { $0.member.id == sender }?.member ?? own(gossip)
        case .join(_, let member), .wrongGeneration(let member): return member.id == sender ? member : nil
        case .nack, .refused, .leave: return nil
        }
    }
}
