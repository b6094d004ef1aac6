import CarillonCoreTypes

/// Tracks whether the cluster has removed this node, and whether the node expected that.
final class Removal {
    private let outbox: Outbox

    /// Whether the cluster removed this node while it was not draining. The node learns that from peers' refusals,
    /// since its own log may end before the removal.
    private(set) var isRemoved: Bool = false
    /// Whether the cluster has removed this node, during a drain or otherwise.
    private(set) var hasLeft: Bool = false
    private var isDraining: Bool = false

    init(_ outbox: Outbox) {
        self.outbox = outbox
    }

    func noteDrain() { isDraining = true }

    /// Records that the cluster has removed this node. Logs it once, unless the node is draining and about to stop
    /// anyway.
    func noteOwnRemoval() {
        hasLeft = true
        guard !isRemoved, !isDraining else { return }
        isRemoved = true
        outbox.emit(.clusterNotice(.removed))
    }
}
