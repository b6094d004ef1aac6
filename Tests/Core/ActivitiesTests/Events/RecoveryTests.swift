import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import Codes
import LiveActivity
import Testing
import Wire

/// Restarts, and why a replay never rings.
@Suite struct RecoveryTests {
    private func following() -> CoreDriver {
        var driver = CoreDriver()
        driver.register("t1")
        return driver
    }

    @Test func alertLeavesOnlyWithItsIntentDurable() {
        var driver = following()
        let out = driver.publish(CoreDriver.event("goal", alerts: true))
        #expect(out.offers.isEmpty)
        #expect(driver.uncommitted.flatMap(\.writes).contains { $0.kind == StoredKind.intent.rawValue })
        let offers = driver.commit().offers
        #expect(offers.map(\.item.quiet) == [false])
    }

    @Test func alertWithoutIntentMaySoundAfterARestart() {
        var driver = following()
        driver.publishDurably(CoreDriver.event("first"))
        // Stored, but its key is not due: no intent.
        driver.publishDurably(CoreDriver.event("goal", alerts: true))
        driver.restart()
        let offers = driver.commit().offers + driver.wait(milliseconds: 1_000).offers
        #expect(offers.map(\.item.eventName) == ["goal"])
        #expect(offers.map(\.item.quiet) == [false])
        #expect(driver.summary.unsettled == 1 && driver.summary.quieted == 0)
    }

    @Test(arguments: [500, 20_000] as [Int64])
    func alertWithIntentAndWithoutOutcomeIsSentAgainQuietly(pause: Int64) {
        var driver = following()
        driver.publishDurably(CoreDriver.event("goal", alerts: true))
        driver.restart(afterMilliseconds: pause)
        #expect(driver.summary.quieted == 1)
        let offers = driver.effects.offers + driver.commit().offers
        #expect(offers.map(\.item.eventName) == ["goal"])
        #expect(offers.map(\.item.quiet) == [true])
        // Also after a second crash.
        driver.restart(afterMilliseconds: pause)
        #expect((driver.effects.offers + driver.commit().offers).map(\.item.quiet) == [true])
    }

    @Test func alertThatAFormerOwnerMayHaveSentIsNotCalledUnsent() {
        var driver = following()
        driver.publishDurably(CoreDriver.event("goal", alerts: true, expiresAt: driver.now.wall.milliseconds + 5_000))
        driver.restart(afterMilliseconds: 20_000)
        let out = driver.effects + driver.commit() + driver.wait(milliseconds: 1_000)
        #expect(out.outcomes == ["goal unknown"])
    }

    @Test func freshVersionOfAnAlertThatMayHaveArrivedIsQuiet() {
        var driver = following()
        let (item, destinations) = driver.publishDurably(CoreDriver.event("goal", alerts: true)).offers[0]
        driver.now = driver.now.advanced(byMilliseconds: 12_000)
        let again = driver.report(item, destinations[0], .stale, mayHaveArrived: true).offers
        #expect(again.map(\.item.quiet) == [true])
    }

    @Test func freshVersionOfAnAlertThatNeverLeftSounds() {
        var driver = following()
        let (item, destinations) = driver.publishDurably(CoreDriver.event("goal", alerts: true)).offers[0]
        driver.now = driver.now.advanced(byMilliseconds: 12_000)
        let again = driver.report(item, destinations[0], .stale).offers
        #expect(again.map(\.item.quiet) == [false])
        // The intent of its first version holds for the fresh one too.
        driver.restart(afterMilliseconds: 500)
        #expect((driver.effects.offers + driver.commit().offers).map(\.item.quiet) == [true])
    }

