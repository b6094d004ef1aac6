/// Everything that travels on the control plane. All of it may be lost and is repeated by its sender.
public enum ControlMessage: Hashable, Sendable {
    /// A message about which nodes are alive.
    case membership(MembershipMessage)
    /// A Raft message, which elects the coordinator or replicates its log.
    case consensus(ConsensusMessage)
    /// A message between a member and the coordinator, such as a lease or a progress report.
    case coordination(CoordinationMessage)
}
