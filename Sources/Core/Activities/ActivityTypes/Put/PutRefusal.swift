package import Codes
package import Wire

/// Why a `put` or an `end` is refused.
package struct PutRefusal: Error, Equatable {
    package let fault: Fault
    /// What the name remembers against the call; nil if the call itself or the node is at fault.
    package let cause: Dispute.Cause?

    package init(_ fault: Fault, _ cause: Dispute.Cause?) {
        self.fault = fault
        self.cause = cause
    }

    /// The refusal of one of the events that carry out the call.
    package init(ofEvent fault: Fault) {
        self.init(fault, fault.awaitsResume ? .paused : fault.code == .ended ? .scheduledEnd : nil)
    }
}

extension Fault {
    /// An event would displace earlier ones that a pause holds back. Clients know it by its field, and let other names
    /// go first.
    package static let heldByPause = Fault(
        .overloaded, "the app is paused, and this name cannot hold more unsent events; call again after the resume",
        at: "app")

    package var awaitsResume: Bool { code == Self.heldByPause.code && place == Self.heldByPause.place }
}
