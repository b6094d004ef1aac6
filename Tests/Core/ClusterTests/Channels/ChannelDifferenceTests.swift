import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonTransfer
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonConsensus
@testable import CarillonCoordination
@testable import CarillonOwner

/// Channels that APNs has and no name, and channels of names that APNs has not.
@Suite struct ChannelDifferenceTests {
    private let key = CoreDriver.channel()

    private func respond(_ driver: inout NodeDriver, _ intent: UInt64, _ response: ChannelAnswer) -> [NodeEffect] {
        driver.manage(.answered(intent: intent, response: response)) + driver.commit()
    }

    private func place(_ id: String) -> [Destination] {
        [Destination(kind: .channel, app: 0, address: Array(id.utf8))]
    }

    /// An event that APNs refuses because it does not know the channel; what comes of it.
    private func refused(_ driver: inout NodeDriver, _ event: String) -> [NodeEffect] {
        let (item, destinations) = driver.publishDurably(CoreDriver.event(event, key)).offers[0]
        #expect(item.expirationSeconds == item.timestampSeconds + driver.settings.storedSeconds)
        return driver.report(
            item, destinations[0], .gone(status: 400, reason: "ChannelNotRegistered", sinceMilliseconds: nil))
    }

    /// The same, and the management host misses the channel for long enough; what comes of that.
    private func lost(_ driver: inout NodeDriver, _ event: String) -> [NodeEffect] {
        let out = refused(&driver, event)
        #expect(out.outcomes == ["\(event) failed"])
        var operations = out.operations
        for _ in 1...2 {
            // One answer could be wrong, and devices follow the channel.
            #expect(operations.map(\.operation) == [.read(channelID: Array("CH1".utf8))])
            let next = respond(&driver, operations[0].intent, .missing)
            guard next.operations.isEmpty else { return next }
            operations = driver.wait(milliseconds: 10_000).operations
        }
        return []
    }

    @Test func aLostChannelIsReportedUntilTheCoordinatorHasLooked() {
        var driver = OwnerDriver()
        driver.adopt([driver.shard(key)])
        driver.makeChannel(key)
        driver.publish(CoreDriver.event("full-time", key, .end))
        let gone = LaneReport.Outcome.gone(status: 400, reason: "ChannelNotRegistered", sinceMilliseconds: nil)
        #expect(driver.report(driver.commitAll().offers[0], gone).contains(.channelLost(key)))
        #expect(driver.wait(milliseconds: 30_000).contains(.channelLost(key)))
        driver.makeChannel(key, id: "CH2")
        #expect(!driver.wait(milliseconds: 60_000).contains(.channelLost(key)))
    }

    /// Found by seed 60136 of three nodes.
    @Test func theNextOwnerReportsALostChannelToo() {
        var driver = OwnerDriver()
        driver.adopt([driver.shard(key)])
        driver.makeChannel(key)
        driver.publish(CoreDriver.event("full-time", key, .end))
        let gone = LaneReport.Outcome.gone(status: 400, reason: "ChannelNotRegistered", sinceMilliseconds: nil)
        driver.report(driver.commitAll().offers[0], gone)
        driver.wait(milliseconds: 100)
        driver.commitAll()
        var next = OwnerDriver()
        next.tables = driver.tables
        next.makeChannel(key)
        next.adopt([next.shard(key)], epoch: 2)
        #expect(next.wait(milliseconds: 30_000).contains(.channelLost(key)))
        let late = next.core.inspector.lateStates(longerThan: 15_000, now: next.now)
        #expect(late.map(\.channels) == [1] && late.first?.reason == "ChannelNotRegistered")
        let again = next.makeChannel(key, id: "CH2") + next.wait(milliseconds: 5_000) + next.commitAll()
        for offer in again.offers { next.report(offer, .accepted) }
        #expect(next.core.status.ageOfNewestUnsent(now: next.now) == 0)
    }

    @Test func anEventThatReachesTheNewChannelHasNotFailedAnyMore() throws {
        var driver = CoreDriver()
        driver.makeChannel(key)
        let (item, places) = driver.publishDurably(CoreDriver.event("a", key)).offers[0]
        driver.report(item, places[0], .gone(status: 400, reason: "ChannelNotRegistered", sinceMilliseconds: nil))
        driver.makeChannel(key, id: "CH2")
        let again = try #require((driver.effects + driver.wait(milliseconds: 2_000)).offers.first)
        driver.report(again.item, again.destinations[0], .accepted)
        let asked = driver.send(.status(origin: 9, eventID: Array("a".utf8), key: key)) + driver.commit()
        guard case .status(let status)? = asked.replies.first else { throw Fault(.internalTrouble) }
        #expect(status.outcome == .apnsAccepted)
    }

