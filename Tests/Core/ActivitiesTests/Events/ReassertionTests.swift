import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// What a new owner sends again because the former one may have put an older message behind the newest.
@Suite struct ReassertionTests {
    private let key = CoreDriver.activity()

    /// Everything is settled; then the shard goes and comes back.
    private func moved(
        _ event: PublishInput, after milliseconds: Int64, isReassertion: Bool = true
    ) -> (offers: [(item: PushItem, destinations: [Destination])], first: PushItem, driver: OwnerDriver) {
        var driver = OwnerDriver()
        driver.adopt([driver.shard(key)])
        driver.register("t1", key)
        driver.commitAll()
        driver.publish(event)
        let offer = driver.commitAll().offers[0]
        driver.report(offer, .accepted)
        driver.commitAll()
        driver.relinquish([driver.shard(key)])
        driver.now = driver.now.advanced(byMilliseconds: milliseconds)
        var out = driver.adopt([driver.shard(key)], epoch: 2, isReassertion: isReassertion)
        out += driver.commitAll() + driver.wait(milliseconds: 2_000) + driver.commitAll()
        return (out.offers, offer.item, driver)
    }

    @Test func freshOneKeepsItsTimestampAndIsQuiet() {
        let (offers, first, driver) = moved(CoreDriver.event("goal", key, alerts: true), after: 5_000)
        #expect(offers.map(\.item.eventName) == ["goal"])
        #expect(offers[0].item.quiet && !first.quiet)
        #expect(offers[0].item.timestampSeconds == first.timestampSeconds)
        #expect(driver.summary.reasserted == 1 && driver.summary.unsettled == 0)
    }

    @Test func olderOneGetsAFreshTimestampOnReplicasFirst() {
        var (offers, first, driver) = moved(CoreDriver.event("goal", key, alerts: true), after: 30_000)
        #expect(offers.map(\.item.quiet) == [true])
        #expect(offers[0].item.timestampSeconds == driver.now.wall.seconds - 2)
        #expect(offers[0].item.sequence > first.sequence)
        // The event stays settled for its producer.
        driver.report(offers[0], .accepted)
        driver.commitAll()
        #expect(driver.publish(CoreDriver.event("goal", key)).acknowledgments.map(\.outcome) == [.apnsAccepted])
    }

    /// A settled end goes to all again; before its lane comes to it, the next instance begins and the timestamp is too
    /// old. A token that registered late has nothing else to show.
    @Test func anEndThatItsLaneFoundTooOldGoesAgainBesideTheNextInstance() {
        var driver = OwnerDriver(settings: OwnerSettings(apps: ["shop"]))
        driver.adopt([driver.shard(key)])
        driver.register("t1", key)
        driver.commitAll()
        driver.publish(CoreDriver.event("e", key, .end))
        driver.report(driver.commitAll().offers[0], .accepted)
        driver.register("late", key)
        driver.commitAll()
        driver.relinquish([driver.shard(key)])
        var out = driver.adopt([driver.shard(key)], epoch: 2, isReassertion: true)
        out += driver.commitAll() + driver.wait(milliseconds: 2_000) + driver.commitAll()
        let ends = out.offers.filter { $0.item.event == .end }
        #expect(ends.flatMap(\.destinations).count == 2)
        driver.publish(CoreDriver.event("n", key, instance: 2))
        driver.commitAll()
        driver.now = driver.now.advanced(byMilliseconds: 10_000)
        for (item, destinations) in ends {
            for destination in destinations { driver.report((item, [destination]), .stale) }
        }
        let again = (driver.commitAll() + driver.wait(milliseconds: 2_000) + driver.commitAll()).offers
            .filter { $0.item.event == .end }
        #expect(Set(again.flatMap(\.destinations)) == [CoreDriver.token("t1"), CoreDriver.token("late")])
        #expect(again.allSatisfy { $0.item.timestampSeconds > ends[0].item.timestampSeconds })
    }

