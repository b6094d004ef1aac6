package import CarillonPrimitives
package import Wire

/// Handles strangers: nodes that the coordinator's log has not enrolled. A stranger enters the table only by announcing
/// itself, over a connection with its own certificate. Otherwise gossip could fill the table with nodes that do not
/// exist.
extension Membership {
    /// Sets the members that the log has enrolled. Call it only once this run has caught up, since a stale log may lack
    /// current members. Until then gossip about any node is accepted.
    package func setEnrolled(_ nodes: Set<NodeID>) {
        guard nodes != enrolled else { return }
        let acceptedAllGossip = enrolled == nil
        enrolled = nodes
        if acceptedAllGossip { forgetStrangers { $0.isPresent && !$0.isOnlyTalkedAbout } }
        recount()
    }

    /// Whether `setEnrolled` has been called.
    package var knowsEnrolled: Bool { enrolled != nil }

    /// Adds a node as alive without waiting for gossip, because it has asked for a lease or the log has enrolled it.
    package func meet(_ member: Member, cluster: NodeID, now: Moment) {
        guard member.id != me.id else { return }
        takeAlive(member, cluster: cluster, from: member.id, now: now)
        recount()
    }

    /// Whether a report from `teller` is enough to add `node` to the table: the node speaks for itself, it is enrolled,
    /// or the enrolled members are not known yet.
    func mayCome(_ node: NodeID, by teller: NodeID) -> Bool { teller == node || enrolled?.contains(node) ?? true }

    /// Drops the dead or departed nodes that are not enrolled. They announce themselves again if they are alive.
    /// Enrolled members stay in the table and are probed for ever.
    func forgetDeadStrangers() { forgetStrangers(except: \.isPresent) }

    private func forgetStrangers(except isKept: (Peer) -> Bool) {
        guard let enrolled, !table.peers.allSatisfy(isKept) else { return }
        table.removeAll { !enrolled.contains($0.id) && !isKept($0) }
    }
}
