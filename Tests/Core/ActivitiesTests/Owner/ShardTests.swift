import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import Codes
import LiveActivity
import Testing
import Wire

/// Shards come and go, and each is committed by itself.
@Suite struct ShardTests {
    private let one = CoreDriver.activity("one")
    private let two = CoreDriver.activity("two")

    /// An owner of the shards of both activities, each followed by a token.
    private func owner(settings: OwnerSettings = OwnerSettings(apps: ["shop"])) -> OwnerDriver {
        var driver = OwnerDriver(settings: settings)
        driver.adopt([driver.shard(one), driver.shard(two)])
        driver.register("t1", one)
        driver.register("t2", two)
        driver.commitAll()
        return driver
    }

    // MARK: Coming and going

    @Test func onlyOwnedShardsAreServed() {
        var driver = OwnerDriver()
        #expect(driver.publish(CoreDriver.event("a", one)).refusals == ["shard-moves"])
        #expect(driver.register("t", one).refusals == ["shard-moves"])
        #expect(driver.send(.get(origin: 1, key: one, instance: nil)).refusals == ["shard-moves"])
        #expect(driver.send(.status(origin: 1, eventID: [1], key: one)).refusals == ["shard-moves"])
        #expect(driver.send(.showActivity(origin: 1, key: one)).refusals == ["shard-moves"])
        #expect(driver.uncommitted.isEmpty)
        driver.adopt([driver.shard(one)])
        #expect(driver.send(.get(origin: 1, key: one, instance: nil)).refusals == ["unknown-key"])
        #expect(driver.publish(CoreDriver.event("a", one)).refusals.isEmpty)
        #expect(driver.publish(CoreDriver.event("a", two)).refusals == ["shard-moves"])
    }

    @Test func whatIsLetGoIsForgottenAndComesBackWithItsRows() {
        var driver = owner()
        driver.publish(CoreDriver.event("a", one))
        let offers = driver.commitAll().offers
        let out = driver.relinquish([driver.shard(one)])
        #expect(out.withdrawn == [offers[0].item.keyHandle])
        #expect(driver.core.status.keyCount == 1 && driver.core.status.tokenCount == 1)
        #expect(driver.publish(CoreDriver.event("b", one)).refusals == ["shard-moves"])
        // Reports on what is in flight find nothing.
        #expect(driver.report(offers[0], .accepted).isEmpty)
        #expect(driver.core.counters.reportsUnmatched == 1)
        let again = driver.adopt([driver.shard(one)], epoch: 2) + driver.commitAll()
        #expect(driver.core.status.keyCount == 2 && driver.core.status.tokenCount == 2)
        #expect(driver.summary.unsettled == 1)
        #expect(again.offered == ["a"] && again.offers[0].item.keyHandle != offers[0].item.keyHandle)
        #expect(driver.report(offers[0], .accepted).isEmpty)
        #expect(driver.publish(CoreDriver.event("a", one)).acknowledgments.map(\.isRepeated) == [true])
    }

    /// Lanes that APNs does not let send may still hold the end of an instance that two others have followed.
    @Test func whatIsLetGoIsWithdrawnOfEveryInstance() {
        var driver = owner()
        var keyHandles: [UInt64] = []
        for instance: UInt32 in 1...3 {
            driver.publish(CoreDriver.event("e\(instance)", one, .end, instance: instance))
            for offer in driver.commitAll().offers {
                keyHandles.append(offer.item.keyHandle)
                driver.report(offer, .accepted)
            }
            driver.send(
                .register(
                    RegisterInput(
                        origin: driver.origin(), key: one, instance: instance + 1,
                        destination: CoreDriver.token("next\(instance)"))))
            driver.wait(milliseconds: 1_000)
        }
        #expect(keyHandles.count == 3)
        #expect(Set(driver.relinquish([driver.shard(one)]).withdrawn).isSuperset(of: keyHandles))
    }

    @Test func letGoAndAdoptedInAnyOrderTwice() {
        var driver = owner()
        let shard = driver.shard(one)
        #expect(driver.relinquish([7, 7, 4_096, 60_000]).isEmpty)
        driver.relinquish([shard, shard])
        #expect(driver.relinquish([shard]).isEmpty)
        driver.adopt([shard, shard], epoch: 3)
        #expect(driver.core.status.tokenCount == 2)
        // A shard that is already served is released first.
        driver.publish(CoreDriver.event("a", one))
        let out = driver.adopt([shard], epoch: 4)
        #expect(out.refusals == ["shard-moves"])
        #expect(driver.core.status.keyCount == 2)
    }

