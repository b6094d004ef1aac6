import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing

/// Rules S1 to S3 of `aps.timestamp`.
@Suite struct TimestampTests {
    private static let second = CoreDriver.start / 1000

    private func following() -> CoreDriver {
        var driver = CoreDriver()
        driver.register("t1")
        return driver
    }

    @Test func firstEventTakesTheClock() {
        var driver = following()
        let offers = driver.publishDurably(CoreDriver.event("a")).offers
        #expect(offers.map(\.item.timestampSeconds) == [Self.second])
    }

    @Test func timestampsGrowWithoutTheClock() {
        var driver = following()
        driver.publishDurably(CoreDriver.event("a"))
        driver.now.wall -= 5_000
        driver.publishDurably(CoreDriver.event("b"))
        let offers = driver.wait(milliseconds: 1_000).offers
        #expect(offers.map(\.item.timestampSeconds) == [Self.second + 1])
    }

    @Test func unusedRecordGivesItsTimestampAway() {
        var driver = following()
        driver.publishDurably(CoreDriver.event("a"))
        for id in ["b", "c", "d", "e", "f"] { driver.publishDurably(CoreDriver.event(id)) }
        let offers = driver.wait(milliseconds: 1_000).offers
        #expect(offers.map(\.item.eventName) == ["f"])
        #expect(offers.map(\.item.timestampSeconds) == [Self.second + 1])
    }

    @Test func timestampAfterFailoverFollowsTheClock() {
        var driver = following()
        driver.publishDurably(CoreDriver.event("a"))
        driver.publishDurably(CoreDriver.event("b"))
        driver.now = driver.now.advanced(byMilliseconds: 900)
        driver.now.wall += 4_000
        driver.publishDurably(CoreDriver.event("c"))
        let offers = driver.wait(milliseconds: 100).offers
        #expect(offers.map(\.item.timestampSeconds) == [Self.second + 4])
    }

    @Test func pinnedRecordKeepsItsTimestampAndTheNextGetsItsOwn() {
        var driver = following()
        // Due at once, but the disk is slow: the record is pinned.
        #expect(driver.publish(CoreDriver.event("a")).offers.isEmpty)
        driver.publish(CoreDriver.event("b"))
        driver.publish(CoreDriver.event("c"))
        #expect(driver.core.counters.pinned == 1)
        let first = driver.commit().offers
        #expect(first.map(\.item.eventName) == ["a"])
        #expect(first.map(\.item.timestampSeconds) == [Self.second])
        let second = driver.wait(milliseconds: 1_000).offers
        #expect(second.map(\.item.eventName) == ["c"])
        #expect(second.map(\.item.timestampSeconds) == [Self.second + 1])
    }

    @Test func fastProducerDoesNotStarveItsKeyOnASlowDisk() {
        var driver = following()
        var names: [String] = []
        for step in 0..<100 {
            driver.now = driver.now.advanced(byMilliseconds: 50)
            var out = driver.publish(CoreDriver.event("e\(step)"))
            // One batch is always under way.
            if step % 10 == 9 { out = driver.commit() }
            names += out.offers.map(\.item.eventName)
        }
        #expect(names.count >= 4)
    }

    @Test func staleReportMakesOneNewVersionForAllLanes() {
        var driver = following()
        driver.register("t2")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        #expect(destinations.count == 2)
        driver.now = driver.now.advanced(byMilliseconds: 12_000)
        var offers = driver.report(item, destinations[0], .stale).offers
        offers += driver.report(item, destinations[1], .stale).offers
        offers += driver.wait(milliseconds: 1_000).offers
        #expect(Set(offers.map(\.item.sequence)).count == 1)
        #expect(offers.allSatisfy { $0.item.sequence > item.sequence })
        #expect(offers.allSatisfy { $0.item.timestampSeconds == Self.second + 12 })
        #expect(offers.flatMap(\.destinations).count == 2)
        #expect(driver.core.counters.timestampRenewed == 1)
    }

    @Test func freshTimestampIsStoredBeforeItIsSent() {
        var driver = following()
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.now = driver.now.advanced(byMilliseconds: 12_000)
        let report = LaneReport(item, to: destinations[0], .stale)
        #expect(driver.send(.report([report])).offers.isEmpty)
        #expect(!driver.uncommitted.isEmpty)
        #expect(driver.commit().offers.map(\.item.timestampSeconds) == [Self.second + 12])
    }

