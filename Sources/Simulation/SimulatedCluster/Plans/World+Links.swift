import CarillonCluster

/// The plan `links`: a node's data plane fails for so long that other nodes must take over, while its control plane
/// keeps working.
extension World {
    /// A size limit that blocks every copy of an event but lets the small link probes through.
    private static let narrowBytes = 200

    mutating func plotLinks() {
        if let sickness = scheme.sickness {
            guard time >= sickness.until else { return }
            scheme.sickness = nil
            checkRelieved(sickness, .strandedNodesAreRelieved, "its data port has been in trouble")
        }
        guard claimTurn(restMilliseconds: scheme.dice.between(1_000, 10_000)) else { return }
        let node = scheme.dice.below(nodes.count)
        let length = scheme.dice.between(14_000, 18_000)
        guard time + length < options.chaosMilliseconds else { return }
        // Sometimes all links fail. No shard can move then, and the cluster must recover by itself afterwards.
        let isEverywhere = scheme.dice.chance(perMille: 200)
        scheme.sickness = Scheme.Sickness(
            node: node, run: nodes[node].run, since: time, until: time + length,
            isAlone: !isEverywhere && disturbedUntil <= time && isWhole && areLinksWell)
        let others = nodes.indices.filter { $0 != node }
        let pairs = isEverywhere ? nodes.indices.flatMap { links($0, Array(nodes.indices)) } : links(node, others)
        switch scheme.dice.below(4) {
        case 0: inject(.cutData(pairs.filter { $0.1 == node }, milliseconds: length - 200))
        case 1: inject(.cutData(pairs.filter { $0.0 == node }, milliseconds: length - 200))
        case 2: inject(.cutData(pairs, milliseconds: length - 200))
        default: inject(.narrow(pairs, bytesMax: Self.narrowBytes, milliseconds: length - 200))
        }
    }

    /// Whether no node still reports link trouble from an earlier fault, which could prevent a take-over.
    private var areLinksWell: Bool {
        nodes.allSatisfy { node in
            nodes.allSatisfy { other in
                other.core.identity.map { node.core.linkProblem(with: $0.id) == nil } ?? false
            }
        }
    }
}