    @Test func versionsHaveTheEpochAndCountOn() {
        var driver = owner()
        driver.publish(CoreDriver.event("a", one))
        let first = driver.commitAll().acknowledgments[0].version
        driver.relinquish([driver.shard(one)])
        driver.adopt([driver.shard(one)], epoch: 5, replicaCount: 2)
        driver.publish(CoreDriver.event("b", one))
        driver.core.renew(driver.shard(one), epoch: 6, replicaCount: 1)
        driver.publish(CoreDriver.event("c", one))
        let acks = driver.commitAll().acknowledgments
        #expect(first == Version(epoch: 1, sequence: 1))
        #expect(acks.map(\.version) == [Version(epoch: 5, sequence: 2), Version(epoch: 6, sequence: 3)])
        #expect(acks.map(\.replicaCount) == [2, 1])
    }

    @Test func freshTimestampsHaveTheEpoch() {
        var driver = owner()
        driver.publish(CoreDriver.event("a", one))
        driver.commitAll()
        driver.relinquish([driver.shard(one)])
        driver.now = driver.now.advanced(byMilliseconds: 20_000)
        driver.adopt([driver.shard(one)], epoch: 5)
        driver.commitAll()
        guard case .state(let response)? = driver.send(.get(origin: 1, key: one, instance: nil)).replies.first else {
            return #expect(Bool(false))
        }
        #expect(response.record.version == Version(epoch: 5, sequence: 2))
    }

    // MARK: Commits

    @Test func shardWithoutReplicasHoldsUpNoOther() {
        var driver = owner()
        driver.publish(CoreDriver.event("a", one))
        driver.publish(CoreDriver.event("b", two))
        let out = driver.commit(driver.shard(two))
        #expect(out.acknowledgments.map(\.eventID) == [Array("b".utf8)])
        #expect(out.offered == ["b"])
        #expect(driver.core.heldBackCount == 2)
        let late = driver.commit(driver.shard(one))
        #expect(late.acknowledgments.map(\.eventID) == [Array("a".utf8)] && late.offered == ["a"])
        #expect(driver.core.heldBackCount == 0)
    }

    @Test func effectsOfAShardComeOutInTheirOrder() {
        var driver = owner()
        var batches: [UInt64] = []
        for name in ["a", "b", "c"] {
            driver.publish(CoreDriver.event(name, one))
            batches.append(driver.uncommitted.last!.batch)
        }
        let shard = driver.shard(one)
        #expect(driver.send(.committed(shard: shard, upTo: batches[0] - 1)).acknowledgments.isEmpty)
        let first = driver.send(.committed(shard: shard, upTo: batches[1]))
        #expect(first.acknowledgments.map(\.eventID) == [Array("a".utf8), Array("b".utf8)])
        // Neither a repeated commit nor another shard's commit releases anything.
        #expect(driver.send(.committed(shard: shard, upTo: batches[0])).isEmpty)
        #expect(driver.send(.committed(shard: driver.shard(two), upTo: batches[2])).isEmpty)
        #expect(driver.send(.committed(shard: 60_000, upTo: batches[2])).isEmpty)
        #expect(driver.send(.committed(shard: shard, upTo: batches[2])).acknowledgments.count == 1)
    }

