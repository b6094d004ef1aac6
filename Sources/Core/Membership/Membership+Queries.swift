package import CarillonPrimitives
package import Wire

/// Read-only views of the membership table and its timers.
extension Membership {
    /// The rows of all known members that were not removed, including this node, sorted by ID.
    package var rows: [MemberRow] {
        var rows = table.peers.map(\.row)
        let position = rows.firstIndex { me.id < $0.member.id } ?? rows.count
        rows.insert(ownRow, at: position)
        return rows
    }

    /// The row of a node, which may be this one; nil if the node is unknown.
    package func row(_ id: NodeID) -> MemberRow? {
        if id == me.id { return ownRow }
        return table.index(of: id).map { table[$0].row }
    }

    /// The member with this name. Prefers one that is alive or suspect, then the latest run.
    package func member(named name: String) -> Member? {
        if name == me.name { return me }
        return table.named(name)?.member
    }

    /// A peer's clock minus this node's, in milliseconds; nil until it was measured.
    package func clockOffset(of id: NodeID) -> Int64? {
        if id == me.id { return 0 }
        return table.index(of: id).flatMap { table[$0].clock?.offset }
    }

    /// The round-trip time to a peer, in milliseconds; nil until it was measured.
    package func roundTrip(to id: NodeID) -> Int64? { table.index(of: id).flatMap { table[$0].roundTrip } }

    /// The median of the living members' clocks (including this node's) minus this node's, in milliseconds; nil until a
    /// peer was measured. For an even count it is the mean of the middle two.
    package var medianOffset: Int64? {
        var offsets = table.peers.compactMap { $0.state == .alive || $0.state == .suspect ? $0.clock?.offset : nil }
        guard !offsets.isEmpty else { return nil }
        offsets.append(0)
        offsets.sort()
        let middle = offsets.count / 2
        if offsets.count % 2 == 1 { return offsets[middle] }
        return (offsets[middle - 1] / 2) + (offsets[middle] / 2)
    }

    /// When `tick` is to be called.
    package var nextDeadline: BootTime {
        guard hasStarted else { return .zero }
        var next = min(deadProbeDue, seedDue, duplicatesDeadline)
        for relay in relays { next = min(next, relay.nackDeadline ?? relay.end) }
        if presentCount > 0 {
            if hasNews { next = min(next, gossipDue) }
            guard !isLeaving else { return next }
            next = min(next, exchangeDue, earliestSuspicion)
            next = min(next, probe?.deadline ?? probeDue)
        }
        return next
    }

    private var ownRow: MemberRow { MemberRow(member: me, state: isLeaving ? .left : .alive) }
}
