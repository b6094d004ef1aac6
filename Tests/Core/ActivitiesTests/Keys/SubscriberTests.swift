import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing

@testable import CarillonActivityTypes
@testable import CarillonKeys
@testable import CarillonOwner

/// Each subscriber gets the protected event first, and is not held up by other subscribers.
@Suite struct SubscriberTests {
    private let slow = CoreDriver.token("slow")
    private let fast = CoreDriver.token("fast")

    /// A goal that has reached `fast` and is still under way to `slow`, and a ball after it.
    private func afterGoal() -> (driver: CoreDriver, goal: PushItem) {
        var driver = CoreDriver()
        for token in ["slow", "fast"] { driver.register(token) }
        let goal = driver.publishDurably(CoreDriver.event("goal", alerts: true, important: true)).offers[0].item
        driver.report(goal, fast, .accepted)
        driver.publishDurably(CoreDriver.event("ball"))
        return (driver, goal)
    }

    @Test(arguments: [100, 101]) func anOfferToMoreThanAHundredIsBulk(count: Int) {
        var driver = CoreDriver()
        for number in 0..<count { driver.register("t\(number)") }
        let offers = driver.publishDurably(CoreDriver.event("goal")).offers
        #expect(offers.flatMap(\.destinations).count == count)
        #expect(offers.allSatisfy { $0.item.isBulk == (count > 100) })
    }

    @Test func aLargeAudienceGetsAFreshTimestampAndThoseWhoWereLeftOutComeFirst() throws {
        var driver = CoreDriver()
        for number in 0...100 { driver.register("t\(number)") }
        let first = try #require(driver.publishDurably(CoreDriver.event("one")).offers.first)
        driver.core.maySend = false
        for token in first.destinations.dropLast() { driver.report(first.item, token, .accepted) }
        driver.report(first.item, first.destinations[100], .stale)
        driver.publishDurably(CoreDriver.event("two"))
        driver.register("new")
        driver.wait(milliseconds: 8_000)
        driver.core.maySend = true
        let offers = (driver.endTurn() + driver.commit()).offers
        #expect(offers.allSatisfy { $0.item.timestampSeconds == driver.now.wall.seconds })
        let order = offers.flatMap(\.destinations)
        #expect(order.count == 102 && order.prefix(2).contains(first.destinations[100]))
    }

    @Test func aSlowSubscriberGetsTheImportantEventFirstAndHoldsUpNobody() {
        var (driver, goal) = afterGoal()
        let first = driver.wait(milliseconds: 1_000).offers
        #expect(first.map(\.item.eventName) == ["ball"] && first[0].destinations == [fast])
        #expect(driver.report(first[0].item, fast, .accepted).outcomes == [])
        #expect(driver.report(goal, slow, .accepted).outcomes == ["goal apns_accepted"])
        let second = driver.wait(milliseconds: 1_000).offers
        #expect(second.map(\.item.eventName) == ["ball"] && second[0].destinations == [slow])
        #expect(driver.report(second[0].item, slow, .accepted).receipts.map(\.tally.accepted) == [2])
    }

    @Test func aSubscriberThatIsSentTheImportantEventAgainCostsTheOthersNoTurn() {
        var (driver, goal) = afterGoal()
        driver.report(goal, slow, .stale)
        let offers = driver.wait(milliseconds: 1_000).offers
        #expect(offers.map(\.item.eventName) == ["goal", "ball"] && offers.map(\.destinations) == [[slow], [fast]])
        #expect(!offers[0].item.quiet && offers[0].item.timestampSeconds < offers[1].item.timestampSeconds)
    }

    @Test func anImportantEventThatGivesWayHoldsNothingBack() {
        var (driver, goal) = afterGoal()
        var report = LaneReport(goal, to: slow, .deferred(reason: "answer lost"), mayHaveArrived: true)
        report.givesWay = true
        driver.send(.report([report]))
        #expect(Set(driver.wait(milliseconds: 1_000).offers.flatMap(\.destinations)) == [slow, fast])
    }

    @Test func anEndWithANewerAlertWaitsForNothing() {
        var (driver, goal) = afterGoal()
        driver.publishDurably(CoreDriver.event("over", CoreDriver.activity(), .end, alerts: true))
        #expect(Set(driver.wait(milliseconds: 1_000).offers.flatMap(\.destinations)) == [slow, fast])
        #expect(driver.report(goal, slow, .stale).outcomes == ["goal apns_accepted"])
        #expect(driver.wait(milliseconds: 1_000).offers.isEmpty)
    }

    @Test func aSubscriberThatLeavesWhileItWaitsCountsAsGone() {
        var (driver, _) = afterGoal()
        let ball = driver.wait(milliseconds: 1_000).offers[0].item
        driver.report(ball, fast, .accepted)
        driver.unregister("slow")
        #expect(driver.effects.outcomes == ["ball apns_accepted"] && driver.effects.receipts[0].tally.gone == 1)
    }

    @Test func aChannelThatIsHeldGoesOnConflatingAndSpendsNoBudget() {
        var driver = CoreDriver()
        let key = CoreDriver.channel()
        driver.makeChannel(key)
        let goal = driver.publishDurably(CoreDriver.event("goal", key, important: true)).offers[0]
        for ball in 1...5 {
            driver.publishDurably(CoreDriver.event("ball\(ball)", key))
            #expect(driver.wait(milliseconds: 1_000).offers.isEmpty)
        }
        #expect(driver.core.counters.released == 1)
        #expect(driver.report(goal.item, goal.destinations[0], .accepted).offers.map(\.item.eventName) == ["ball5"])
    }