    /// Else a take-over of many such names would write all of them anew.
    @Test func recordThatNobodyFollowsIsNotWrittenAgain() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("goal"))
        driver.restart(afterMilliseconds: 60_000)
        #expect(driver.summary.unsettled == 1)
        driver.wait(milliseconds: 2_000)
        #expect(driver.uncommitted.isEmpty && driver.core.counters.timestampRenewed == 0)
        // A token that registers later still gets a fresh timestamp.
        let offers = driver.register("t1").offers + driver.wait(milliseconds: 2_000).offers
        #expect(offers.map(\.item.eventName) == ["goal"])
        #expect(offers.allSatisfy { $0.item.timestampSeconds >= driver.now.wall.seconds - 2 })
    }

    @Test func manyRecordsAreReleasedOverSeveralTurns() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.releasesPerTurn = 3
        var driver = CoreDriver(settings: settings)
        for number in 0..<7 {
            let key = CoreDriver.activity("order\(number)")
            driver.register("t\(number)", key)
            driver.publishDurably(CoreDriver.event("e\(number)", key))
        }
        driver.restart()
        let turns = (0..<4).map { _ in
            defer { driver.send(.tick) }
            return driver.effects.offers.count
        }
        #expect(turns == [3, 3, 1, 0])
    }

    @Test func largeAudiencesAreReleasedInTurnsOfTheirOwn() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.subscribersPerTurn = 150
        var driver = CoreDriver(settings: settings)
        for (number, size) in [160, 110, 110, 1, 1].enumerated() {
            let key = CoreDriver.activity("match\(number)")
            for token in 0..<size { driver.register("t\(number)-\(token)", key) }
            driver.publishDurably(CoreDriver.event("e\(number)", key))
        }
        driver.restart()
        let turns = (0..<4).map { _ in
            defer { driver.send(.tick) }
            return driver.effects.offers.map(\.destinations.count)
        }
        #expect(turns.joined().sorted() == [1, 1, 110, 110, 160])
        #expect(turns.allSatisfy { $0.dropLast().reduce(0, +) < 150 })
    }

    @Test func settledRecordIsNotSentAgain() {
        var driver = following()
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], .accepted)
        driver.restart()
        #expect(driver.summary.records == 1 && driver.summary.unsettled == 0)
        #expect((driver.effects.offers + driver.wait(milliseconds: 5_000).offers).isEmpty)
    }

    @Test func uncommittedEventIsForgottenAndItsIDIsNew() {
        var driver = following()
        driver.publish(CoreDriver.event("a"))
        driver.restart()
        driver.commit()
        #expect(driver.summary.records == 0)
        let out = driver.publishDurably(CoreDriver.event("a"))
        #expect(out.acknowledgments.map(\.isRepeated) == [false])
        #expect(out.offers.count == 1)
    }

    @Test func importantBesideANewerOneSurvivesWhenNeitherHasLeft() {
        var driver = following()
        driver.publishDurably(CoreDriver.event("first"))
        driver.publishDurably(CoreDriver.event("goal", alerts: true, important: true))
        driver.publishDurably(CoreDriver.event("ball"))
        driver.restart(afterMilliseconds: 30_000)
        #expect(driver.summary.importants == 1)
        let sent = driver.deliver(driver.effects + driver.commit(), seconds: 3)
        #expect(sent.map(\.eventName) == ["goal", "ball"] && sent.map(\.quiet) == [false, false])
        #expect(sent[0].timestampSeconds < sent[1].timestampSeconds)
    }

    @Test func importantThatMayHaveLeftDoesNotFollowANewerState() {
        var driver = following()
        driver.publishDurably(CoreDriver.event("first"))
        driver.publishDurably(CoreDriver.event("goal", alerts: true, important: true))
        driver.publishDurably(CoreDriver.event("ball"))
        driver.wait(milliseconds: 1_000)  // the goal is released
        driver.restart(afterMilliseconds: 30_000)
        var out = driver.effects + driver.commit()
        for _ in 0..<3 { out += driver.wait(milliseconds: 1_000) }
        #expect(out.offers.map(\.item.eventName) == ["ball"])
        guard
            case .status(let response)? =
                driver.send(.status(origin: 1, eventID: Array("goal".utf8), key: CoreDriver.activity())).replies.first
        else { return #expect(Bool(false)) }
        #expect(response.outcome == .unknown)
    }

    @Test func startIsSentAtMostOnce() {
        var driver = CoreDriver()
        let start = driver.registerStart("phone", "s1")
        let offers = driver.publishDurably(CoreDriver.start("s")).offers
        #expect(offers.map(\.destinations) == [[start]])
        driver.restart()
        #expect(driver.summary.startsUnknown == 1)
        #expect((driver.effects.offers + driver.wait(milliseconds: 5_000).offers).isEmpty)
        let again = driver.publishDurably(CoreDriver.start("s"))
        #expect(again.acknowledgments.map(\.outcome) == [.unknown])
    }

    @Test func unreadableRowsAreLeftOutAndNamed() {
        let core = OwnerCore(settings: OwnerSettings(apps: ["shop"]))
        let name = Array(CoreDriver.activity().nameBytes)
        let shard = core.shard(of: CoreDriver.activity())
        var rows: [(kind: UInt8, key: [UInt8], value: [UInt8])] = [
            (1, name, [1, 2, 3]), (1, name, [9, 2, 3]), (99, name, [1]),
        ]
        for kind in StoredKind.allCases { rows.append((kind.rawValue, [7], [])) }
        let summary = core.loader.adopt(
            [Adoption(shard: shard, epoch: 1, rows: rows.map(RowContent.init(kind:key:value:)))],
            now: Moment(wallMilliseconds: 1, bootMilliseconds: 1))
        var out: [OwnerEffect] = []
        core.takeEffects(into: &out)
        let codes = out.compactMap { effect -> Code? in
            if case .notice(.rowLeftOut(shard, let fault)) = effect { fault.code } else { nil }
        }
        #expect(Array(codes.prefix(3)) == [.rowUnreadable, .rowTooNew, .rowUnknown])
        #expect(codes.count == rows.count && summary.rowsUnreadable == rows.count && summary.records == 0)
    }

    @Test func rowsInANewerFormAreCountedWhileTheirShardIsServed() {
        let core = OwnerCore(settings: OwnerSettings(apps: ["shop"]))
        let newest: [(kind: StoredKind, layout: UInt8)] = [(.record, 8), (.token, 2), (.intent, 1), (.startTimes, 2)]
        var rows: [(kind: UInt8, key: [UInt8], value: [UInt8])] = []
        for (kind, layout) in newest {
            rows.append((kind.rawValue, [7], [layout]))
            rows.append((kind.rawValue, [8], [layout + 1]))
        }
        let summary = core.loader.adopt(
            [Adoption(shard: 5, epoch: 1, rows: rows.map(RowContent.init(kind:key:value:)))],
            now: Moment(wallMilliseconds: 1, bootMilliseconds: 1))
        #expect(summary.rowsUnreadable == 8 && core.loader.rowsTooNew == 4)
        core.handoff.relinquish([5])
        #expect(core.loader.rowsTooNew == 0)
    }

    // MARK: Disk trouble

    @Test func recordWhoseIntentIsSlowIsNotPassedByTheNext() {
        var driver = following()
        driver.publishDurably(CoreDriver.event("first"))
        driver.publishDurably(CoreDriver.event("goal", alerts: true, important: true))
        driver.publishDurably(CoreDriver.event("e", CoreDriver.activity(), .end, alerts: true))
        // The goal is released, its intent is under way for more than a second.
        driver.now = driver.now.advanced(byMilliseconds: 1_000)
        #expect(driver.send(.tick).offers.isEmpty)
        driver.now = driver.now.advanced(byMilliseconds: 1_000)
        #expect(driver.send(.tick).offers.isEmpty)
        #expect(driver.commit().offers.map(\.item.eventName) == ["goal", "e"])
    }
}
