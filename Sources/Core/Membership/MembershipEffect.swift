package import CarillonCoreTypes
package import Wire

/// What membership wants done, in this order.
package enum MembershipEffect: Hashable, Sendable {
    /// Send to a node that has described itself; the frame names the member's ID and generation.
    case send(MembershipMessage, to: Member)
    /// Send to a configured seed address; the frame has no target ID.
    case sendToSeed(name: String, control: String, MembershipMessage)
    /// Send to a process that uses another member's name, without disturbing the connection to that member.
    case sendAside(MembershipMessage, to: Member)
    /// A row is new (`before` is nil), changed its state, or describes itself anew.
    case changed(MemberRow, before: MemberState?)
    /// Worth a line in the log; changes of a member's state are among these.
    case notice(ClusterNotice)
}
