import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonEvents
@testable import CarillonOwner

/// Receipts and `status` tell what has really become of an event.
@Suite struct OutcomeTests {
    @Test func statusRespondsForTheInstanceThatIsNamed() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.publishDurably(CoreDriver.event("b", instance: 2))
        let found = [nil, 1, 2].map { driver.status(of: "a", instance: $0)?.key.instance }
        #expect(found == [1, 1, nil])
    }

    @Test func anEndThatItsChannelsDeletionOvertakesHasFailed() {
        var driver = CoreDriver()
        let key = CoreDriver.channel()
        driver.makeChannel(key)
        driver.publishDurably(CoreDriver.event("a", key))
        driver.publishDurably(CoreDriver.event("e", key, .end, notBefore: CoreDriver.start + 5_000))
        var out = driver.send(.channelChanged(key: key, ChannelEntry(app: 0, policy: .mostRecent, state: .deleting)))
        out += driver.send(.channelChanged(key: key, nil))
        #expect(out.receipts.isEmpty, "a restart would still find the events")
        #expect(driver.commit().receipts.map(\.outcome) == [.unknown, .failed(reason: "channel-deleted")])
    }

    /// The owner sees no deletion if it was down, or catches up from a snapshot. The coordinator's clock may be behind.
    @Test(arguments: [false, true], [(3_000, 0), (2_000, 1), (1_000, 0)] as [(Int64, Int)])
    func aChannelThatWasCreatedAgainHasNoState(wasDown: Bool, channel: (createdAt: Int64, keyCount: Int)) {
        var driver = CoreDriver()
        driver.makeChannel(createdAt: 2_000)
        driver.publishDurably(CoreDriver.event("e", CoreDriver.channel(), .end))
        driver.makeChannel(id: "CH2", createdAt: channel.createdAt, isSeen: !wasDown)
        if wasDown { driver.restart() }
        driver.commit()
        #expect(driver.core.status.keyCount == channel.keyCount)
        driver.restart()
        #expect(driver.core.status.keyCount == channel.keyCount)
    }

    @Test(arguments: [false, true]) func anEarlierDateCountsOnlyOnceTheOwnerHasALease(onlyLags: Bool) {
        var driver = CoreDriver()
        driver.makeChannel(createdAt: 2_000)
        driver.publishDurably(CoreDriver.event("e", CoreDriver.channel()))
        driver.makeChannel(id: "CH0", createdAt: 1_000, isSeen: false)
        driver.restart(hasLease: false)
        driver.commit()
        #expect(driver.core.status.keyCount == 1)
        if onlyLags { driver.makeChannel(createdAt: 2_000) }
        driver.core.maySend = true
        driver.endTurn()
        driver.commit()
        #expect(driver.core.status.keyCount == (onlyLags ? 1 : 0))
    }

    @Test func anEventThatNoTokenCameForFailsWhenItsKeyIsForgotten() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        let out = driver.wait(milliseconds: 13 * 3_600_000)
        #expect(driver.core.status.keyCount == 0 && out.receipts.map(\.outcome) == [.failed(reason: "no-follower")])
    }

    @Test func anEventThatFoundNoTokenIsToldWhenItExpires() {
        var driver = CoreDriver()
        for number in 0..<5 {
            driver.publishDurably(CoreDriver.event("e\(number)", expiresAt: driver.now.wall.milliseconds + 60_000))
            driver.wait(milliseconds: 2_000)
        }
        #expect(driver.core.events.settler.expiries.count == 1)
        #expect(driver.wait(milliseconds: 57_999).receipts.isEmpty)
        #expect(driver.wait(milliseconds: 1).outcomes == ["e4 expired"])
        #expect(driver.status(of: "e4")?.outcome == .expired && driver.core.events.settler.expiries.count == 0)
    }

    @Test func anExpiredEventStaysUnsentWhenTheClocksAreSetBack() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a", expiresAt: driver.now.wall.milliseconds + 60_000))
        #expect(driver.wait(milliseconds: 60_000).outcomes == ["a expired"])
        driver.now.wall -= 50_000
        #expect((driver.register("late") + driver.wait(milliseconds: 2_000)).offers.isEmpty)
    }

    /// An event can wait in its lane for longer than it is valid.
    @Test func aLaneIsToldWhenAnEventExpires() {
        var driver = CoreDriver()
        driver.register("t")
        let expiry = driver.now.wall + 60_000
        let offers = driver.publishDurably(CoreDriver.event("a", expiresAt: expiry.milliseconds)).offers
        #expect(offers.map(\.item.expiresAtMilliseconds) == [expiry])
    }

    /// No row says whether a plain update has left.
    @Test func anUpdateThatAFormerOwnerMayHaveSentIsNotCalledSuperseded() throws {
        var driver = CoreDriver()
        driver.register("t")
        driver.publishDurably(CoreDriver.event("a"))
        driver.restart()
        let (item, places) = try #require((driver.effects + driver.wait(milliseconds: 1_000)).offers.first)
        driver.publishDurably(CoreDriver.event("b"))
        #expect(driver.report(item, places[0], .superseded).outcomes == ["a unknown"])
    }

    @Test func anEventThatIsOnItsWayToALateTokenIsNotCalledExpired() throws {
        var driver = CoreDriver()
        driver.register("early")
        let event = CoreDriver.event("a", expiresAt: driver.now.wall.milliseconds + 3_000)
        let (item, places) = try #require(driver.publishDurably(event).offers.first)
        #expect((driver.register("late") + driver.wait(milliseconds: 2_000)).offers.count == 1)
        driver.wait(milliseconds: 1_000)
        #expect(driver.report(item, places[0], .expired).outcomes == ["a unknown"])
    }

    @Test func statusKeepsTheCountsOfTheNewestEvent() throws {
        var driver = CoreDriver()
        for token in ["t1", "t2"] { driver.register(token) }
        let (item, places) = try #require(driver.publishDurably(CoreDriver.event("a")).offers.first)
        driver.report(item, places[0], .accepted)
        let receipts = driver.report(item, places[1], .failed(status: 400, reason: "PayloadEmpty")).receipts
        let response = driver.status(of: "a")
        #expect(response?.outcome == .apnsAccepted && response?.tally.failed == 1)
        #expect(response?.tally == receipts.first?.tally)
    }

    @Test(arguments: [false, true]) func aRefusedReplayIsUnknownUnlessTheChannelIsLost(isChannel: Bool) throws {
        var driver = CoreDriver()
        let key = isChannel ? CoreDriver.channel() : CoreDriver.activity()
        if isChannel { driver.makeChannel(key) } else { driver.register("t") }
        let (item, places) = try #require(driver.publishDurably(CoreDriver.event("e", key, .end)).offers.first)
        let reason = isChannel ? "ChannelNotRegistered" : "ExpiredToken"
        let gone = LaneReport.Outcome.gone(status: isChannel ? 400 : 410, reason: reason, sinceMilliseconds: nil)
        let out = driver.report(item, places[0], gone, mayHaveArrived: true)
        #expect(out.outcomes == [isChannel ? "e failed" : "e unknown"])
    }

    @Test func aRestartDoesNotHideAWrongEnvironment() throws {
        var driver = CoreDriver()
        driver.register("t")
        let (item, places) = try #require(driver.publishDurably(CoreDriver.event("e")).offers.first)
        driver.report(item, places[0], .gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil))
        driver.publishDurably(CoreDriver.event("f"))
        driver.restart()
        driver.wait(milliseconds: 1_000)
        #expect(driver.core.status.missedCount == 1 && driver.core.status.tokenlessCount == 0)
        _ = driver.deliver(driver.register("good"), seconds: 2)
        #expect(driver.core.status.missedCount == 0)
    }

    @Test func aLostResponseDoesNotHideAWrongEnvironment() throws {
        var driver = CoreDriver()
        driver.register("t")
        let (item, places) = try #require(driver.publishDurably(CoreDriver.event("e")).offers.first)
        let foreign = LaneReport.Outcome.gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil)
        let out = driver.report(item, places[0], foreign, mayHaveArrived: true)
        #expect(out.outcomes == ["e failed"] && driver.core.status.missedCount == 1)
    }
}

extension CoreDriver {
    fileprivate mutating func status(of id: String, _ key: Key = activity(), instance: UInt32? = nil) -> StatusResponse?
    {
        let out = send(.status(origin: origin(), eventID: Array(id.utf8), key: key, instance: instance)) + commit()
        guard case .status(let response)? = out.replies.first else { return nil }
        return response
    }
}
