import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonRandomness
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonOwner

/// Starts as desired state: who is started, when, and with which state.
@Suite struct AudienceTests {
    private var stadium = Stadium()

    @Test mutating func overlappingTopicsReachEachDeviceOnceInItsLanguage() throws {
        var german = Stadium.fan("b", topics: ["red", "blue"])
        german.traits.language = Array("de-AT".utf8)
        stadium.add([Stadium.fan("a"), german, Stadium.fan("c", topics: ["green"]), Stadium.fan("d", token: false)])
        var start = Stadium.start(topics: ["red", "blue"])
        start.targets?.alerts = [.init(language: Array("de".utf8), json: Array(#"{"title":"Los","body":"b"}"#.utf8))]
        stadium.publish(start)
        stadium.run()
        #expect(stadium.started == ["a", "b"] && stadium.starts.map { $0.has("Los") } == [false, true])
        #expect(stadium.effects.outcomes == ["s apns_accepted"])
        let funnel = try #require(stadium.driver.show()?.funnel)
        #expect(
            [funnel.targeted, funnel.sent, funnel.accepted] == [3, 2, 2] && funnel.failed == ["no-start-token": 1])
        stadium.crash()
        #expect(stadium.driver.show()?.funnel == funnel)
    }

    @Test mutating func aFollowerWithActivitiesOffDoesNotMakeARepeatedStartNew() {
        var off = Stadium.fan("off")
        off.traits.activitiesEnabled = false
        stadium.add([Stadium.fan("a"), off])
        stadium.publish(Stadium.start())
        stadium.run()
        #expect(stadium.publish(Stadium.start("again")) == ["superseded"])
    }

    @Test mutating func followersCountAsWaitingUntilTheirStartsAreOffered() {
        stadium.add((0..<1_500).map { Stadium.fan("u\($0)", topics: [$0 % 3 == 0 ? "blue" : "red"]) })
        stadium.publish(Stadium.start(topics: ["red", "blue"]))
        stadium.wait(100)
        #expect(stadium.inLanes.count == 64)
        for _ in 0..<10 {
            let waiting = stadium.driver.core.status.waitingStarts(now: stadium.driver.now)[0] ?? 0
            #expect(waiting == 1_500 - stadium.inLanes.count - stadium.starts.count)
            stadium.respond()
            stadium.wait(100)
        }
        #expect(stadium.starts.count == 1_500)
    }

    @Test mutating func laterStartsAddToTheAudienceAndLeaveTheStateAlone() {
        stadium.add((0..<100).map { Stadium.fan("u\($0)") })
        stadium.publish(Stadium.start("s0", user: "u0"))
        stadium.publish(Stadium.event("goal"))
        for number in 1..<100 { #expect(stadium.publish(Stadium.start("s\(number)", user: "u\(number)")).isEmpty) }
        stadium.run()
        stadium.crash()
        stadium.run()
        #expect(stadium.starts.count == 100 && stadium.starts.dropFirst().allSatisfy { $0.has("state-goal") })
        #expect(stadium.publish(Stadium.start("again", user: "u99")) == ["superseded"])
        #expect(stadium.publish(Stadium.start("s0", user: "other")) == ["reused-id"])
        for event in [Stadium.start("s7", user: "u7"), Stadium.event("goal")] {
            #expect(stadium.send(.publish(event)).acknowledgments.map(\.isRepeated) == [true])
        }
        stadium.wait(3_600_000)
        #expect(stadium.driver.core.cards.records.plans.all.map(\.value.requests.count) == [1])
    }

    @Test(arguments: [false, true]) mutating func aLateSubscriberGetsTheNewestState(crashes: Bool) {
        stadium.publish(Stadium.start())
        stadium.publish(Stadium.event("goal"))
        stadium.wait(3_600_000)
        if crashes { stadium.crash() }
        stadium.add([Stadium.fan("a")])
        stadium.run()
        #expect(stadium.starts.map { $0.has("state-goal") } == [true])
        #expect(stadium.publish(Stadium.start("again")) == ["superseded"])
        stadium.publish(Stadium.event("over", .end))
        if crashes { stadium.crash() }
        stadium.add([Stadium.fan("b")])
        stadium.run()
        #expect(stadium.started == ["a"])
    }

    @Test(arguments: [14, 16], [false, true]) mutating func aLateTokenCountsForALimitedTime(
        minutes: Int64, byTopic: Bool
    ) {
        if byTopic { stadium.add([Stadium.fan("a", token: false)]) }
        stadium.publish(byTopic ? Stadium.start() : Stadium.start("s", user: "a"))
        stadium.run()
        stadium.crash()
        stadium.wait(minutes * 60_000)
        stadium.add([Stadium.fan("a")])
        stadium.run()
        #expect(stadium.started == (minutes < 15 ? ["a"] : []))
        #expect(stadium.publish(Stadium.start("again", user: "a")).isEmpty == (minutes > 15))
        stadium.run()
        #expect(stadium.started == ["a"])
    }

    @Test mutating func devicesThatRunOrHaveDismissedTheActivityAreNotStarted() {
        stadium.add(["a", "b", "c"].map { Stadium.fan($0) })
        stadium.reportToken(of: "a")
        stadium.reportToken(of: "b", end: .dismissed)
        stadium.publish(Stadium.start())
        stadium.run()
        stadium.reportToken(of: "c", end: .dismissed)
        stadium.crash()
        stadium.add([Stadium.fan("c", topics: []), Stadium.fan("c")])
        stadium.run()
        #expect(stadium.started == ["c"] && stadium.publish(Stadium.start("again", user: "c")) == ["dismissed"])
    }

    @Test(arguments: [false, true]) mutating func anUpdateNeitherCancelsNorBlocksAScheduledStart(overtakes: Bool) {
        stadium.add([Stadium.fan("a")])
        var start = Stadium.start("s", user: "a")
        start.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + 3_600_000)
        let events = [start, Stadium.event("gate")]
        for event in overtakes ? events.reversed() : events { #expect(stadium.publish(event).isEmpty) }
        stadium.crash()
        stadium.run()
        #expect(stadium.started.isEmpty)
        stadium.wait(3_600_000)
        stadium.run()
        #expect(stadium.starts.map { $0.has("state-gate") } == [true])
    }

    @Test mutating func topicStartsCountTowardsTheHourlyLimit() {
        stadium.add([Stadium.fan("a")])
        for number in 1...11 {
            var start = Stadium.start()
            start.key = CoreDriver.activity("match-\(number)")
            stadium.publish(start)
        }
        stadium.run()
        #expect(stadium.starts.count == 10 && stadium.effects.receipts.contains { $0.outcome.reason == "limited" })
    }

    @Test mutating func aCrashLosesOnlyTheWindowAndAHandoffNothing() throws {
        stadium.add((0..<3_000).map { Stadium.fan("u\($0)") })
        stadium.publish(Stadium.start())
        for _ in 0..<5 { stadium.wait(100) }
        #expect(stadium.inLanes.count == 64)
        stadium.crash()
        stadium.respond(count: 10)
        stadium.handOff()
        stadium.run()
        #expect(stadium.starts.count == 3_000 && Set(stadium.started).count == 3_000)
        let funnel = try #require(stadium.driver.show()?.funnel)
        #expect(funnel.unknown == 64 && funnel.accepted == 3_000 - 64 && !funnel.isInProgress)
        stadium.send(.forget(origin: 1, key: CoreDriver.activity()))
        #expect(!stadium.driver.disk.keys.contains { $0.kind == StoredKind.startPlan.rawValue })
    }

    @Test mutating func signingInDuringTheMatchBringsNoSecondCard() {
        var anonymous = Stadium.fan("a")
        anonymous.name.user = []
        stadium.add([anonymous])
        stadium.publish(Stadium.start())
        stadium.run()
        stadium.add([Stadium.fan("a", token: false)])
        stadium.add([Stadium.fan("a"), Stadium.fan("b")])
        stadium.run()
        #expect(stadium.started == ["a", "b"])
    }

    @Test mutating func aFanWhoseCardWasEndedBySigningOutGetsOneOnReturning() {
        stadium.add([Stadium.fan("a", os: "17")])
        stadium.publish(Stadium.start())
        stadium.run()
        stadium.driver.register("ta")
        stadium.reportToken(of: "a")
        stadium.wait(1_000)
        stadium.send(.devices(DeviceInput(origin: 1, .signOut(Stadium.fan("a").name, ends: true))))
        stadium.run()
        stadium.wait(3_600_000)
        stadium.add([Stadium.fan("a")])
        stadium.run()
        #expect(stadium.arrived.map(\.item.event) == [.start, .end, .start])
    }

    @Test mutating func aTopicStartCanBeRepeatedForDevicesThatItHasFailed() {
        stadium.add([Stadium.fan("a"), Stadium.fan("b", token: false)])
        stadium.publish(Stadium.start())
        stadium.run()
        #expect(stadium.publish(Stadium.start("early")) == ["superseded"])
        stadium.wait(3_600_000)
        stadium.add([Stadium.fan("b")])
        stadium.publish(Stadium.start("again"))
        stadium.run()
        #expect(stadium.started == ["a", "b"])
    }

    @Test mutating func aFanJoinsAMatchWhoseEndIsScheduled() {
        stadium.add([Stadium.fan("a"), Stadium.fan("b", topics: [])])
        stadium.publish(Stadium.start())
        var end = Stadium.event("over", .end)
        end.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + 3_600_000)
        stadium.publish(end)
        stadium.run()
        stadium.publish(Stadium.start("more", user: "b"))
        stadium.run()
        #expect(stadium.arrived.map(\.item.event) == [.start, .start])
    }

    @Test mutating func oldTokensAreRenewedAtAPace() {
        stadium.add((0..<500).map { Stadium.fan("u\($0)") })
        stadium.wait(40 * 86_400_000)
        stadium.publish(Stadium.start())
        stadium.effects = []
        stadium.run()
        let counts = stadium.effects.map { [$0].writes.count { $0.kind == StoredKind.deviceToken.rawValue } }
        #expect(counts.max() == 200 && counts.reduce(0, +) == 500)
    }

    @Test mutating func underALowBudgetFewStartsWaitInTheLanes() {
        stadium.add((0..<1_000).map { Stadium.fan("u\($0)") })
        stadium.publish(Stadium.start())
        for _ in 0..<60 {
            stadium.wait(100)
            stadium.respond(count: 5)
            #expect(stadium.inLanes.count <= 100)
        }
        #expect(stadium.starts.count == 300)
    }

    @Test mutating func theNextOwnerSkipsStartedDevicesQuickly() {
        stadium.add((0..<1_000).map { Stadium.fan("u\($0)") })
        stadium.publish(Stadium.start())
        stadium.run()
        stadium.driver.core.maySend = false
        stadium.add([Stadium.fan("last")])
        stadium.crash()
        #expect(stadium.inLanes.contains { $0.address == "last" })
    }

    @Test mutating func aLostPageStartsNobodyAgain() {
        stadium.add([Stadium.fan("a")])
        stadium.publish(Stadium.start())
        stadium.run()
        stadium.driver.disk = stadium.driver.disk.filter { StartRowKey($0.key.key)?.part != .names }
        stadium.crash()
        stadium.run()
        #expect(stadium.started == ["a"] && stadium.driver.summary.rowsUnreadable == 1)
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>) mutating func everyFollowerIsStartedExactlyOnce(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        var fans: Set<String> = []
        stadium.publish(Stadium.start())
        for step in 0..<60 {
            let user = "u\(random.next() % 40)"
            switch random.next() % 16 {
            case 0: stadium.crash()
            case 1: stadium.handOff()
            case 2: stadium.respond(.stale, count: 2)
            case 3: stadium.respond(.overloaded, count: 2)
            case 4: stadium.respond(.unknown, count: 1)
            case 5: stadium.respond(count: 3)
            case 6: stadium.publish(Stadium.start("s\(step)", user: user))
            case 7: stadium.publish(Stadium.start("s\(step)", topics: ["blue"]))
            case 8: stadium.publish(Stadium.event("e\(step)"))
            case 9, 10: stadium.wait(700)
            default:
                fans.insert(user)
                stadium.add([Stadium.fan(user, os: step % 2 == 0 ? "17" : "18", topics: ["red", "blue"])])
            }
        }
        stadium.run()
        #expect(stadium.started == fans.sorted())
        #expect(stadium.driver.show()?.funnel?.isInProgress == false)
    }

    @Test func aLateResponseToAFormerRunKeepsNoRecordOfThisRunOffTheDisk() {
        var stadium = Stadium()
        stadium.add([Stadium.fan("ann", os: "17.5"), Stadium.fan("ben", os: "17.5", topics: ["blue"])])
        stadium.publish(Stadium.start("first", topics: ["blue"]))
        for _ in 0..<20 { stadium.wait(100) }
        let former: [Stadium.Push] = stadium.inLanes
        stadium.inLanes = []
        stadium.publish(Stadium.event("over", .end))
        stadium.run()
        #expect(stadium.publish(Stadium.start("second")).isEmpty)
        for _ in 0..<20 { stadium.wait(100) }
        #expect(former.map(\.address) == ["ben"] && stadium.inLanes.map(\.address) == ["ann"])
        stadium.respond()
        stadium.add([Stadium.fan("cy", os: "17.5")])
        stadium.wait(100)
        // The response for Cy changes a page, which then waits for further changes.
        stadium.inLanes += former
        stadium.respond()
        stadium.add([Stadium.fan("dee", os: "17.5")])
        stadium.run()
        stadium.crash()
        stadium.run()
        #expect(stadium.started == ["ann", "ben", "cy", "dee"])
    }
}
