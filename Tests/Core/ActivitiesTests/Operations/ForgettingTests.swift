import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonTransfer
import LiveActivity
import Testing
import Wire

/// Names make room when nobody uses them any more, and only then.
@Suite struct ForgettingTests {
    private static let hour: Int64 = 3_600_000

    @Test func anActivityThatStillGetsEventsIsKept() {
        var driver = CoreDriver()
        driver.register("t1")
        for id in ["a", "b", "c"] {
            #expect(driver.deliver(driver.publishDurably(CoreDriver.event(id)), seconds: 1).count == 1)
            driver.wait(milliseconds: 7 * Self.hour)
        }
        #expect(driver.core.status.keyCount == 1 && driver.core.status.tokenCount == 1)
    }

    @Test func anActivityIsForgottenTwelveHoursAfterItsLastEventOrRegistration() {
        var driver = CoreDriver()
        driver.register("t1")
        driver.publishDurably(CoreDriver.event("a"))
        driver.wait(milliseconds: 11 * Self.hour)
        driver.register("t2")
        driver.wait(milliseconds: 11 * Self.hour)
        // The same token again counts, and so does what is found after a restart.
        driver.register("t2")
        driver.restart()
        driver.commit()
        driver.wait(milliseconds: 11 * Self.hour)
        #expect(driver.core.status.keyCount == 1)
        driver.wait(milliseconds: Self.hour)
        driver.commit()
        #expect(driver.core.status.keyCount == 0 && driver.core.status.tokenCount == 0)
        #expect(driver.disk.isEmpty)
    }

    @Test func whatHasNotLeftIsNotForgotten() {
        var driver = CoreDriver()
        driver.register("t1")
        driver.publishDurably(CoreDriver.event("later", notBefore: CoreDriver.start + 30 * Self.hour))
        for _ in 0..<29 { #expect(driver.wait(milliseconds: Self.hour).offers.isEmpty) }
        var offers: [String] = []
        for _ in 0..<3 {
            let out = driver.wait(milliseconds: Self.hour) + driver.commit()
            offers += out.offers.map(\.item.eventName)
        }
        #expect(offers == ["later"])
        #expect(driver.core.status.keyCount == 1)
    }

    @Test func aChannelIsKeptUntilItIsDeleted() {
        var driver = CoreDriver()
        let key = CoreDriver.channel()
        driver.makeChannel(key)
        driver.publishDurably(CoreDriver.event("e", key, .end))
        driver.wait(milliseconds: 100 * Self.hour)
        #expect(driver.publish(CoreDriver.event("late", key)).refusals == ["ended"])
        driver.send(.channelChanged(key: key, ChannelEntry(app: 0, policy: .mostRecent, state: .deleting)))
        driver.send(.channelChanged(key: key, nil))
        #expect(driver.core.status.keyCount == 0)
        driver.makeChannel(key, id: "CH2")
        #expect(driver.publishDurably(CoreDriver.event("n", key)).acknowledgments.map(\.instance) == [1])
    }

    @Test func anAppMayHaveItsEndedChannelsDeleted() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.endedChannelMilliseconds = [0: 9 * Self.hour]
        var driver = CoreDriver(settings: settings)
        let (over, live) = (CoreDriver.channel("over"), CoreDriver.channel("live"))
        for key in [over, live] { driver.makeChannel(key, id: key.name) }
        driver.publishDurably(CoreDriver.event("e", over, .end))
        driver.publishDurably(CoreDriver.event("a", live))
        #expect(!driver.wait(milliseconds: 8 * Self.hour).contains(.channelOver(over)))
        let due = driver.wait(milliseconds: Self.hour)
        #expect(due.contains(.channelOver(over)) && !due.contains(.channelOver(live)))
    }

    @Test func aShortTimeForEndedChannelsIsKept() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.endedChannelMilliseconds = [0: 5_000]
        var driver = CoreDriver(settings: settings)
        let key = CoreDriver.channel()
        driver.makeChannel(key)
        driver.publishDurably(CoreDriver.event("a", key))
        driver.publishDurably(CoreDriver.event("e", key, .end))
        #expect((0..<3).contains { _ in driver.wait(milliseconds: 4_000).contains(.channelOver(key)) })
    }

    /// The next match begins while the coordinator is about to delete the channel of the last one.
    @Test func whatBeginsAnewIsNotDeletedWithItsChannel() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.endedChannelMilliseconds = [0: Self.hour]
        var driver = OwnerDriver(settings: settings)
        let key = CoreDriver.channel()
        driver.adopt([driver.shard(key)])
        driver.makeChannel(key)
        driver.publish(CoreDriver.event("full-time", key, .end))
        driver.report(driver.commitAll().offers[0], .accepted)
        #expect(driver.wait(milliseconds: Self.hour).contains(.channelOver(key)))
        var begins = CoreDriver.event("kick-off", key)
        begins.begins = true
        #expect(driver.publish(begins).refusals == ["overloaded"], "it may come again a moment later")
        // Nothing has come of the request: there was no coordinator.
        #expect(!driver.wait(milliseconds: 10_000).contains(.channelOver(key)))
        driver.publish(begins)
        #expect(driver.commitAll().acknowledgments.map(\.instance) == [2])
        for _ in 0..<20 { #expect(!driver.wait(milliseconds: Self.hour / 4).contains(.channelOver(key))) }
    }

    @Test func aKeyCanBeForgottenByHand() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.keysMax = 1
        var driver = CoreDriver(settings: settings)
        driver.register("t1")
        let first = driver.publishDurably(CoreDriver.event("a")).offers[0]
        let other = CoreDriver.activity("other")
        #expect(driver.publish(CoreDriver.event("b", other)).refusals == ["overloaded"])
        #expect(driver.send(.forget(origin: 1, key: CoreDriver.activity())).replies.isEmpty)
        #expect(driver.commit().replies == [.unregistered(wasKnown: true, instance: 1, tokens: 0)])
        #expect(driver.publishDurably(CoreDriver.event("b", other)).acknowledgments.count == 1)
        // Late reports from lanes about the forgotten name are ignored.
        driver.report(first.item, first.destinations[0], .stale)
        #expect(driver.wait(milliseconds: 2_000).offers.isEmpty)
        driver.restart()
        #expect(driver.core.status.keyCount == 1 && driver.core.status.tokenCount == 0)
        let again = driver.send(.forget(origin: 1, key: CoreDriver.activity())) + driver.commit()
        #expect(again.replies == [.unregistered(wasKnown: false, instance: 0, tokens: 0)])
    }

    /// The phone still shows the key's former life, and drops what has no later timestamp.
    @Test func timestampsGoOnWhenAKeyIsUsedAgainWithinASecond() throws {
        var driver = CoreDriver()
        driver.register("t1")
        let first = driver.publishDurably(CoreDriver.event("a")).offers
        driver.send(.forget(origin: 1, key: CoreDriver.activity()))
        driver.commit()
        driver.register("t1")
        let second = driver.publishDurably(CoreDriver.event("b")).offers
        let (earlier, later) = (try #require(first.first), try #require(second.first))
        #expect(later.item.timestampSeconds > earlier.item.timestampSeconds)
    }
}