    @Test func lostChannelIsReplacedAndItsKeyGoesOn() {
        var driver = NodeDriver()
        driver.makeChannel(key)
        let making = lost(&driver, "a")
        #expect(making.notices.contains(.channelLost(app: 0)))
        #expect(making.operations.map(\.operation) == [.create(.mostRecent)])
        #expect(driver.publishDurably(CoreDriver.event("b", key)).refusals.isEmpty)
        let made = respond(&driver, making.operations[0].intent, .created(channelID: Array("CH2".utf8)))
        #expect(made.notices.contains(.channelReplaced(key)))
        let offers = made.offers + driver.wait(milliseconds: 5_000).offers
        #expect(offers.map(\.destinations) == [place("CH2")] && offers[0].item.eventName == "b")
        guard case .channels(let all)? = driver.manage(.list(origin: 1, app: 0)).replies.first else {
            return #expect(Bool(false))
        }
        #expect(all.map(\.replacements) == [1])
    }

    /// APNs has lost the channel, and nobody can make another: its devices miss everything.
    @Test func whileAChannelIsReplacedItsStateIsMissed() {
        var driver = NodeDriver()
        driver.makeChannel()
        func work(_ out: [NodeEffect], _ created: ChannelAnswer) -> [NodeEffect] {
            var all = out
            for operation in out.operations {
                var response = created
                if case .read = operation.operation { response = .missing }
                let first = driver.manage(.answered(intent: operation.intent, response: response))
                all += work(first + driver.commit(), created)
            }
            return all
        }
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a", CoreDriver.channel())).offers[0]
        let lost = LaneReport.Outcome.gone(status: 400, reason: "ChannelNotRegistered", sinceMilliseconds: nil)
        _ = work(driver.report(item, destinations[0], lost), .unavailable(reason: "no way"))
        for _ in 0..<20 { _ = work(driver.wait(milliseconds: 1_000), .unavailable(reason: "no way")) }
        driver.publishDurably(CoreDriver.event("b", CoreDriver.channel()))
        for _ in 0..<20 { _ = work(driver.wait(milliseconds: 1_000), .unavailable(reason: "no way")) }
        #expect(driver.core.owner.status.ageOfNewestUnsent(now: driver.now) >= 40_000)
        let late = driver.core.owner.inspector.lateStates(longerThan: 15_000, now: driver.now).first
        #expect(late?.reason == "ChannelNotRegistered" && late?.waiting == 0, "no budget is to blame")
        let problems = driver.core.owner.status.channelProblems(now: driver.now)
        #expect(problems.first?.missing == 1 && problems.first?.firstMissing == CoreDriver.channel())
        var offers: [(item: PushItem, destinations: [Destination])] = []
        for _ in 0..<10 { offers += work(driver.wait(milliseconds: 1_000), .created(channelID: [0x43, 0x32])).offers }
        #expect(offers.map(\.item.eventName) == ["b"] && offers.first?.destinations.first?.address == [0x43, 0x32])
        driver.report(offers[0].item, offers[0].destinations[0], .accepted)
        #expect(driver.core.owner.status.ageOfNewestUnsent(now: driver.now) == 0)
        let after = driver.core.owner.status.channelProblems(now: driver.now).first
        #expect(after?.missing == 0 && after?.replaced == 1 && after?.lastReplaced == CoreDriver.channel())
    }

    @Test func aListSaysThatAChannelIsDoubted() {
        var driver = NodeDriver()
        driver.makeChannel(key)
        let out = refused(&driver, "a")
        _ = respond(&driver, out.operations[0].intent, .unavailable(reason: "no way"))
        guard case .channels(let all)? = driver.manage(.list(origin: 1, app: 0)).replies.first else {
            Issue.record("no list")
            return
        }
        #expect(all.map(\.isSuspected) == [true])
    }

    @Test func oneWrongResponseDoesNotPartDevicesFromTheirChannel() {
        var driver = NodeDriver()
        driver.makeChannel(key)
        let out = refused(&driver, "a")
        let there = respond(&driver, out.operations[0].intent, .policy(.mostRecent))
        let offers = there.offers + driver.wait(milliseconds: 5_000).offers
        #expect(offers.map(\.destinations) == [place("CH1")] && offers[0].item.eventName == "a")
        // Again at once: it waits a little before it asks APNs again.
        let again = driver.report(
            offers[0].item, offers[0].destinations[0],
            .gone(status: 400, reason: "ChannelNotRegistered", sinceMilliseconds: nil))
        #expect(again.operations.isEmpty)
        #expect(driver.wait(milliseconds: 1_000).operations.map(\.operation) == [.read(channelID: Array("CH1".utf8))])
    }