    /// Devices may show what was lost: nothing that is left goes out, not even to a token that registers or from a
    /// later owner, until there is a new event.
    @Test func whatIsLeftOfALostShardIsNotSentAgain() {
        var driver = OwnerDriver(settings: OwnerSettings(apps: ["shop"]))
        driver.adopt([driver.shard(key)])
        driver.register("t1", key)
        driver.commitAll()
        driver.publish(CoreDriver.event("goal", key))
        driver.commitAll()
        driver.relinquish([driver.shard(key)])
        driver.now = driver.now.advanced(byMilliseconds: 30_000)
        var out = driver.adopt([driver.shard(key)], epoch: 2, isReassertion: true, isPartial: true)
        out += driver.commitAll()
        out += driver.register("t2", key) + driver.commitAll() + driver.wait(milliseconds: 2_000) + driver.commitAll()
        driver.relinquish([driver.shard(key)])
        out += driver.adopt([driver.shard(key)], epoch: 3, isReassertion: true)
        out += driver.commitAll() + driver.wait(milliseconds: 2_000) + driver.commitAll()
        #expect(out.offers.isEmpty)
        driver.publish(CoreDriver.event("next", key))
        let offers = driver.commitAll().offers
        #expect(offers.map(\.item.eventName) == ["next"])
        #expect(offers.first?.destinations.count == 2)
    }

    /// The old end must not go out by itself: a token that registers again may be of an instance that was lost.
    @Test(arguments: [nil, CoreDriver.start + 10_000]) func theEndOfALostShardCanBePublishedAgain(notBefore: Int64?) {
        var (driver, out) = lost(after: [CoreDriver.event("end", key, .end, notBefore: notBefore)])
        out += driver.register("t2", key) + driver.commitAll()
        for (id, kind) in [("update", EventKind.update), ("again", .end), ("twice", .end)] {
            driver.publish(CoreDriver.event(id, key, kind))
            out += driver.commitAll() + driver.wait(milliseconds: 2_000) + driver.commitAll()
        }
        #expect(Set(out.offers.map(\.item.eventName)) == ["again"])
        #expect(out.offers.flatMap(\.destinations).count == 2)
    }

    /// The events wait behind a goal; then the shard comes back without what may have followed.
    private func lost(after events: [PublishInput]) -> (OwnerDriver, [OwnerEffect]) {
        var driver = OwnerDriver(settings: OwnerSettings(apps: ["shop"]))
        driver.adopt([driver.shard(key)])
        driver.register("t1", key)
        for event in [CoreDriver.event("goal", key)] + events {
            driver.publish(event)
            driver.commitAll()
        }
        driver.relinquish([driver.shard(key)])
        driver.now = driver.now.advanced(byMilliseconds: 30_000)
        let out = driver.adopt([driver.shard(key)], epoch: 2, isReassertion: true, isPartial: true) + driver.commitAll()
        return (driver, out)
    }

    /// Names without followers send nothing, however many there are.
    @Test func whatNobodyFollowsCostsNothing() {
        var admission = AdmissionSettings()
        admission.appDefault = Budget(capacity: 2, refillMillitokensPerSecond: 1)
        admission.reservePermille = 0
        var driver = OwnerDriver()
        driver.core = OwnerCore(settings: driver.core.settings, admission: admission, shardSeed: (1, 2))
        let names = (0..<20).map { CoreDriver.activity("nobody \($0)") }
        driver.adopt(Array(Set((names + [key]).map { driver.shard($0) })).sorted())
        driver.register("t", key)
        for name in names { driver.publish(CoreDriver.event("a", name)) }
        driver.publish(CoreDriver.event("b", key))
        #expect(driver.commitAll().offers.map(\.item.eventName) == ["b"])
    }

    /// What goes to ten tokens again takes ten requests from the app's budget.
    @Test func sendingAgainCostsWhatItSends() {
        var admission = AdmissionSettings()
        admission.appDefault = Budget(capacity: 10, refillPerSecond: 10)
        admission.reservePermille = 0
        let other = CoreDriver.activity("other")
        var driver = OwnerDriver()
        driver.core = OwnerCore(settings: driver.core.settings, admission: admission, shardSeed: (1, 2))
        let shards = Array(Set([driver.shard(key), driver.shard(other)])).sorted()
        driver.adopt(shards)
        for token in 0..<10 { driver.register("t\(token)", key) }
        driver.register("o", other)
        driver.publish(CoreDriver.event("a", key))
        driver.commitAll()
        driver.publish(CoreDriver.event("b", other))
        driver.commitAll()
        driver.relinquish(shards)
        driver.wait(milliseconds: 60_000)
        let now = driver.adopt(shards, epoch: 2) + driver.commitAll()
        #expect(now.offers.count == 1)
        let later = driver.wait(milliseconds: 2_000) + driver.commitAll()
        #expect((now + later).offers.map(\.destinations.count).sorted() == [1, 10])
    }

    @Test func onlyTheLastMinuteIsSentAgain() {
        #expect(moved(CoreDriver.event("a", key), after: 60_000).offers.count == 1)
        #expect(moved(CoreDriver.event("a", key), after: 61_001).offers.isEmpty)
    }