    @Test func fullShardLeavesRoomForOthers() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.pendingRepliesPerShardMax = 3
        var driver = owner(settings: settings)
        for number in 0..<4 { driver.publish(CoreDriver.event("a\(number)", one)) }
        #expect(driver.publish(CoreDriver.event("more", one)).refusals == ["overloaded"])
        #expect(driver.publish(CoreDriver.event("b", two)).refusals.isEmpty)
        #expect(driver.commit(driver.shard(two)).acknowledgments.count == 1)
        driver.commit(driver.shard(one))
        #expect(driver.publish(CoreDriver.event("more", one)).refusals.isEmpty)
    }

    @Test func waitingCallersAreToldToAskAgain() {
        var driver = owner()
        driver.publish(CoreDriver.event("a", one))
        driver.publish(CoreDriver.event("b", two))
        driver.send(.get(origin: 77, key: one, instance: nil))
        let held = driver.core.heldBackCount
        let out = driver.relinquish([driver.shard(one)])
        #expect(out.refusals == ["shard-moves", "shard-moves"])
        guard case .refused(_, let retry)? = out.replies.first else { return #expect(Bool(false)) }
        #expect(retry == driver.core.settings.moveRetryMilliseconds)
        // The offer went with them; the other shard's effects are there.
        #expect(held == 5 && driver.core.heldBackCount == 2)
        #expect(driver.commitAll().acknowledgments.map(\.eventID) == [Array("b".utf8)])
    }

    @Test func onlyAcknowledgedEventsAreSaidToHaveMoved() {
        var driver = owner()
        driver.publish(CoreDriver.event("a", one, important: true))
        driver.commitAll()
        driver.publish(CoreDriver.event("b", one))
        #expect(driver.relinquish([driver.shard(one)]).outcomes == ["a accepted"])
    }

    @Test func aMovedEventMayHaveArrivedIfALaneHasIt() {
        var driver = owner()
        driver.publish(CoreDriver.event("a", one))
        driver.publish(CoreDriver.event("b", two, notBefore: CoreDriver.start + 60_000))
        driver.commitAll()
        let out = driver.relinquish([driver.shard(one), driver.shard(two)])
        #expect(out.receipts.map(\.mayHaveArrived) == [true, false])
    }

    @Test func eventsWithSubscribersGetTheFewReceiptsOfATurn() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.lastReceiptsPerTurn = 1
        var driver = OwnerDriver(settings: settings)
        let shards = [driver.shard(one), driver.shard(two)]
        driver.adopt(shards)
        driver.register("t2", two)
        driver.publish(CoreDriver.event("a", one))
        driver.publish(CoreDriver.event("b", two))
        driver.commitAll()
        #expect(driver.relinquish(shards).outcomes == ["b accepted"])
        #expect(driver.core.counters.receiptsLost == 1)
    }

    @Test func rowsOfTheTurnInWhichAShardGoesAreNotWritten() {
        var driver = owner()
        for (name, key) in [("a", one), ("b", two)] {
            driver.core.handle(.publish(CoreDriver.event(name, key)), now: driver.now)
        }
        driver.core.handoff.relinquish([driver.shard(one)])
        let out = driver.endTurn()
        #expect(out.refusals == ["shard-moves"])
        #expect(!out.writes.isEmpty && out.writes.allSatisfy { $0.shard == driver.shard(two) })
    }

    @Test func adoptedAgainInOneTurnStartsAfresh() {
        var driver = owner()
        let shard = driver.shard(one)
        driver.core.handle(.publish(CoreDriver.event("a", one)), now: driver.now)
        driver.core.handoff.relinquish([shard])
        _ = driver.core.loader.adopt(
            [Adoption(shard: shard, epoch: 2, rows: driver.rows(of: shard))], now: driver.now)
        driver.core.handle(.publish(CoreDriver.event("b", one)), now: driver.now)
        driver.endTurn()
        #expect(driver.commitAll().acknowledgments.map(\.version) == [Version(epoch: 2, sequence: 1)])
    }

    // MARK: Two shards

    private func both() -> (OwnerDriver, UInt16, UInt16) {
        var driver = OwnerDriver()
        let channel = CoreDriver.channel()
        let (first, second) = (driver.shard(channel), driver.shard(one))
        driver.adopt([first, second])
        driver.makeChannel(channel)
        driver.send(
            .publishToBoth(channel: CoreDriver.event("a", channel), activity: CoreDriver.event("a", one)))
        return (driver, first, second)
    }

    private func halves(_ effects: [OwnerEffect]) -> Int {
        effects.replies.count { if case .acknowledgedBoth = $0 { true } else { false } }
    }

    @Test(arguments: [false, true]) func responseForBothWaitsForBoth(isReversed: Bool) {
        var (driver, first, second) = both()
        if isReversed { swap(&first, &second) }
        #expect(halves(driver.commit(first)) == 0)
        #expect(halves(driver.commit(second)) == 1)
        #expect(driver.core.heldBackCount == 0)
    }

    @Test func responseForBothIsRefusedWhenEitherGoes() {
        for goesFirst in [true, false] {
            var (driver, first, second) = both()
            let out = driver.relinquish([goesFirst ? first : second]) + driver.commitAll()
            #expect(out.refusals == ["shard-moves"] && halves(out) == 0)
        }
        // Also when it is back before the other is committed: its part may be lost.
        var (driver, first, second) = both()
        driver.relinquish([second])
        driver.adopt([second], epoch: 2)
        let out = driver.commit(first) + driver.commitAll()
        #expect(out.refusals == ["shard-moves"] && halves(out) == 0)
    }

    @Test func eventForAKeyElsewhereIsTakenByNeither() {
        var driver = OwnerDriver()
        let channel = CoreDriver.channel()
        driver.adopt([driver.shard(channel)])
        driver.makeChannel(channel)
        let out = driver.send(
            .publishToBoth(channel: CoreDriver.event("a", channel), activity: CoreDriver.event("a", one)))
        #expect(out.refusals == ["shard-moves"] && driver.core.status.keyCount == 0)
    }

    // MARK: Disk and lease

    @Test func failedDiskRefusesEventsUntilItRecovers() {
        var driver = owner()
        driver.publish(CoreDriver.event("a", one))
        let batch = driver.uncommitted.last!.batch
        let failure = driver.send(.storeFailed(batch: batch))
        #expect(failure.refusals == ["not-stored"] && "\(failure)".contains("may still be sent"))
        #expect(driver.publish(CoreDriver.event("b", one)).refusals == ["not-stored"])
        #expect(driver.publish(CoreDriver.event("a", one)).refusals == ["not-stored"])
        // Copies elsewhere may commit it all the same, or the rows are written again.
        #expect(driver.commitAll().offered == ["a"])
        driver.send(.storeRecovered)
        #expect(driver.publish(CoreDriver.event("a", one)).acknowledgments.map(\.isRepeated) == [true])
    }

    @Test func nothingIsReleasedWithoutALease() {
        var driver = owner()
        driver.core.maySend = false
        driver.publish(CoreDriver.event("a", one))
        #expect(driver.commitAll().offers.isEmpty)
        #expect(driver.wait(milliseconds: 5_000).offers.isEmpty && driver.core.nextDeadline == nil)
        driver.core.maySend = true
        #expect(driver.core.nextDeadline != nil)
        #expect(driver.send(.tick).offered == ["a"])
    }

    @Test func channelThatBecomesKnownLateGetsTheState() {
        var driver = OwnerDriver()
        let channel = CoreDriver.channel()
        driver.adopt([driver.shard(channel)])
        driver.makeChannel(channel)
        driver.publish(CoreDriver.event("a", channel))
        driver.commitAll()
        driver.relinquish([driver.shard(channel)])
        driver.send(.channelChanged(key: channel, nil))
        let none = driver.adopt([driver.shard(channel)], epoch: 2) + driver.commitAll()
        #expect((none + driver.wait(milliseconds: 2_000)).offers.isEmpty)
        let out = driver.makeChannel(channel) + driver.commitAll() + driver.wait(milliseconds: 2_000)
        #expect(out.offered == ["a"])
    }

    @Test func stagesAreToldWhenTheyAreWanted() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.traces = true
        var driver = owner(settings: settings)
        let first = driver.publish(CoreDriver.event("a", one))
        #expect(first.stages.dropFirst() == [.admitted])
        let out = driver.commitAll()
        #expect(driver.report(out.offers[0], .accepted).stages == [.settled(.apnsAccepted)])
        var quiet = owner()
        #expect((quiet.publish(CoreDriver.event("a", one)) + quiet.commitAll()).stages.isEmpty)
    }

    @Test func whatHoldsAnEventUpIsTold() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.traces = true
        var driver = owner(settings: settings)
        let out = driver.publish(CoreDriver.event("a", one)) + driver.commitAll()
        #expect(driver.report(out.offers[0], .deferred(reason: "Shutdown")).stages == [.retried(reason: "Shutdown")])
        _ = driver.publish(CoreDriver.event("b", one)) + driver.commitAll()
        let stages = driver.wait(milliseconds: 120_000).stages
        #expect(stages.contains(.admittedAfter(.key)) && stages.contains(.timestampRenewed))
    }
}
