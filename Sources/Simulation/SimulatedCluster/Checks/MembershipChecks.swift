internal import Wire

/// Checks I8 on membership messages: a node's incarnation grows, and no other node reports a higher one than the node
/// itself has announced.
struct MembershipChecks: Sendable {
    private var own: [NodeID: Incarnation] = [:]

    /// The latest generation under which each node has sent anything. A run that died before may have left no trace.
    private var spoken: [NodeID: UInt64] = [:]

    /// A node that starts from a backup cannot know of later runs, whose clock may have been ahead. If the
    /// backup's own generation is ahead of the clock, each start from it takes the same one.
    mutating func started(_ member: Member, isFromBackup: Bool) -> Checks.Problem? {
        if isFromBackup, let known = own[member.id], known.generation >= member.incarnation.generation { return nil }
        own[member.id] = member.incarnation
        guard member.incarnation.generation <= spoken[member.id] ?? 0 else { return nil }
        return (.incarnationIsOwn, "it started with generation \(member.incarnation.generation) again")
    }

    mutating func speaks(_ header: MeshHeader) { spoken[header.sender] = header.generation }

    mutating func sent(_ message: MembershipMessage, _ header: MeshHeader) -> Checks.Problem? {
        switch message {
        case .ping(_, let gossip), .ack(_, let gossip), .pingRequest(_, _, let gossip), .gossip(let gossip):
            return said(gossip.updates, header)
        case .exchange(let rows, _, let gossip):
            for row in rows {
                if let problem = said(row.member.id, row.member.incarnation, header) { return problem }
            }
            return said(gossip.updates, header)
        case .join(_, let member): return said(member.id, member.incarnation, header)
        case .wrongGeneration(let member): return said(member.id, member.incarnation, header)
        case .leave(let incarnation): return said(header.sender, incarnation, header)
        case .nack, .refused: return nil
        }
    }

    private mutating func said(_ updates: [MemberUpdate], _ header: MeshHeader) -> Checks.Problem? {
        for update in updates {
            if let problem = said(update.node, update.incarnation, header) { return problem }
        }
        return nil
    }

    mutating func said(_ node: NodeID, _ incarnation: Incarnation, _ header: MeshHeader) -> Checks.Problem? {
        let known = own[node] ?? Incarnation(generation: 0)
        if node == header.sender, incarnation > known, incarnation.generation == header.generation {
            own[node] = incarnation
            return nil
        }
        guard incarnation > known else { return nil }
        return (.incarnationIsOwn, "it speaks of an incarnation of a node that this node never had")
    }
}
