internal import CarillonCluster
internal import CarillonCoreTypes
internal import Wire

/// A period in which the nodes are short of CPU. Times are in milliseconds.
struct Strain: Sendable {
    let until: Int64
    /// The time for one row or push. A world has few keys, so each stands for hundreds.
    let itemCost: Int64
    /// A real turn limits its input. Work beyond this time therefore slows the following turns.
    let turnMax: Int64
    /// The time that each node still needs for its work so far.
    var debts: [Int: Int64] = [:]
}

/// The plan `strain`: repair work makes nodes late, which must not start more repair work.
extension World {
    mutating func plotStrain() {
        guard time >= 10_000, claimTurn(restMilliseconds: 30_000) else { return }
        let until: Int64 = time + 20_000
        scheme.strain = Strain(
            until: until, itemCost: scheme.dice.between(2, 12), turnMax: scheme.dice.between(250, 700))
        disturbedUntil = max(disturbedUntil, until + 1_000)
        inject(.loseDisk(scheme.dice.below(nodes.count)))
    }

    mutating func charge(_ effect: NodeEffect, to node: SimulatedNode) {
        guard let cost = scheme.strain?.itemCost else { return }
        let items: Int =
            switch effect {
            case .store(_, let writes, _): writes.count
            case .offer(_, let destinations): destinations.count
            case .sendReplication(.rows(let piece), _): 10 * piece.rows.count
            case .clusterNotice(.failoverCompleted(let shards, _)): 50 * shards
            default: 0
            }
        scheme.strain?.debts[node.index, default: 0] += Int64(items) * cost
    }

    /// Keeps the core from its next turn for as long as its work takes.
    mutating func spendTime(_ node: SimulatedNode) {
        guard let strain = scheme.strain, let debt = strain.debts[node.index], debt > 0 else { return }
        guard hasPlan, time < strain.until else { return scheme.strain = nil }
        let length: Int64 = min(debt, strain.turnMax)
        scheme.strain?.debts[node.index] = debt - length
        node.coreThread.pause(at: time, for: length)
    }
}
