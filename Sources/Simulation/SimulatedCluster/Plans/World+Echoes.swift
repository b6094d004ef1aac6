/// The plan `echoes`: what one node sends to the others' data ports is held for seconds and then delivered. By then its
/// producers have gone on through other nodes, and only a revision could tell the owner that the requests are old.
extension World {
    mutating func plotEchoes() {
        guard claimTurn(restMilliseconds: scheme.dice.between(7_000, 12_000)) else { return }
        let node = scheme.dice.below(nodes.count)
        let length = scheme.dice.between(2_000, SimulatedNetwork.breaksAfterMilliseconds - 100)
        guard time + length < options.chaosMilliseconds else { return }
        inject(.cutData(nodes.indices.filter { $0 != node }.map { (node, $0) }, milliseconds: length))
    }
}
