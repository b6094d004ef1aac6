import CarillonCards
import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonOwner

/// How large starts and bursts of timers yield to small pushes that wait for their commit.
@Suite struct CommitDelayTests {
    @Test(
        arguments: [
            ([5, 55, 55], 100), ([400, 420, 440], 100), ([5, 56, 56], 80), ([5, 56, 5, 5], 94),
            ([5, 200, 200, 200, 200, 200, 200, 200], 50),
        ] as [([Int64], Int)])
    func theWindowFollowsTheWaitAboveTheFastest(waits: [Int64], percent: Int) {
        var (delay, now): (CommitDelay, BootTime) = (CommitDelay(), .zero)
        for wait in waits {
            delay.noteWait(for: 7, of: 1, now: now)
            delay.noteCommit(of: 2, upTo: 7, now: now)
            delay.noteCommit(of: 1, upTo: 6, now: now)
            now += wait
            delay.noteCommit(of: 1, upTo: 7, now: now)
        }
        #expect(delay.windowPercent(now: now) == percent)
        #expect(delay.windowPercent(now: now + 10_000) == 100)
        #expect([59_000, 60_000].map { delay.needsShortTurns(now: now + $0) } == [percent < 100, false])
    }

    @Test(arguments: [true, false]) func onlyAWholeCommitIsTimed(isBatchOpen: Bool) {
        let context = OwnerContext(settings: OwnerSettings(apps: ["shop"]), shardSeed: (1, 2))
        context.shards.noteWrite(to: 1, batch: 1)
        if !isBatchOpen { context.buffer.raiseBatchNumber(to: 2) }
        context.timeSmallPush(in: 1, after: 1)
        context.commitDelay.noteCommit(of: 1, upTo: 1, now: 7)
        #expect(context.commitDelay.lastMilliseconds == (isBatchOpen ? 7 : 0))
    }

    @Test(arguments: [(1, false, true), (3, true, true), (3, false, false)])
    func onlyPlainUpdatesOfLargeAudiencesWaitForTheLanes(tokens: Int, isImportant: Bool, leaves: Bool) {
        var settings = OwnerSettings(apps: ["shop"])
        settings.subscribersPerTurn = 2
        var driver = CoreDriver(settings: settings)
        let key = CoreDriver.activity("match")
        for token in 0..<tokens { driver.register("t\(token)", key) }
        driver.core.lanesAreBehind = true
        driver.publishDurably(CoreDriver.event("a", key, important: isImportant))
        #expect(driver.core.counters.offered == (leaves ? UInt64(tokens) : 0))
        driver.core.lanesAreBehind = false
        driver.wait(milliseconds: 1_000)
        driver.commit()
        #expect(driver.core.counters.offered == UInt64(tokens))
    }

    @Test func aHeldUpdateUsesNoIntervalAndSaysWhyItWaits() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.subscribersPerTurn = 2
        var driver = CoreDriver(settings: settings)
        let key = CoreDriver.activity("match")
        for token in 0..<3 { driver.register("t\(token)", key) }
        driver.core.lanesAreBehind = true
        var update = CoreDriver.event("a", key)
        update.expiresAtMilliseconds = driver.now.wall + 60_000
        driver.publishDurably(update)
        #expect(driver.core.counters.offered == 0 && driver.core.counters.released == 0)
        let delay = driver.core.events.keys.states[key].map { driver.core.cards.delay(of: $0) }
        #expect(delay == .lanes)
        #expect(driver.core.events.scheduler.admissionCounters.released == 0)
        driver.publishDurably(CoreDriver.event("b", key, important: true))
        #expect(driver.core.counters.offered == 3)
    }

    @Test func repeatedHoldsStarveNoKeyThatWaitsForTheBudget() {
        var (settings, admission) = (OwnerSettings(apps: ["shop"]), AdmissionSettings())
        settings.subscribersPerTurn = 2
        (admission.appDefault, admission.reservePermille) = (Budget(capacity: 3, refillPerSecond: 3), 0)
        var driver = CoreDriver(settings: settings, admission: admission)
        let keys = (0..<4).map { CoreDriver.activity("match-\($0)") }
        for token in 0..<12 { driver.register("t\(token)", keys[token / 3]) }
        var served: Set<UInt64> = []
        for round in 0..<8 {
            for key in keys {
                served.formUnion(driver.publishDurably(CoreDriver.event("e\(round)", key)).offers.map(\.item.keyHandle))
            }
            driver.core.lanesAreBehind = true
            driver.core.lanesAreBehind = false
            served.formUnion(driver.wait(milliseconds: 1_000).offers.map(\.item.keyHandle))
        }
        #expect(served.count == 4)
    }

    @Test func aStuckShardHoldsUpTimersOnlyBriefly() {
        var delay = CommitDelay()
        delay.noteWait(for: 1, of: 1, now: 0)
        delay.noteCommit(of: 1, upTo: 1, now: 5)
        delay.noteWait(for: 2, of: 1, now: 1_000)
        #expect([1_055, 1_056, 3_000].map { delay.isOverdue(now: $0) } == [false, true, false])
    }

    @Test func aLargeStartHalvesItsWindowWhileSmallPushesWait() {
        var stadium = Stadium()
        stadium.add((0..<4_500).map { Stadium.fan("\($0)") })
        for number in 0..<6 {
            let key = CoreDriver.activity("order-\(number)")
            stadium.send(.register(RegisterInput(origin: 1, key: key, destination: CoreDriver.token("0\(number)"))))
            var update = Stadium.event("u\(number)")
            update.key = key
            stadium.driver.send(.publish(update))
            stadium.driver.now = stadium.driver.now.advanced(byMilliseconds: number == 0 ? 5 : 100)
            stadium.driver.commit()
        }
        #expect(stadium.driver.core.startWindowPercent == 50)
        stadium.publish(Stadium.start())
        var peak = 0
        for _ in 0..<12 {
            for _ in 0..<5 { stadium.wait(10) }
            peak = max(peak, stadium.inLanes.count)
            stadium.respond()
        }
        #expect((769...1_024).contains(peak) && stadium.starts.count == 4_500)
    }

    @Test func aBurstOfTimersWaitsForItsCommits() {
        var stadium = Stadium()
        for number in 0..<600 {
            let key = CoreDriver.activity("parking-\(number)")
            var paid = Stadium.event("paid").carrying(.at(600, "expiring"))
            paid.key = key
            stadium.send(.register(RegisterInput(origin: 1, key: key, destination: CoreDriver.token("0\(number)"))))
            stadium.publish(paid)
        }
        stadium.respond()
        stadium.driver.now = stadium.driver.now.advanced(byMilliseconds: 600_000)
        stadium.driver.send(.tick)
        let offered = stadium.driver.core.counters.offered
        stadium.driver.now = stadium.driver.now.advanced(byMilliseconds: 100)
        stadium.driver.send(.tick)
        #expect(offered == 600 + 512 && stadium.driver.core.counters.offered == offered)
        stadium.driver.commit()
        stadium.wait(1)
        #expect(stadium.driver.core.counters.offered == 1_200)
    }
}
