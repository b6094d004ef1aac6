internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonDelivery
import CarillonPrimitives

/// The plan `budgets`, with two apps. The first app's budget is far below what its producers publish. The second has
/// enough and must not be affected.
extension World {
    mutating func spend(_ node: SimulatedNode, _ item: PushItem, _ places: [Destination], _ now: Moment) {
        let shard = EventMark(in: item.payload).map { shardNumber(ofProducer: $0.producer) }
        let epoch = shard.flatMap { node.core.opened($0)?.epoch } ?? 0
        let problem = node.spending.released(
            item, to: places, epoch: epoch, at: now.boot.milliseconds)
        if let problem { fail(problem.0, node, problem.1) }
    }

    /// Counts a request that has reached APNs against the first app's cluster ceiling.
    mutating func checkCeiling(_ push: PushUnderWay) {
        guard scheme.plan == .budgets, push.destination.app == 0,
            let problem = checks.ceiling.arrived(nodes: nodes.count, at: time)
        else { return }
        fail(problem.0, nodes[push.node], problem.1)
    }

    /// Whether requests are still queued behind a tight budget.
    var waitsForBudget: Bool { scheme.plan == .budgets && nodes.contains { $0.isUp && $0.loop.hasReadyLanes } }

    /// Whether a tight budget may delay this producer's events and starts beyond the usual time limits.
    func isHeldUp(_ producer: Int) -> Bool { scheme.plan == .budgets && producers[producer].app == 0 }
}

extension Seat {
    /// The whole cluster may send no more for the first app than one node may.
    static let tightCeilings: [Ceiling] = [Ceiling(app: 0, name: apps[0], perSecond: ClusterSpending.perSecond)]

    /// Budgets for the plan `budgets`, by app.
    static var tightBudgets: AdmissionSettings {
        var budgets = AdmissionSettings()
        budgets.apps = [
            Budget(capacity: 4, refillPerSecond: 1), Budget(capacity: 40, refillPerSecond: 20),
        ]
        budgets.channelUnstored = Budget(capacity: 3, refillMillitokensPerSecond: 500)
        budgets.channelStored = Budget(capacity: 2, refillMillitokensPerSecond: 300)
        return budgets
    }
}
