internal import CarillonDelivery
import CarillonPrimitives
internal import Loops

/// The node's lease, set by the core and checked by the sending loops right before they write to a socket.
///
/// Threads: any.
final class SendFence: Sendable {
    private let lease: Lock<SendingLease>

    init(_ lease: SendingLease) {
        self.lease = Lock(lease)
    }

    func set(_ lease: SendingLease) {
        self.lease.withLock { $0 = lease }
    }

    /// The time that the cluster has agreed on, so that a wrong local clock does not expire events.
    var now: Moment { lease.withLock { $0 }.corrected(.now()) }

    var current: SendingLease { lease.withLock { $0 } }
}
