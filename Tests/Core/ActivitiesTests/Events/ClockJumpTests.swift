import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonKeys
@testable import CarillonOwner

/// Idle time is time that has passed, whatever the wall clock shows.
@Suite struct ClockJumpTests {
    private static let day: Int64 = 86_400_000
    private var driver: OwnerDriver

    init() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.lifecycles[0] = LifecycleOptions(endAfterIdleSeconds: 600)
        driver = OwnerDriver(settings: settings)
        driver.adopt([shard])
        driver.register("card", CoreDriver.activity())
        publish("u")
        wait(100_000)
    }

    private var shard: UInt16 { driver.shard(CoreDriver.activity()) }
    private var hasEnded: Bool { driver.core.events.keys.newestRecord(of: CoreDriver.activity())?.event == .end }

    private mutating func publish(_ id: String) {
        driver.publish(Stadium.event(id))
        driver.commitAll()
    }

    private mutating func wait(_ milliseconds: Int64) {
        driver.wait(milliseconds: milliseconds)
        driver.commitAll()
    }

    private mutating func jump(_ milliseconds: Int64) {
        driver.now.wall = driver.now.wall + milliseconds
        wait(0)
    }

    private mutating func expectEnd(after milliseconds: Int64, sourceLocation: SourceLocation = #_sourceLocation) {
        wait(milliseconds - 2_000)
        #expect(!hasEnded, sourceLocation: sourceLocation)
        wait(3_000)
        #expect(hasEnded, sourceLocation: sourceLocation)
    }

    @Test mutating func aJumpAheadIsNoIdleTime() {
        jump(Self.day)
        expectEnd(after: 500_000)
    }

    @Test mutating func aJumpThatIsTakenBackDelaysNoEnd() {
        jump(Self.day)
        wait(8_000)
        jump(-Self.day)
        expectEnd(after: 492_000)
    }

    @Test mutating func aKeyThatIsLoadedAfterTheJumpIsSparedToo() {
        driver.relinquish([shard])
        jump(Self.day)
        driver.adopt([shard], epoch: 2)
        driver.commitAll()
        expectEnd(after: 500_000)
    }

    @Test mutating func anEventAfterTheJumpCountsFromTheNewTime() {
        jump(Self.day)
        wait(1_000)
        publish("v")
        expectEnd(after: 600_000)
    }
}