    /// APNs forgot all channels for some seconds: those that follow them must not be left behind.
    @Test func aChannelThatComesBackIsKept() {
        var driver = NodeDriver()
        driver.makeChannel(key)
        let first = refused(&driver, "a").operations
        #expect(respond(&driver, first[0].intent, .missing).operations.isEmpty)
        let second = driver.wait(milliseconds: 10_000).operations
        let there = respond(&driver, second[0].intent, .policy(.mostRecent))
        let offers = there.offers + driver.wait(milliseconds: 5_000).offers
        #expect(offers.map(\.destinations) == [place("CH1")] && offers[0].item.eventName == "a")
    }

    @Test func aReplacementThatIsRefusedIsTriedAgain() {
        var driver = NodeDriver()
        driver.makeChannel(key)
        let making = lost(&driver, "a").operations
        #expect(respond(&driver, making[0].intent, .refused(reason: "CannotCreateChannelConfig")).operations.isEmpty)
        #expect(driver.publishDurably(CoreDriver.event("b", key)).refusals.isEmpty)
        var again = driver.wait(milliseconds: 60_000).operations
        // Meanwhile the former channel is looked for.
        for case (let intent, .read) in again { again = respond(&driver, intent, .missing).operations }
        #expect(again.map(\.operation) == [.create(.mostRecent)])
        let made = respond(&driver, again[0].intent, .created(channelID: Array("CH2".utf8)))
        let offers = made.offers + driver.wait(milliseconds: 5_000).offers
        #expect(offers.map(\.destinations) == [place("CH2")] && offers[0].item.eventName == "b")
    }

