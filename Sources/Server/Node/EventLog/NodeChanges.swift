internal import CarillonAPI
internal import Wire

/// Notices when the other nodes go down and come back, from what membership says of them.
///
/// Each node records its own view. A single reporter could fail together with the node that it should report, and
/// across a network partition the views differ.
struct NodeChanges {
    private enum Presence {
        case up(generation: UInt64)
        case down(generation: UInt64)
    }

    /// By name, because a node that has lost its disk returns with another ID. A node is listed once it was seen alive:
    /// what this one hears while it starts is no change.
    private var known: [String: Presence] = [:]

    /// Compares the other members with the previous call's.
    mutating func changes(in peers: [MemberRow]) -> [(node: String, change: NodeChange)] {
        let latest: [String: MemberRow] = Dictionary(peers.map { ($0.member.name, $0) }) { first, second in
            first.member.incarnation < second.member.incarnation ? second : first
        }
        known = known.filter { latest[$0.key] != nil }
        return latest.sorted { $0.key < $1.key }.compactMap { name, row in change(of: row).map { (name, $0) } }
    }

    private mutating func change(of row: MemberRow) -> NodeChange? {
        let name: String = row.member.name
        let generation: UInt64 = row.member.incarnation.generation
        let former: Presence? = known[name]
        switch row.state {
        // A busy node is often suspected, and refutes it.
        case .suspect: return nil
        case .dead, .left:
            guard case .up? = former else { return nil }
            known[name] = .down(generation: generation)
            return row.state == .left ? .stopped : .silent
        case .alive:
            known[name] = .up(generation: generation)
            switch former {
            case nil, .up(generation)?: return nil
            case .down(generation)?: return .reconnected
            // A quick restart is over before anybody declares the node dead.
            case .up?, .down?: return .restarted
            }
        }
    }
}
