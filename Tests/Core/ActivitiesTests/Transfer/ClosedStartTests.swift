import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// What a recovery stores about a start that it closes.
@Suite struct ClosedStartTests {
    private var stadium = Stadium()

    init() { stadium.add([Stadium.fan("ann")]) }

    /// Recovers from data loss two minutes later, and returns the kinds of the rows that this writes.
    private mutating func recover() -> [StoredKind] {
        stadium.driver.recover(afterMilliseconds: 120_000, isRestored: false)
        return (stadium.driver.effects + stadium.driver.commit()).writes.compactMap { StoredKind(rawValue: $0.kind) }
    }

    private mutating func schedule(_ event: PublishInput, in milliseconds: Int64) {
        var event = event
        event.notBeforeMilliseconds = stadium.driver.now.wall + milliseconds
        #expect(stadium.publish(event) == [])
    }

    @Test(arguments: [false, true]) mutating func theNewestEventIsRewrittenOnlyIfItIsTheLostStart(hasEnd: Bool) {
        schedule(Stadium.start("s", user: "ann"), in: 60_000)
        if hasEnd { schedule(Stadium.event("over", .end), in: Stadium.hour) }
        let written = recover()
        #expect(written.contains(.startPlan) && written.contains(.settlement) == hasEnd)
        #expect(written.contains(.record) == !hasEnd)
        stadium.crash()
        stadium.run()
        #expect(stadium.arrived.isEmpty)
    }

    @Test mutating func aStartThatHadLeftStaysClosedToNewFollowers() {
        stadium.deliver(Stadium.start())
        #expect(recover().contains(.startPlan))
        stadium.crash()
        stadium.add([Stadium.fan("late")])
        stadium.run()
        #expect(stadium.started == ["ann"])
    }
}
