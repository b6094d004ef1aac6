import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonKeys
@testable import CarillonOwner

/// How old things are, whatever is done to the wall clock.
@Suite struct AgeTests {
    private static let hour: Int64 = 3_600_000

    /// A name that a device follows and that has just ended.
    private func ended() -> CoreDriver {
        var driver = CoreDriver()
        driver.register("t1")
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.wait(milliseconds: 1_000)
        return driver
    }

    private func isEnded(_ driver: inout CoreDriver) -> Bool {
        driver.publishDurably(CoreDriver.event("late")).acknowledgments.isEmpty
    }

    @Test(arguments: [25, 24 * 365, -25] as [Int64])
    func aStepOfTheClockForgetsNoEnd(hours: Int64) {
        var driver = ended()
        driver.now.wall += hours * Self.hour
        driver.wait(milliseconds: 800)
        driver.now.wall -= hours * Self.hour
        #expect(isEnded(&driver))
        driver.wait(milliseconds: driver.settings.activityKeepMilliseconds)
        #expect(driver.core.status.keyCount == 0)
    }

    @Test func restartsDoNotProlongTheMemoryOfAnEnd() {
        var driver = ended()
        for _ in 0..<11 { driver.restart(afterMilliseconds: Self.hour) }
        #expect(isEnded(&driver))
        driver.restart(afterMilliseconds: Self.hour)
        // A second look, in case the clock was wrong.
        driver.wait(milliseconds: 600_000)
        #expect(driver.core.status.keyCount == 0)
    }

    @Test func aMachineThatStartsWithAWrongClockForgetsNoEnd() {
        var driver = ended()
        driver.now.wall += 25 * Self.hour
        driver.restart()
        driver.wait(milliseconds: 300_000)
        driver.now.wall -= 25 * Self.hour
        driver.wait(milliseconds: 300_000)
        #expect(isEnded(&driver))
        driver.wait(milliseconds: driver.settings.activityKeepMilliseconds)
        #expect(driver.core.status.keyCount == 0)
    }

    @Test(arguments: [true, false]) func nothingIsForgottenWithoutALeaseOrBeforeItsAck(hasLease: Bool) {
        let owner = OwnerCore(settings: OwnerSettings(apps: ["shop"]))
        var now = Moment(wallMilliseconds: CoreDriver.start, bootMilliseconds: 1_000)
        _ = owner.loader.adopt((0..<4096).map { Adoption(shard: $0, epoch: 1, rows: []) }, now: now)
        owner.handle(.publish(CoreDriver.event("e", .end)), now: now)
        let committed = OwnerInput.committed(shard: owner.shard(of: CoreDriver.activity()), upTo: 1)
        owner.endTurn(now: now)
        if !hasLease { owner.handle(committed, now: now) }
        now = now.advanced(byMilliseconds: 25 * Self.hour)
        owner.maySend = hasLease
        owner.endTurn(now: now)
        #expect(owner.status.keyCount == 1)
        now = now.advanced(byMilliseconds: 1_000)
        owner.maySend = true
        owner.handle(committed, now: now)
        owner.endTurn(now: now)
        #expect(owner.status.keyCount == 0)
    }

    @Test(arguments: [24 * 365 * 3_600_000, 5_000] as [Int64], [false, true])
    func aStartUnderAClockThatIsAheadExpiresLikeOthers(ahead: Int64, restarts: Bool) throws {
        var driver = CoreDriver()
        driver.now.wall += ahead
        let phone = driver.registerStart("phone", "s1")
        let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
        driver.report(start, phone, .accepted)
        driver.now.wall -= ahead
        if restarts { driver.restart() }
        driver.wait(milliseconds: Self.hour)
        driver.wait(milliseconds: 5_000)
        #expect(driver.core.counters.startsOverdue == 1 && driver.core.cards.limits.history.counts.isEmpty)
    }

    @Test(arguments: [false, true]) func anEndUnderAFastClockFreesItsIDsLikeOthers(restarts: Bool) {
        var driver = CoreDriver()
        var first = CoreDriver.event("kick-off")
        first.begins = true
        driver.now.wall += Self.hour
        driver.publishDurably(first)
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.now.wall -= Self.hour
        if restarts { driver.restart() }
        driver.wait(milliseconds: 60_000)
        #expect(driver.publishDurably(first).acknowledgments.map(\.instance) == [2])
    }

    @Test func aTokenRegisteredUnderAFastClockCanDie() throws {
        var driver = CoreDriver()
        driver.now.wall += 24 * 365 * Self.hour
        driver.register("t1")
        driver.now.wall = WallTime(milliseconds: CoreDriver.start)
        let gone = LaneReport.Outcome.gone(
            status: 410, reason: "Unregistered", sinceMilliseconds: WallTime(milliseconds: CoreDriver.start))
        let first = try #require(driver.publishDurably(CoreDriver.event("a")).offers.first)
        driver.report(first.item, CoreDriver.token("t1"), gone)
        #expect(driver.core.status.tokenCount == 1)
        let again = try #require(driver.wait(milliseconds: 1_000).offers.first)
        driver.report(again.item, CoreDriver.token("t1"), gone)
        #expect(driver.core.status.tokenCount == 0)
    }

    @Test func timeLineGivesTheEarliestFirst() {
        var line = TimeLine<Int64, KeyState>()
        let keyState = KeyState(
            key: CoreDriver.activity(), shard: 0, account: Account(app: 0, scope: .activity), keyHandle: 1)
        for time in [5, 1, 4, 4, 9, 0, 7] as [Int64] {
            line.append(TimeLine.Entry(item: keyState, time: time))
        }
        line.keep { $0.time != 7 }
        var times: [Int64] = []
        while let first = line.first {
            times.append(first.time)
            line.removeFirst()
        }
        #expect(times == [0, 1, 4, 4, 5, 9])
    }
}
