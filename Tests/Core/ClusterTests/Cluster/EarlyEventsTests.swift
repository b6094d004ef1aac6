import CarillonClockLiterals
import CarillonCoreFixtures
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster

@Suite struct EarlyEventsTests {
    @Test func nothingOvertakesAnEventThatWaitsOnEitherOfItsKeys() {
        var early = EarlyEvents()
        let both = OwnerInput.publishToBoth(
            channel: CoreDriver.event("1", CoreDriver.channel()), activity: CoreDriver.event("1"))
        let later = OwnerInput.publish(CoreDriver.event("2"))
        _ = early.add(both, now: 0)
        #expect(early.holdsUp(later) && !early.holdsUp(.publish(CoreDriver.event("3", CoreDriver.activity("other")))))
        _ = early.add(later, now: 1)
        let none = early.takeDue(now: 2) { $0.firstKey?.kind == .channel }
        let all = early.takeDue(now: 3) { _ in false }
        #expect(none.isEmpty && all.map(\.firstKey?.kind) == [.channel, .activity] && !early.holdsUp(later))
    }
}
