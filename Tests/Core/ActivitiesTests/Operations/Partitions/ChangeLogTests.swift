import CarillonCoreFixtures
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonEvents
@testable import CarillonKeys
@testable import CarillonOperations
@testable import CarillonOwner

/// Which of a split activity's changes may replace an update that its partitions have yet to get.
@Suite struct ChangeLogTests {
    private func kept(_ events: PublishInput...) throws -> [String] {
        var (driver, records) = (CoreDriver(), [EventRecord]())
        for event in events {
            driver.publishDurably(event)
            records.append(try #require(driver.core.events.keys.states[event.key]?.newest?.record))
        }
        let keyState = try #require(driver.core.events.keys.states[CoreDriver.activity()])
        var log = ChangeLog(of: keyState, SplitProgress(), [], context: driver.core.context)
        for record in records { log.append(ActivityChange(.event, record)) }
        return log.next(after: .zero).changes.map { String(decoding: $0.record?.payload ?? [], as: UTF8.self) }
    }

    @Test func onlyAnUpdateThatIsDueReplacesAPlainOne() throws {
        let (plain, next) = (CoreDriver.event("a"), CoreDriver.event("b"))
        #expect(try kept(plain, next) == ["{b}"])
        #expect(try kept(plain, CoreDriver.event("b", notBefore: CoreDriver.start + 60_000)) == ["{a}", "{b}"])
        #expect(try kept(plain, CoreDriver.event("b", .end)) == ["{a}", "{b}"])
        #expect(try kept(CoreDriver.event("a", alerts: true), next) == ["{a}", "{b}"])
        #expect(try kept(CoreDriver.event("a", important: true), next) == ["{a}", "{b}"])
    }
}
