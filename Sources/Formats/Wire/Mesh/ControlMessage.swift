/// A message between the nodes' control ports. Any of them may be lost, so the sender repeats those that must arrive.
public enum ControlMessage: Hashable, Sendable {
    /// A message about which nodes are alive.
    case membership(MembershipMessage)
    /// A Raft message, which elects the coordinator or replicates its log.
    case consensus(ConsensusMessage)
    /// A message between a member and the coordinator, such as a lease or a progress report.
    case coordination(CoordinationMessage)
}
