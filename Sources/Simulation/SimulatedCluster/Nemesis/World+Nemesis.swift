/// Faults aimed at nodes that have just been elected, taken over shards or acknowledged an event.
extension World {
    /// Runs at random intervals, and sometimes picks a node for a fault.
    mutating func lookAround() {
        guard !isHealed else { return }
        plan(.nemesis, after: dice.between(200, 1_500))
        guard dice.chance(perMille: 200) else { return }
        switch dice.below(5) {
        case 0: if let node = nemesis.leader { strike(node, within: 0) }
        case 1: if let node = nemesis.takenOverBy { strike(node, within: 0) }
        case 2: if let node = nemesis.acknowledgedBy { strike(node, within: 0) }
        case 3: strike(dice.below(nodes.count), within: 0)
        default:
            let node = nemesis.leader ?? dice.below(nodes.count)
            if faults.contains(.cuts) { inject(.cut(someCut(node), milliseconds: dice.between(1_000, 9_000))) }
        }
    }

    /// Schedules one of this seed's enabled faults for `node`, at most `milliseconds` from now.
    mutating func strike(_ node: Int, within milliseconds: Int64) {
        guard time >= nemesis.restsUntil else { return }
        nemesis.restsUntil = time + dice.between(300, 3_000)
        let kinds: [FaultKinds] = [.cuts, .crashes, .restarts, .pauses, .stalls, .slowDisks, .failingDisks, .links]
            .filter { faults.contains($0) }
        guard !kinds.isEmpty else { return }
        plan(.fault(fate(kinds[dice.below(kinds.count)], node)), after: dice.between(0, milliseconds))
    }
}