    @Test(arguments: [ChannelAnswer.deleted, .missing, .refused(reason: "FeatureNotEnabled")])
    func whoeverWantsAKeyNoMoreNeedNotWaitForItsChannel(deleted: ChannelAnswer) throws {
        var driver = NodeDriver()
        driver.makeChannel(key)
        let making = lost(&driver, "a").operations
        _ = respond(&driver, making[0].intent, .refused(reason: "FeatureNotEnabled"))
        // APNs may have the lost channel after all.
        let asked = (driver.manage(.delete(origin: 5, app: 0, key: key)) + driver.commit()).operations
        #expect(asked.map(\.operation) == [.delete(channelID: Array("CH1".utf8))])
        let out = respond(&driver, try #require(asked.first).intent, deleted)
        #expect(out.replies == [.channelDeleted(wasKnown: true)])
        // A new channel of the name does not get the old one's state.
        driver.makeChannel(key, id: "CH2")
        #expect((driver.effects + driver.wait(milliseconds: 5_000)).offers.isEmpty)
    }

    @Test func theNextCoordinatorDoesNotReviveALostChannelThatCannotBeDeleted() throws {
        var driver = NodeDriver()
        driver.makeChannel(key)
        let making = lost(&driver, "a").operations
        _ = respond(&driver, making[0].intent, .refused(reason: "FeatureNotEnabled"))
        driver.manage(.delete(origin: 5, app: 0, key: key))
        driver.commit()
        driver.restart()
        let asked = driver.effects.operations + driver.commit().operations
        #expect(asked.map(\.operation) == [.delete(channelID: Array("CH1".utf8))])
        _ = respond(&driver, try #require(asked.first).intent, .refused(reason: "FeatureNotEnabled"))
        #expect(driver.core.state.channels.isEmpty)
    }

    /// The channel is replaced as if it were lost, and is there all the same.
    private func replaced() -> NodeDriver {
        var driver = NodeDriver()
        driver.makeChannel(key)
        let making = lost(&driver, "a").operations
        _ = respond(&driver, making[0].intent, .created(channelID: Array("CH2".utf8)))
        driver.wait(milliseconds: 5_000)
        return driver
    }

    /// Answers what is asked of APNs for some time: it has these channels. Returns where the newest event went.
    private func live(_ driver: inout NodeDriver, seconds: Int, _ there: [String]) -> Set<Destination> {
        var places: Set<Destination> = []
        for _ in 0..<seconds {
            var out = driver.wait(milliseconds: 1_000)
            while !out.isEmpty {
                places.formUnion(out.offers.flatMap(\.destinations))
                let asked = out.operations
                out = []
                for case (let intent, .read(let id)) in asked {
                    let isThere = there.contains(String(decoding: id, as: UTF8.self))
                    out += respond(&driver, intent, isThere ? .policy(.mostRecent) : .missing)
                }
            }
        }
        return places
    }

    @Test func whoeverFollowsAFormerChannelGetsEveryEvent() throws {
        for restarts in [false, true] {
            var driver = replaced()
            #expect(live(&driver, seconds: 40, ["CH1", "CH2"]) == Set(place("CH1") + place("CH2")))
            if restarts {
                driver.restart()
                // Settings may have changed, so it is looked for at once.
                let asked = driver.effects.operations
                #expect(asked.map(\.operation) == [.read(channelID: Array("CH1".utf8))])
                for (intent, _) in asked { _ = respond(&driver, intent, .policy(.mostRecent)) }
                // The state is sent again first.
                driver.wait(milliseconds: 3_000)
            }
            let next = driver.publishDurably(CoreDriver.event("b", key)).offers
            #expect(next.map { Set($0.destinations) } == [Set(place("CH1") + place("CH2"))])
            let asked = driver.manage(.compare(origin: 7, app: 0, isNext: false)).operations
            let ids = ["CH1", "CH2"].map { Array($0.utf8) }
            let listed = respond(&driver, try #require(asked.first).intent, .listed(ids))
            guard case .compared(let found)? = listed.replies.first else { return #expect(Bool(false)) }
            #expect(found.differences.map(\.formerlyOf) == [key.name])
            #expect(driver.manage(.discard(origin: 1, app: 0, channelID: ids[0])).refusals == ["bad-field"])
        }
    }

    /// The second one was made while the environment was wrong.
    @Test func aKeyGetsItsFormerChannelBackWhenItsOwnIsGone() throws {
        var driver = replaced()
        // The name has been doubted before, so the look waits a little.
        let looking = refused(&driver, "b").operations + driver.wait(milliseconds: 4_000).operations
        let searching = respond(&driver, try #require(looking.first).intent, .missing).operations
        #expect(searching.map(\.operation) == [.read(channelID: Array("CH1".utf8))])
        let there = respond(&driver, try #require(searching.first).intent, .policy(.mostRecent))
        #expect(there.notices.contains(.channelRestored(key)))
        let offers = there.offers + driver.wait(milliseconds: 5_000).offers
        // One answer could be wrong, so the second channel is served until a search misses it too.
        #expect(Set(offers.flatMap(\.destinations)) == Set(place("CH1") + place("CH2")))
        #expect(offers.allSatisfy { $0.item.eventName == "b" })
        #expect(live(&driver, seconds: 100, ["CH1"]).isEmpty)
        #expect(driver.core.owner.events.keys.channels.destinations(of: key, app: 0) == place("CH1"))
    }

    /// APNs denies every channel for minutes, new ones as well: each one more would be left over there.
    @Test func aChannelThatIsDeniedAtOnceIsNotReplacedAgainAndAgain() {
        var driver = replaced()
        var made: [Int] = []
        var out = driver.publishDurably(CoreDriver.event("b", key))
        for second in 0..<1_500 {
            while !out.isEmpty {
                let (offers, asked) = (out.offers, out.operations)
                out = []
                for offer in offers {
                    for destination in offer.destinations {
                        out += driver.report(
                            offer.item, destination,
                            .gone(status: 400, reason: "ChannelNotRegistered", sinceMilliseconds: nil))
                    }
                }
                for (intent, operation) in asked {
                    let isNew = operation == .create(.mostRecent)
                    if isNew { made.append(second) }
                    out += respond(&driver, intent, isNew ? .created(channelID: Array("N\(second)".utf8)) : .missing)
                }
            }
            out = driver.wait(milliseconds: 1_000)
        }
        #expect((1...2).contains(made.count) && made[0] >= 300, "\(made)")
        // Its first one is there again.
        #expect(live(&driver, seconds: 60, ["CH1"]).contains(place("CH1")[0]))
    }

    @Test func anOperatorGivesAKeyItsChannelBack() throws {
        var driver = replaced()
        let wish = driver.manage(.restore(origin: 4, app: 0, key: key, channelID: Array("CH1".utf8))).operations
        let out = respond(&driver, try #require(wish.first).intent, .policy(.mostRecent))
        guard case .channel(let summary, _)? = out.replies.first else { return #expect(Bool(false)) }
        #expect(summary.channelID == Array("CH1".utf8) && summary.replacements == 0)
        let next = driver.publishDurably(CoreDriver.event("b", key)).offers + driver.wait(milliseconds: 5_000).offers
        #expect(next.last.map { Set($0.destinations) } == Set(place("CH1") + place("CH2")))
        let gone = driver.manage(.restore(origin: 5, app: 0, key: key, channelID: Array("CH9".utf8))).operations
        #expect(respond(&driver, try #require(gone.first).intent, .missing).refusals == ["bad-field"])
    }

    @Test func formerChannelsGoWithTheirKey() throws {
        var driver = replaced()
        let own = (driver.manage(.delete(origin: 5, app: 0, key: key)) + driver.commit()).operations
        #expect(own.map(\.operation) == [.delete(channelID: Array("CH2".utf8))])
        let former = respond(&driver, try #require(own.first).intent, .deleted) + driver.wait(milliseconds: 1_000)
        #expect(former.operations.map(\.operation) == [.delete(channelID: Array("CH1".utf8))])
        let busy = respond(&driver, try #require(former.operations.first).intent, .unavailable(reason: "busy"))
        let again = (busy + driver.wait(milliseconds: 5_000)).operations
        #expect(again.map(\.operation) == [.delete(channelID: Array("CH1".utf8))])
        // One that APNs will never delete does not keep the name.
        _ = respond(&driver, try #require(again.first).intent, .refused(reason: "BadChannelId"))
        #expect(driver.manage(.list(origin: 6, app: 0)).replies == [.channels([])])
    }

    /// A change of coordinator between two entries would leave the restored channel in no row.
    @Test func aRestoreIsOneEntryOfTheLog() throws {
        var driver = replaced()
        let wish = driver.manage(.restore(origin: 4, app: 0, key: key, channelID: Array("CH1".utf8))).operations
        let before = try #require(driver.core.consensus?.lastIndex)
        _ = respond(&driver, try #require(wish.first).intent, .policy(.mostRecent))
        #expect(driver.core.consensus?.lastIndex == before + 1)
    }

    @Test func aChangeOfChannelsIsCheckedSoonHoweverRareSearchesWere() throws {
        var driver = replaced()
        // The third search is followed by a pause of eight minutes.
        _ = live(&driver, seconds: 200, ["CH2"])
        let wish = driver.manage(.restore(origin: 4, app: 0, key: key, channelID: Array("CH1".utf8))).operations
        _ = respond(&driver, try #require(wish.first).intent, .policy(.mostRecent))
        #expect(driver.wait(milliseconds: 30_000).operations.map(\.operation) == [.read(channelID: Array("CH2".utf8))])
    }

    @Test func comparingShowsBothDirectionsAndChangesNothing() {
        var driver = NodeDriver()
        for number in 0..<3 { driver.makeChannel(CoreDriver.channel("\(number)"), id: "CH\(number)") }
        let asked = driver.manage(.compare(origin: 7, app: 0, isNext: false)).operations
        #expect(asked.map(\.operation) == [.list])
        let ids = ["OTHER", "CH2", "CH0"].map { Array($0.utf8) }
        guard case .compared(let found)? = respond(&driver, asked[0].intent, .listed(ids)).replies.first else {
            return #expect(Bool(false))
        }
        #expect(found.differences.map(\.channelID) == [Array("CH1".utf8), Array("OTHER".utf8)])
        #expect(found.differences.map(\.known?.name) == ["1", nil])
        // The next page is of the same comparison.
        #expect(driver.manage(.compare(origin: 8, app: 0, isNext: true)).replies == [.compared(found)])
        #expect(driver.uncommitted.isEmpty)
    }

    @Test func discardingNeverHitsAChannelThatAKeyHas() {
        var driver = NodeDriver()
        driver.makeChannel(key)
        let mine = driver.manage(.discard(origin: 1, app: 0, channelID: Array("CH1".utf8)))
        #expect(mine.refusals == ["bad-field"] && mine.operations.isEmpty)
        // Asked for while the channel is being made, and looked at when it is.
        let making = driver.manage(.create(origin: 2, app: 0, key: CoreDriver.channel("b"), policy: .none))
        let intent = (making + driver.commit()).operations[0].intent
        driver.manage(.discard(origin: 3, app: 0, channelID: Array("CH2".utf8)))
        let made = respond(&driver, intent, .created(channelID: Array("CH2".utf8)))
        #expect(made.refusals == ["bad-field"] && made.operations.isEmpty)
        let other = driver.manage(.discard(origin: 4, app: 0, channelID: Array("OTHER".utf8))).operations
        #expect(other.map(\.operation) == [.delete(channelID: Array("OTHER".utf8))])
        #expect(respond(&driver, other[0].intent, .deleted).replies == [.channelDeleted(wasKnown: true)])
    }
}