    @Test func recordThatWaitedTooLongGetsANewTimestampAtItsRelease() {
        var driver = following()
        let notBefore = CoreDriver.start + 20_000
        #expect(driver.publishDurably(CoreDriver.event("a", notBefore: notBefore)).offers.isEmpty)
        let offers = driver.wait(milliseconds: 20_000).offers
        #expect(offers.map(\.item.timestampSeconds) == [Self.second + 20])
    }

    @Test func staleImportantAndNewestGetNewTimestampsInOrder() {
        var driver = following()
        let goal = driver.publishDurably(CoreDriver.event("goal", important: true)).offers[0]
        driver.publishDurably(CoreDriver.event("ball"))
        driver.wait(milliseconds: 16_000)
        let sent = driver.deliver(driver.report(goal.item, goal.destinations[0], .stale), seconds: 3)
        #expect(sent.map(\.eventName) == ["goal", "ball"] && sent[0].sequence < sent[1].sequence)
        #expect(sent[0].timestampSeconds < sent[1].timestampSeconds && sent[0].timestampSeconds >= Self.second + 16)
    }

    @Test func staleImportantPassesANewestThatHasNotLeft() {
        var driver = following()
        let goal = driver.publishDurably(CoreDriver.event("goal", important: true)).offers[0]
        driver.now = driver.now.advanced(byMilliseconds: 15_000)
        driver.publish(CoreDriver.event("ball", notBefore: driver.now.wall.milliseconds + 3_000))
        let sent = driver.deliver(driver.commit() + driver.report(goal.item, goal.destinations[0], .stale), seconds: 5)
        #expect(sent.map(\.eventName) == ["goal", "ball"] && sent[0].sequence < sent[1].sequence)
        #expect(sent[0].timestampSeconds < sent[1].timestampSeconds)
    }

    @Test func staleImportantStaysAwayWhereTheNewestMayHaveBeenSent() {
        var driver = following()
        let goal = driver.publishDurably(CoreDriver.event("goal", important: true)).offers[0]
        driver.publishDurably(CoreDriver.event("ball"))
        var refused = LaneReport(goal.item, to: goal.destinations[0], .deferred(reason: "SomethingNew"))
        refused.givesWay = true
        driver.send(.report([refused]))
        let ball = driver.wait(milliseconds: 1_000).offers[0]
        driver.now = driver.now.advanced(byMilliseconds: 11_000)
        var out = driver.report(goal.item, goal.destinations[0], .stale)
        out += driver.wait(milliseconds: 2_000)
        #expect(out.offers.isEmpty)
        #expect(out.outcomes == ["goal superseded"])
        #expect(driver.report(ball.item, ball.destinations[0], .accepted).outcomes == ["ball apns_accepted"])
    }

    @Test(arguments: [(500, true), (9_000, true), (30_000, false)] as [(Int64, Bool)])
    func reassertionKeepsATimestampOfTenSecondsAndNoOlder(pause: Int64, keeps: Bool) {
        var driver = following()
        let (item, _) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.restart(afterMilliseconds: pause)
        let offers = driver.effects.offers + driver.commit().offers
        guard offers.count == 1 else { return #expect(offers.count == 1) }
        #expect((offers[0].item.timestampSeconds == item.timestampSeconds) == keeps)
        #expect((offers[0].item.sequence == item.sequence) == keeps)
    }

    @Test func loadedRecordCountsAsHanded() {
        var driver = following()
        driver.publishDurably(CoreDriver.event("a"))
        driver.publishDurably(CoreDriver.event("b"))  // not released yet, but its bytes may have left
        driver.restart(afterMilliseconds: 1)
        driver.commit()
        driver.publishDurably(CoreDriver.event("c"))
        let offers = driver.wait(milliseconds: 1_000).offers
        #expect(offers.map(\.item.timestampSeconds) == [Self.second + 2])
    }

    @Test func timestampsStayCloseToTheClock() {
        var driver = following()
        var lead: Int64 = 0
        for step in 0..<2_000 {
            driver.now = driver.now.advanced(byMilliseconds: 50)
            var out = driver.publish(CoreDriver.event("e\(step)"))
            if step % 3 == 0 { out += driver.commit() }
            for offer in out.offers {
                lead = max(lead, offer.item.timestampSeconds - driver.now.wall.seconds)
            }
        }
        #expect(lead <= 2)
    }
}
