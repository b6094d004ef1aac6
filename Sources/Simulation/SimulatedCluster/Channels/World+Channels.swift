internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import Wire

/// The plan `channels`: names are reused and runs follow each other, while owners briefly miss the coordinator's log.
extension World {
    mutating func step(_ lives: ChannelLives) {
        for key in lives.step(now: time) where hasPlan && scheme.dice.chance(perMille: 500) {
            guard let leader, let shard = leader.core.shard(of: key),
                let owner = leader.core.state.placement[shard].owner.flatMap(nodeIndex), owner != leader.index,
                claimTurn(restMilliseconds: 2_500)
            else { continue }
            // Shorter than a lease, so that the owner goes on serving.
            inject(.cut([(leader.index, owner)], milliseconds: scheme.dice.between(300, 1_300)))
        }
    }

    mutating func checkAtRest(_ lives: ChannelLives) {
        for case let text? in lives.channels.map(\.problemAtRest) { fail(.channelsKeepTheirEvents, nil, text) }
    }
}
