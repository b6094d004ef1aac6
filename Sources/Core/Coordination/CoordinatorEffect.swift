package import CarillonCoreTypes
package import Wire

/// An action that `Coordinator` asks for. Any effect may be dropped, because the coordinator repeats its decisions.
package enum CoordinatorEffect: Hashable, Sendable {
    /// Append these commands to the Raft log as one entry. They are sure to fit.
    case propose([ClusterCommand])
    /// Change the voters and learners, by at most one voter. Promoting a learner that is behind must be refused; the
    /// coordinator will propose it again.
    case changeVoters(VoterSet)
    /// Send on the control plane, or deliver locally if it is addressed to this node.
    case send(CoordinationMessage, to: NodeID)
    /// Log this notice.
    case notice(ClusterNotice)
}
