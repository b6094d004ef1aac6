import CarillonClockLiterals
import CarillonConfiguration
import CarillonGateway
import Testing

@testable import CarillonNode
@testable import Messaging

@Suite struct MeshQuotaTests {
    /// The connections of other nodes are told by the mesh: those that say nothing, and those that do.
    @Test func connectionsOfNodesCountToo() {
        var tracker = QuotaTracker([])
        func heard(_ number: UInt64) -> ProducerPort.Change { .heard(.init(number: number, userID: "n1")) }
        let name = Certificate.name(ofUserID: "n1")
        for number in 1...64 as ClosedRange<UInt64> { #expect(tracker.allows(number, of: name, now: 1) == true) }
        #expect(tracker.allows(65, of: name, now: 1) == false, "none of them has said anything")
        tracker.follow((1...64).map(heard), silentSince: [], now: 10_000)
        #expect(tracker.reports.first?.connections == 64)
        #expect(tracker.allows(66, of: name, now: 60_000) == true)
        tracker.follow([.ended(.init(number: 1, userID: "n1"))], silentSince: [60_000], now: 60_001)
        #expect(tracker.reports.first?.connections == 63)
    }
}
