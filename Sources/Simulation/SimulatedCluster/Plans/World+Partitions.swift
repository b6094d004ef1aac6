import CarillonCluster
import CarillonDelivery
import CarillonOwner
import CarillonTransfer
import Wire

/// Splits the small audiences of a world, in half of the seeds of the plan `audiences` and of the stories.
extension World {
    /// With the lowest, an activity is split by its start. With the others, some devices come before the split.
    var splitThreshold: Int? {
        guard options.splitThreshold == nil else { return options.splitThreshold }
        // A separate generator keeps this choice from changing the other random numbers.
        var dice = Dice(seed: report.seed ^ 0x7f4a_7c15_9e37_79b9)
        guard options.nodes > 1, scheme.plan == .audiences || scheme.scenario.isStory else { return nil }
        let isDrawn: Bool = dice.chance(perMille: 500)
        return scheme.scenario.clusterFeatures?.contains(.splitAudiences) ?? isDrawn ? [2, 4, 8][dice.below(3)] : nil
    }

    /// Remembers which partition an offer comes from, because the core may have lost it when the push is written.
    mutating func notePartition(of item: PushItem, _ node: SimulatedNode) {
        guard let shard = node.core.owner.inspector.key(ofKeyHandle: item.keyHandle)?.partitionShard else { return }
        node.partitions[item.keyHandle] = shard
        report.partitionOffers += 1
    }
}
