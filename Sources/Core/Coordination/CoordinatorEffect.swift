package import CarillonCoreTypes
package import Wire

/// What the coordinator wants done. Any effect may be dropped, because the coordinator repeats its decisions.
package enum CoordinatorEffect: Hashable, Sendable {
    /// Put these commands into one entry of the log; they fit into one.
    case propose([ClusterCommand])
    /// Change the voters and learners, by at most one voter. Promoting a learner that is behind must be refused; the
    /// coordinator will propose it again.
    case changeVoters(VoterSet)
    /// Send on the control plane; to this node's own parts when it is addressed to this node itself.
    case send(CoordinationMessage, to: NodeID)
    /// Worth a line in the log.
    case notice(ClusterNotice)
}
