package import CarillonCoreTypes
package import Wire

/// An action that `Membership` asks its caller to perform. Effects must be performed in order.
package enum MembershipEffect: Hashable, Sendable {
    /// Send to a node that has described itself; the frame names the member's ID and generation.
    case send(MembershipMessage, to: Member)
    /// Send to a configured seed address; the frame has no target ID.
    case sendToSeed(name: String, control: String, MembershipMessage)
    /// Send to a process that uses another member's name, without disturbing the connection to that member.
    case sendAside(MembershipMessage, to: Member)
    /// A member was added to the table (`before` is nil), or its state or description changed.
    case changed(MemberRow, before: MemberState?)
    /// Log this notice. Every change of a member's state produces one.
    case notice(ClusterNotice)
}