    @Test func restartSendsNothingSettledAgain() {
        #expect(moved(CoreDriver.event("a", key), after: 5_000, isReassertion: false).offers.isEmpty)
    }

    @Test func endIsSentAgainAndTheExpiredIsNot() {
        #expect(moved(CoreDriver.event("e", key, .end), after: 5_000).offers.map(\.item.event) == [.end])
        let expiry = CoreDriver.start + 3_000
        #expect(moved(CoreDriver.event("a", key, expiresAt: expiry), after: 5_000).offers.isEmpty)
    }

    @Test func reassertionIsQuietWhereTheAlertMayHaveBeenHeard() {
        // Not settled, so it goes again in any case.
        var driver = OwnerDriver()
        driver.adopt([driver.shard(key)])
        driver.register("t1", key)
        driver.commitAll()
        driver.publish(CoreDriver.event("goal", key, alerts: true))
        driver.commitAll()
        driver.relinquish([driver.shard(key)])
        let out = driver.adopt([driver.shard(key)], epoch: 2, isReassertion: true) + driver.commitAll()
        #expect((out + driver.wait(milliseconds: 1_000)).offers.map(\.item.quiet) == [true])
        #expect(driver.summary.quieted == 1 && driver.summary.reasserted == 0)
    }

    @Test func startIsNotSentAgain() {
        var driver = OwnerDriver()
        driver.adopt([driver.shard(key), Shard.registry])
        driver.send(
            .registerDevice(
                DeviceTokenInput(
                    origin: 1, name: CoreDriver.name("phone"), destination: CoreDriver.startToken("s1"),
                    attributesType: CoreDriver.type)))
        driver.commitAll()
        driver.publish(CoreDriver.start("s"))
        let offers = driver.commitAll().offers
        #expect(offers.count == 1)
        driver.report(offers[0], .accepted)
        driver.commitAll()
        driver.relinquish([driver.shard(key)])
        let out = driver.adopt([driver.shard(key)], epoch: 2, isReassertion: true) + driver.commitAll()
        #expect((out + driver.wait(milliseconds: 2_000) + driver.commitAll()).offers.isEmpty)
        #expect(driver.summary.starts == 1)
    }

    @Test func channelWhoseLaneFoundItTooOldGetsItAgain() {
        let channel = CoreDriver.channel()
        var driver = OwnerDriver()
        driver.makeChannel(channel)
        driver.adopt([driver.shard(channel)])
        driver.publish(CoreDriver.event("a", channel))
        driver.report(driver.commitAll().offers[0], .accepted)
        driver.commitAll()
        driver.relinquish([driver.shard(channel)])
        let out = driver.adopt([driver.shard(channel)], epoch: 2, isReassertion: true) + driver.commitAll()
        let offer = (out + driver.wait(milliseconds: 1_000)).offers[0]
        driver.now = driver.now.advanced(byMilliseconds: 15_000)
        let again = driver.report(offer, .stale) + driver.commitAll() + driver.wait(milliseconds: 1_000)
        #expect(again.offered == ["a"])
        #expect(again.offers[0].item.timestampSeconds > offer.item.timestampSeconds && again.offers[0].item.quiet)
    }

    /// APNs did not know the channel for a moment, and a look at it tells late that it is there.
    @Test(
        arguments: [
            (LaneReport.Outcome.accepted, []), (.unknown, [true]),
            (.failed(status: 400, reason: "ChannelNotRegistered"), [false]),
        ] as [(LaneReport.Outcome, [Bool])])
    func aChannelThatWasThereHearsNothingTwice(outcome: LaneReport.Outcome, isQuiet: [Bool]) {
        let channel = CoreDriver.channel()
        var driver = OwnerDriver()
        driver.makeChannel(channel)
        driver.adopt([driver.shard(channel)])
        driver.publish(CoreDriver.event("goal", channel, alerts: true))
        driver.report(driver.commitAll().offers[0], outcome)
        driver.commitAll()
        driver.now = driver.now.advanced(byMilliseconds: 15_000)
        var entry = ChannelEntry(app: 0, policy: .none, state: .live)
        (entry.channelID, entry.revision) = (Array("CH".utf8), 1)
        var out = driver.send(.channelChanged(key: channel, entry)) + driver.commitAll()
        out += driver.wait(milliseconds: 2_000) + driver.commitAll()
        #expect(out.offers.map(\.item.quiet) == isQuiet)
    }
}
