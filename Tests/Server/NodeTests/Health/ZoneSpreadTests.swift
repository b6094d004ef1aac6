import Testing
import Wire

@testable import CarillonNode

/// The warning about a quorum that depends on one zone.
@Suite struct ZoneSpreadTests {
    @Test(arguments: [("aaa", 2), ("baa", 2), ("abc", 0), ("aabbc", 0), ("a", 0), ("", 0)])
    func warnsIfOneZoneHoldsTheQuorum(zones: String, warnings: Int) {
        let nodes: [NodeID] = (0..<max(3, zones.count)).map { NodeID(high: 1, low: UInt64($0)) }
        var spread = ZoneSpread(zones: Dictionary(uniqueKeysWithValues: zip(nodes, zones.map { String($0) })))
        spread.add(replicas: nodes)
        #expect(spread.warnings(voters: nodes).count == warnings)
    }
}
