import CarillonCoreFixtures
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonEvents
@testable import CarillonKeys
@testable import CarillonOperations
@testable import CarillonOwner

/// The outcome of an update that a newer one replaced before every partition had confirmed it.
@Suite struct SummedEventsTests {
    /// Each report gives the range of 20 updates that the only partition knows. Returns the first update's outcome.
    private func outcome(afterReports reports: Range<Int>...) throws -> EventOutcome? {
        var (driver, events) = (CoreDriver(), [StoredEvent]())
        for number in 0..<20 {
            driver.publishDurably(CoreDriver.event("e\(number)"))
            events.append(try #require(driver.core.events.keys.states[CoreDriver.activity()]?.newest))
        }
        let core = driver.core
        let keyState = try #require(core.events.keys.states[CoreDriver.activity()])
        core.events.keys.splits.add(keyState, to: AudienceSplit(id: 1, shards: [1], residents: []))
        let inspector = PartInspector(
            context: core.context, events: core.events, cards: core.cards, retention: core.retention)
        let (sums, references) = (
            SummedEvents(of: keyState, inspector: inspector), events.map(\.record).map(EventReference.init)
        )
        for event in events { sums.watch(event, at: .zero) }
        sums.skip(references[0])
        for known in reports {
            var report = PartitionMessage.Report()
            for (index, reference) in references.enumerated() {
                report.results[reference] = EventResult(known.contains(index) ? .active : .absent)
            }
            sums.apply(report, ofPartition: 0)
        }
        sums.review()
        return sums[references[0]]?.outcome
    }

    @Test func itIsSupersededIfThePartitionNeverGotIt() throws {
        #expect(try outcome(afterReports: 19..<20) == .superseded)
        #expect(try outcome(afterReports: 1..<3, 4..<20) == .superseded)
    }

    @Test func itIsUnknownIfThePartitionMayHaveForgottenIt() throws {
        #expect(try outcome(afterReports: 0..<1, 4..<20, 4..<20) == .unknown)
        #expect(try outcome(afterReports: 4..<20) == .unknown)
    }
}
