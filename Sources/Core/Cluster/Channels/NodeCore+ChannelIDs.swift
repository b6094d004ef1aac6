import Activities
import Delivery

/// Looks channels up by the ID that APNs gave them.
extension NodeCore {
    /// Whether this node knows a channel of the app whose events go to this APNs channel ID.
    package func servesChannel(id: [UInt8], app: UInt16) -> Bool {
        owner.servesChannel(Destination(kind: .channel, app: app, address: id))
    }
}
