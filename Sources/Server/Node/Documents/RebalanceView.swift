import CarillonCluster
import CarillonCoordination
import CarillonCoreTypes
import CarillonPrimitives
import LiveActivity
import Wire

/// The nodes that an operator is draining, and the planned moves of shards, as this node sees them: `cluster.rebalance`
/// in the status document.
struct RebalanceView {
    private let isPaused: Bool
    private var isCopying: Bool = false
    private var hasMoved: Bool = false
    private var draining: [String] = []
    private var drained: [String] = []
    /// The names of the nodes that are fully drained and are not voters. The cluster is healthy without them.
    private(set) var spare: [String] = []
    /// Whether a shard of this node is switching its owner or replicas right now.
    var isSwitching: Bool = false

    init(_ core: NodeCore, now: Moment) {
        let entries = core.state.placement.entries
        isPaused = core.state.isPaused
        isCopying = entries.dropLast().contains { !$0.learners.isEmpty }
        hasMoved = (0...Shard.registry).contains { core.isMoving($0, now: now) }
        for member in core.present.filter(\.override.isDrained).map(\.member) {
            if entries.contains(where: { $0.replicas.contains(member.id) || $0.former.contains(member.id) }) {
                draining.append(member.name)
            } else {
                drained.append(member.name)
                if !core.voters.contains(member.id) { spare.append(member.name) }
            }
        }
    }

    func write(_ json: inout JSONWriter) {
        json.object("rebalance") { json in
            json.member("is_paused", isPaused)
            json.member("is_copying", isCopying)
            json.member("is_switching", isSwitching)
            json.member("has_recent_moves", hasMoved)
            for (field, names) in [("draining", draining), ("drained", drained), ("spare", spare)] {
                json.name(field)
                json.value(.array(names.map { .string($0) }))
            }
        }
    }
}
