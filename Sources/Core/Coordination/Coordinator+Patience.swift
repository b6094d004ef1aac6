import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// Gives a busy member more time to renew its lease. Moving its shards would add work to nodes that are likely just as
/// busy. Waiting is always safe, because an owner stops at its own lease's end.
extension Coordinator {
    /// A member that is late for more lease periods, again and again, is flapping.
    private static let harmlessLeasesMax: Int64 = 2

    /// Records that any message from a member has arrived on the control plane.
    package func noteHeard(_ header: MeshHeader, now: BootTime) {
        if isActive { heard[header.sender] = (header.generation, now) }
    }

    /// Whether a member whose lease has expired is merely late. `ability` is what else is known of it.
    func isLate(_ member: EnrolledMember, ability: Situation.Ability, now: BootTime) -> Bool {
        ability.contains(.living) && ability.isDisjoint(with: [.barred, .degraded, .takesNoReplicas, .draining])
            && now < lastLeaseEnd(of: member.member.id) + settings.lateLeasesMax * settings.leaseMilliseconds
            && isStillHeard(member, now: now)
    }

    /// What `MemberWatch` takes for a lapse. Any of the coordinator's own counts, because it excuses the others.
    func countsAsLapsed(_ node: NodeID, _ situation: Situation) -> Bool {
        guard situation.has(node, .late) else { return situation.has(node, .lapsed) }
        return node == me
            || situation.now > lastLeaseEnd(of: node) + Self.harmlessLeasesMax * settings.leaseMilliseconds
    }

    /// When every lease that the member may have, from any coordinator, is over.
    package func lastLeaseEnd(of node: NodeID) -> BootTime { max(leases[node]?.until ?? .distantPast, formerLeasesEnd) }

    /// A lease is renewed at least three times in its period, so a dead node's last message is older than this when its
    /// lease ends.
    private func isStillHeard(_ member: EnrolledMember, now: BootTime) -> Bool {
        guard member.member.id != me else { return true }
        guard let last = heard[member.member.id], last.generation == member.generation else { return false }
        return now - last.at < settings.leaseMilliseconds * 2 / 3
    }
}
