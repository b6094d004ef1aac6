import CarillonPrimitives
package import Wire

/// A process that claims the name of a living member. Usually it is that member after a restart. If the member still
/// responds, two processes run under one name: a disk was cloned, or a supervisor started a second container.
package struct DuplicateNode: Hashable, Sendable {
    /// The duplicate process's own description of itself.
    package let member: Member
    /// The control address of the process that remains the member.
    package internal(set) var control: String
    /// Whether both processes are alive: the member responded to a ping sent after the duplicate appeared.
    package internal(set) var isProven = false

    /// When the duplicate was first heard from. `heardAt` is when it last was.
    let since: BootTime
    var heardAt: BootTime
    /// When to ping the member again, or to repeat the refusal to a proven duplicate.
    var due: BootTime
    /// The duplicate may not replace a missing member before this time, since the member may only be restarting.
    var freeAt = BootTime.distantFuture

    init(_ member: Member, beside control: String, now: BootTime) {
        self.member = member
        self.control = control
        since = now
        heardAt = now
        due = now
    }
}