    @Test func aSecondImportantEventIsKeptWhileTheFirstIsWithAPNs() {
        var (driver, goal) = afterGoal()
        driver.publishDurably(CoreDriver.event("goal2", alerts: true, important: true))
        driver.report(driver.wait(milliseconds: 1_000).offers[0].item, fast, .accepted)
        driver.publishDurably(CoreDriver.event("ball2"))
        let offers = driver.wait(milliseconds: 1_000).offers
        #expect(offers.map(\.item.eventName) == ["goal2", "ball2"] && offers.map(\.destinations) == [[slow], [fast]])
        #expect(!offers[0].item.quiet && driver.report(goal, slow, .accepted).outcomes == ["goal apns_accepted"])
    }

    @Test func anExpiredEventDoesNotCostTheNextImportantOneItsPlace() {
        var driver = CoreDriver()
        driver.register("t1")
        _ = driver.deliver(driver.publishDurably(CoreDriver.event("first")), seconds: 0)
        driver.core.maySend = false
        driver.publishDurably(CoreDriver.event("goal", important: true, expiresAt: driver.now.wall.milliseconds + 100))
        driver.publishDurably(CoreDriver.event("goal2", important: true))
        driver.wait(milliseconds: 200)
        driver.publishDurably(CoreDriver.event("ball"))
        driver.core.maySend = true
        #expect(driver.deliver(seconds: 3).map(\.eventName) == ["goal2", "ball"])
    }

    @Test(arguments: [true, false]) func aStateThatReachesAPhonesNextTokenIsNotMissed(beforeTheOldLaneReports: Bool) {
        var driver = CoreDriver()
        driver.register("slow")
        let item = driver.publishDurably(CoreDriver.event("a")).offers[0].item
        driver.unregister("slow")
        driver.register("fast")
        var outcomes = beforeTheOldLaneReports ? [] : driver.report(item, slow, .stale).outcomes
        outcomes += driver.report(driver.wait(milliseconds: 1_000).offers[0].item, fast, .accepted).outcomes
        if beforeTheOldLaneReports { outcomes += driver.report(item, slow, .stale).outcomes }
        #expect(outcomes == ["a apns_accepted"])
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) == 0 && driver.core.status.missedCount == 0)
    }

    @Test func anEndForATokenThatAPNsCallsDeadDoesNotKeepItsPlace() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.register("slow")
        let dead = LaneReport.Outcome.gone(status: 410, reason: "Unregistered", sinceMilliseconds: 1)
        let outcomes = (1...2).flatMap { _ in
            driver.report(driver.wait(milliseconds: 1_000).offers[0].item, slow, dead).outcomes
        }
        #expect(outcomes == ["e failed"])
        driver.publishDurably(CoreDriver.event("n", instance: 2))
        #expect(driver.core.events.keys.states[CoreDriver.activity()]?.protected == nil)
    }

    @Test func aStandingEventThatHasLeftDoesNotFollowANewerOneAfterARestart() {
        var driver = CoreDriver()
        for token in ["slow", "fast"] { driver.register(token) }
        driver.report(driver.publishDurably(CoreDriver.event("a", important: true)).offers[0].item, fast, .accepted)
        driver.publishDurably(CoreDriver.event("b", notBefore: driver.now.wall.milliseconds + 2_000))
        driver.report(driver.wait(milliseconds: 2_000).offers[0].item, fast, .accepted)
        driver.restart(afterMilliseconds: 30_000)
        #expect(driver.deliver(driver.effects + driver.commit(), seconds: 3).map(\.eventName) == ["b"])
    }

    @Test(arguments: [false, true]) func theEndOfAChannelSurvivesARestartUnlessTheNextMatchHasLeft(hasLeft: Bool) {
        var driver = CoreDriver()
        let key = CoreDriver.channel()
        driver.makeChannel(key)
        let end = driver.publishDurably(CoreDriver.event("e", key, .end)).offers[0]
        driver.publishDurably(CoreDriver.event("n", key, instance: 2))
        var report = LaneReport(end.item, to: end.destinations[0], .deferred(reason: "ServiceUnavailable"))
        report.givesWay = hasLeft
        driver.send(.report([report]))
        #expect(driver.wait(milliseconds: 2_000).offers.count == (hasLeft ? 1 : 0))
        driver.restart()
        let sent = driver.deliver(driver.effects + driver.commit(), seconds: 3)
        #expect(sent.map(\.eventName) == (hasLeft ? ["n"] : ["e", "n"]))
    }

    @Test func anEventThatMayHaveArrivedIsNotSaidToHaveExpired() {
        var driver = CoreDriver()
        driver.register("slow")
        let item = driver.publishDurably(CoreDriver.event("a", expiresAt: CoreDriver.start + 500)).offers[0].item
        driver.report(item, slow, .stale, mayHaveArrived: true)
        #expect(driver.wait(milliseconds: 1_000).outcomes == ["a unknown"])
    }

    @Test func tokensThatComeAndGoWithoutATurnLeaveNothingBehind() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        for number in 0..<100 {
            driver.register("t\(number)")
            driver.unregister("t\(number)")
        }
        #expect(driver.core.status.waitingCount == 0)
    }

    @Test func everyPromiseHoldsUnderRandomFaults() {
        var heldBack = 0
        let seeds = Seeds.chosen(usually: 75)
        for seed in seeds {
            var world = SubscriberWorld(seed: seed)
            world.live(steps: 600)
            heldBack += world.heldBack
            guard world.problems.isEmpty else { return #expect(world.problems == [], "seed \(seed)") }
        }
        #expect(heldBack > 2 * seeds.count)
    }
}
