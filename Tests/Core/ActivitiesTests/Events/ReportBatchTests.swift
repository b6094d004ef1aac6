import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// Reports that come together have the same results as when they come one by one.
@Suite struct ReportBatchTests {
    /// Two activities have four tokens each. APNs accepts every push but the one at `position`.
    private func tallies(_ outcome: LaneReport.Outcome, at position: Int, isBatch: Bool) -> [Tally] {
        var site = Stadium()
        for name in ["a", "b"] {
            for number in 0..<4 { site.driver.register("\(name)\(number)", CoreDriver.activity(name)) }
            site.publish(CoreDriver.event("e", CoreDriver.activity(name)))
        }
        let reports = site.inLanes.enumerated().map {
            LaneReport($1.item, to: $1.destination, $0 == position ? outcome : .accepted)
        }
        return (isBatch ? [reports] : reports.map { [$0] }).flatMap { site.send(.report($0)).receipts.map(\.tally) }
    }

    @Test(arguments: [LaneReport.Outcome.accepted, .stale, .unknown], 0..<4)
    func aBatchGivesTheSameReceipts(outcome: LaneReport.Outcome, position: Int) {
        let single = tallies(outcome, at: position, isBatch: false)
        #expect(!single.isEmpty && tallies(outcome, at: position, isBatch: true) == single)
    }
}
