import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// What an owner sends to a channel that APNs has denied for a while.
@Suite struct DeniedChannelTests {
    private let key = CoreDriver.channel()
    private let gone = LaneReport.Outcome.gone(status: 400, reason: "ChannelNotRegistered", sinceMilliseconds: nil)

    private func entry(revision: UInt32 = 0, also: [String] = [], keptUntil: WallTime = 0) -> OwnerInput {
        var entry = ChannelEntry(app: 0, policy: .none, state: .live)
        (entry.channelID, entry.revision, entry.keptUntil) = (Array("A".utf8), revision, keptUntil)
        entry.alsoServed = also.map { .init(id: Array($0.utf8)) }
        return .channelChanged(key: key, entry)
    }

    private func owner(_ entry: OwnerInput, after former: OwnerDriver? = nil) -> OwnerDriver {
        var driver = OwnerDriver()
        if let former { (driver.tables, driver.now) = (former.tables, former.now) }
        driver.send(entry)
        return driver
    }

    /// An owner whose alert has got this answer, which is stored.
    private func owner(answered outcome: LaneReport.Outcome) -> OwnerDriver {
        var driver = owner(entry())
        driver.adopt([driver.shard(key)])
        driver.publish(CoreDriver.event("goal", key, alerts: true))
        driver.report(driver.commitAll().offers[0], outcome)
        driver.wait(milliseconds: 2_000)
        driver.commitAll()
        return driver
    }

    private func run(_ driver: inout OwnerDriver) -> [OwnerEffect] {
        driver.commitAll() + driver.wait(milliseconds: 2_000) + driver.commitAll()
    }

    @Test(arguments: [StoragePolicy.none, .mostRecent]) func eachIDGetsTheExpirationOfItsPolicy(own: StoragePolicy) {
        var entry = ChannelEntry(app: 0, policy: own, state: .live)
        entry.channelID = Array("A".utf8)
        entry.alsoServed = [.init(id: Array("B".utf8), otherPolicy: own == .none ? .mostRecent : StoragePolicy.none)]
        var driver = owner(.channelChanged(key: key, entry))
        driver.adopt([driver.shard(key)])
        driver.publish(CoreDriver.event("goal", key))
        let unstored = driver.commitAll().offers.filter { $0.item.expirationSeconds == 0 }.flatMap(\.destinations)
        #expect(unstored == [Destination(kind: .channel, app: 0, address: Array((own == .none ? "A" : "B").utf8))])
    }

    @Test func aRestoreChangesNoPolicyOfARunningChannel() {
        var entry = ChannelEntry(app: 0, policy: .mostRecent, state: .live)
        let (unstored, stored) = (Array("A".utf8), Array("B".utf8))
        (entry.channelID, entry.alsoServed) = (stored, [.init(id: unstored, otherPolicy: StoragePolicy.none)])
        var driver = owner(.channelChanged(key: key, entry))
        driver.adopt([driver.shard(key)])
        (entry.policy, entry.channelID) = (.none, unstored)
        entry.alsoServed = [.init(id: stored, otherPolicy: .mostRecent)]
        driver.send(.channelChanged(key: key, entry))
        driver.publish(CoreDriver.event("goal", key))
        let offers = driver.commitAll().offers.filter { $0.item.expirationSeconds == 0 }
        #expect(offers.flatMap(\.destinations) == [Destination(kind: .channel, app: 0, address: unstored)])
    }

    @Test func aRefusedAlertDoesNotSoundAtTheNextOwner() {
        var next = owner(entry(), after: owner(answered: gone))
        next.adopt([next.shard(key)], epoch: 2)
        #expect((next.send(entry(revision: 1)) + run(&next)).offers.map(\.item.quiet) == [true])
    }

    @Test func anAlertThatIsOnItsWayAgainDoesNotSoundOnceMore() {
        var driver = owner(answered: gone)
        #expect((driver.send(entry(revision: 1)) + run(&driver)).offers.map(\.item.quiet) == [false])
        #expect((driver.send(entry(revision: 2)) + run(&driver)).offers.map(\.item.quiet) == [true])
    }

    @Test func aRefusalByOneOfTwoChannelsIsMadeUp() {
        var driver = owner(entry(also: ["B"]))
        driver.adopt([driver.shard(key)])
        driver.publish(CoreDriver.event("goal", key, alerts: true))
        let (item, places) = driver.commitAll().offers[0]
        driver.report((item, [places[0]]), .accepted)
        driver.report((item, [places[1]]), gone)
        let offers = (driver.send(entry(revision: 1, also: ["B"])) + run(&driver)).offers
        #expect(offers.map(\.item.quiet) == [true] && offers.first?.destinations == [places[1]])
    }

    @Test(arguments: [false, true]) func aRefusedStateThatStandsIsSentAgain(hasMoved: Bool) {
        var driver = owner(answered: gone)
        var later = CoreDriver.event("later", key)
        later.notBeforeMilliseconds = driver.now.wall + 600_000
        driver.publish(later)
        driver.commitAll()
        if hasMoved {
            driver = owner(entry(), after: driver)
            driver.adopt([driver.shard(key)], epoch: 2)
        }
        #expect(driver.wait(milliseconds: 30_000).contains(.channelLost(key)))
        #expect((driver.send(entry(revision: 1)) + run(&driver)).offered == ["goal"])
    }

    @Test func aRepeatedCreateDoesNotEndTheDoubt() {
        var driver = owner(answered: gone)
        driver.send(entry(keptUntil: 1))
        #expect(driver.wait(milliseconds: 30_000).contains(.channelLost(key)))
    }

    @Test func aChannelThatWasFoundWhileTheKeyHadNoOwnerGetsTheState() {
        var next = owner(entry(revision: 2, also: ["B"]), after: owner(answered: .accepted))
        let offers = (next.adopt([next.shard(key)], epoch: 2) + run(&next)).offers
        #expect(offers.map(\.item.quiet) == [true] && offers.first?.destinations.count == 2)
    }
}
