import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// What an owner refuses while a node of the cluster is out of memory, and what goes on.
@Suite struct MemoryRoomTests {
    @Test func newDataIsRefusedAndRunningActivitiesGoOn() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        driver.register("u1", device: "phone")
        driver.core.memoryRoom = MemoryRoom(bytes: 0)
        let full = ["memory-limit"]
        #expect(driver.publishDurably(CoreDriver.event("a", CoreDriver.activity("new"))).refusals == full)
        #expect(driver.register("u2", device: "pad").refusals == full)
        driver.registerStart("pad", "s2")
        #expect(driver.effects.refusals == full)
        driver.registerStart("phone", "s3")
        #expect(driver.effects.refusals == [])
        #expect(driver.register("u3", device: "phone").refusals == [])
        #expect(driver.publishDurably(CoreDriver.event("b")).acknowledgments.count == 1)
        #expect(driver.publishDurably(CoreDriver.event("c", .end)).acknowledgments.count == 1)
        driver.core.memoryRoom = .unlimited
        #expect(driver.publishDurably(CoreDriver.event("a", CoreDriver.activity("new"))).refusals == [])
    }

    @Test func aTopicStartNeedsRoomForItsWholeAudience() {
        var stadium = Stadium()
        stadium.add((0..<100).map { Stadium.fan("u\($0)") })
        stadium.driver.core.memoryRoom = MemoryRoom(bytes: 1_000)
        #expect(stadium.publish(Stadium.start()) == ["memory-limit"])
        stadium.driver.core.memoryRoom = MemoryRoom(bytes: 1 << 20)
        #expect(stadium.publish(Stadium.start()) == [])
    }
}
