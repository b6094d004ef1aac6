import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonEvents
@testable import CarillonOwner

/// When a timeline's entries are published, and with what.
@Suite struct TimelineTests {
    private var parking: Stadium = .parking()
    private let paid: PublishInput = Stadium.event("paid").carrying(
        .at(600, "expiring", alert: "Soon"), .at(1_200, "expired", ends: true))

    @Test(arguments: [false, true]) mutating func eachEntryIsPublishedOnceAtItsTime(crashes: Bool) {
        parking.deliver(paid)
        for (second, expected) in [(600, ["paid"]), (1_200, ["paid", "expiring!"])] as [(Int64, [String])] {
            if crashes { parking.crash() }
            parking.wait(CoreDriver.start + second * 1_000 - 1 - parking.driver.now.wall.milliseconds)
            #expect(parking.inLanes.isEmpty && parking.states == expected)
            #expect(parking.driver.core.nextDeadline == parking.driver.now.boot + 1)
            parking.wait(1)
            #expect(parking.inLanes.map(\.item.priority) == [10])
            parking.run()
        }
        #expect(parking.states == ["paid", "expiring!", "expired."])
        #expect(parking.driver.show()?.timeline?.entries.map(\.id) == ["paid~1", "paid~2"])
        #expect(parking.entryResults == ["published", "published"] && parking.effects.receipts.count == 1)
    }

    @Test(arguments: [false, true]) mutating func aCrashWhileAnEntryIsPublishedAlertsOnce(isCommitted: Bool) {
        parking.deliver(paid)
        parking.driver.now.wall = WallTime(milliseconds: CoreDriver.start + 600_000)
        if isCommitted { parking.wait(0) } else { #expect(parking.driver.send(.tick).offers.isEmpty) }
        parking.crash()
        parking.run()
        #expect(parking.states.count { $0 == "expiring!" } == 1)
    }

    @Test mutating func aTimelineIsKeptReplacedAndCleared() {
        parking.deliver(paid)
        parking.deliver(Stadium.event("plain"))
        parking.visit(600)
        parking.deliver(Stadium.event("more").carrying(.at(900, alert: "Again"), .at(2_000, ends: true)))
        parking.deliver(Stadium.event("moved"))
        parking.visit(900, 1_200)
        parking.deliver(Stadium.event("free").carrying())
        parking.crash()
        parking.visit(2_000)
        #expect(parking.states == ["paid", "plain", "expiring!", "more", "moved", "moved!", "free"])
        #expect(parking.entryResults == nil)
    }

    @Test mutating func theNextInstanceInheritsNothing() {
        parking.deliver(paid)
        parking.deliver(Stadium.event("left", .end))
        #expect(parking.entryResults == nil)
        var next: PublishInput = Stadium.event("next").carrying(.at(100, ends: true))
        next.begins = true
        parking.deliver(next)
        parking.visit(100, 200)
        #expect(parking.entryResults == ["published"])
        (next.eventID, next.timeline) = ([1], nil)
        parking.deliver(next)
        #expect(parking.entryResults == nil && parking.driver.show()?.key.instance == 3)
    }

    @Test mutating func entriesTakeNeitherRevisionsNorRememberedIDs() {
        var first: PublishInput = Stadium.event("first")
        (first.revision, first.timeline) = (5, (1...16).map { .at(100 * $0, "\($0)") })
        parking.deliver(first)
        for number in 1...15 { parking.publish(Stadium.event("u\(number)")) }
        for number in 1...16 { parking.visit(100 * Int64(number)) }
        parking.crash()
        #expect(parking.send(.publish(first)).acknowledgments.map(\.isRepeated) == [true])
        #expect(parking.entryResults == Array(repeating: "published", count: 16))
        #expect(parking.publish(first.carrying(.at(9_000))) == ["reused-id"])
        (first.eventID, first.timeline) = ([1], nil)
        #expect(parking.publish(first).isEmpty)
        (first.eventID, first.revision) = ([2], 4)
        #expect(parking.publish(first) == ["superseded"])
    }

    @Test(arguments: [(320, "two!", "published"), (421, "two", "alert_late")] as [(Int64, String, String)])
    mutating func afterAnOutageOnlyTheLastDueEntryIsPublished(second: Int64, state: String, result: String) {
        parking.deliver(
            Stadium.event("u").carrying(
                .at(100, "one", alert: "a"), .at(200, "two"), .at(300, alert: "b"), .at(900, ends: true)))
        parking.driver.now.wall = WallTime(milliseconds: CoreDriver.start + second * 1_000)
        parking.crash()
        parking.run()
        #expect(parking.states == ["u", state] && parking.entryResults == ["skipped", "skipped", result, "pending"])
    }

    @Test(arguments: [nil, "Soon"]) mutating func anOverdueEntryDoesNotUndoANewerUpdate(alert: String?) {
        parking.deliver(Stadium.event("u").carrying(.at(100, "old", alert: alert)))
        parking.driver.now = parking.driver.now.advanced(byMilliseconds: 100_000)
        parking.deliver(Stadium.event("new"))
        #expect(parking.states == ["u", alert == nil ? "new" : "new!"])
    }

    /// It takes the state of the latest skipped entry that has one, unless an update has come since.
    @Test(arguments: [(nil, "two!"), (150, "two!"), (250, "new!")] as [(Int64?, String)])
    mutating func anOverdueEntryWithoutAStateTakesTheNewest(updatedAt: Int64?, state: String) throws {
        let plan = Stadium.event("u").carrying(.at(100, "one"), .at(200, "two"), .at(300, alert: "Soon"))
        parking.deliver(plan)
        parking.driver.core.maySend = false
        if let updatedAt {
            parking.driver.now = parking.driver.now.advanced(
                byMilliseconds: CoreDriver.start + updatedAt * 1_000 - parking.driver.now.wall.milliseconds)
            parking.driver.publishDurably(Stadium.event("new"))
        }
        parking.driver.now.wall = WallTime(milliseconds: CoreDriver.start + 310_000)
        parking.crash()
        parking.run()
        #expect(parking.states.last == state)
    }

    @Test mutating func aClockThatIsSetBackRepeatsNothing() {
        parking.deliver(paid)
        parking.visit(600)
        parking.driver.now.wall -= 300_000
        parking.visit(600, 1_190)
        #expect(parking.states == ["paid", "expiring!"])
        parking.visit(1_200)
        #expect(parking.states.last == "expired.")
    }

    @Test mutating func whatDoesNotFitBesideTheNewestStateIsLeftOut() {
        parking = .parking(LifecycleOptions(staleAfterSeconds: 60))
        let state = String(repeating: "x", count: 4_010)
        var large: PublishInput = Stadium.event(state)
        (large.eventID, large.lifecycle.staleAfterSeconds) = ([1], 0)
        parking.deliver(Stadium.event("u").carrying(.at(100, alert: "Soon")))
        parking.deliver(large)
        parking.visit(100)
        #expect(parking.states == ["u", state, state] && parking.entryResults == ["alert_too_large"])
        #expect(parking.arrived.last?.has("stale-date") == false)
    }

    @Test mutating func datesAndTheIdleEndCountFromTheEntries() {
        parking = .parking(LifecycleOptions(staleAfterSeconds: 60, endAfterIdleSeconds: 600))
        let (zero, day): (Int64, Int64) = (CoreDriver.start / 1_000, 86_400)
        parking.deliver(Stadium.event("u").carrying(.at(7_200, "a"), .at(5 * day, "b")))
        parking.deliver(Stadium.event("plain"))
        parking.visit(3_600, 7_200, day, 2 * day)
        parking.crash()
        parking.visit(3 * day, 4 * day, 5 * day, 5 * day + 590)
        #expect(parking.states == ["u", "plain", "a", "b"])
        for (push, since) in zip(parking.arrived, [7_200, 7_200, 5 * day, 5 * day]) {
            #expect(push.has(#""stale-date":\#(zero + since + 60)"#))
        }
        parking.visit(5 * day + 600)
        #expect(parking.states.last == "b.")
    }

    @Test mutating func pendingEntriesKeepAnActivityAndForgettingRemovesThem() {
        let day: Int64 = 86_400
        parking.deliver(Stadium.event("u").carrying(.at(10 * day, "a"), .at(20 * day, "b")))
        parking.visit(3 * day, 6 * day, 9 * day, 10 * day)
        #expect(parking.states == ["u", "a"])
        parking.send(.forget(origin: 1, key: CoreDriver.activity()))
        parking.visit(20 * day)
        #expect(parking.states == ["u", "a"] && parking.driver.disk.isEmpty)
    }

    @Test mutating func aFullClusterTakesNoLargerTimelineAndPublishesWhatIsDue() {
        parking.deliver(paid)
        parking.driver.core.memoryRoom = MemoryRoom(bytes: 0)
        var more: PublishInput = Stadium.event("more")
        more.timeline = (1...5).map { .at(100 * $0, "\($0)") }
        #expect(parking.publish(more) == ["memory-limit"])
        parking.deliver(more.carrying(.at(100, "expired", ends: true)))
        parking.visit(100)
        #expect(parking.states == ["paid", "more", "expired."])
    }

    @Test mutating func anUpdateIsNotScheduledBehindAnEntry() {
        parking.deliver(paid)
        var later: PublishInput = Stadium.event("later")
        later.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + 601_000)
        #expect(parking.publish(later) == ["bad-field"])
        later.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + 300_000)
        parking.deliver(later)
        parking.visit(300, 600)
        #expect(parking.states == ["paid", "later", "expiring!"])
    }

    @Test mutating func aChannelHasATimelineToo() {
        var event: PublishInput = paid
        event.key = CoreDriver.channel()
        parking.driver.makeChannel()
        parking.deliver(event)
        parking.crash()
        parking.visit(600, 1_200)
        #expect(parking.states == ["paid", "expiring!", "expired."])
        #expect(parking.arrived.allSatisfy { $0.destination.kind == .channel })
    }

    @Test func manyEntriesTakeSeveralTurnsWithoutAPause() {
        var driver = CoreDriver()
        for number in 0..<600 {
            var event: PublishInput = paid
            event.key = CoreDriver.activity("n\(number)")
            driver.core.handle(.publish(event), now: driver.now)
        }
        driver.wait(milliseconds: 0)
        driver.now = driver.now.advanced(byMilliseconds: 600_000)
        func fired() -> Int { driver.endTurn().writes.count { $0.kind == StoredKind.timeline.rawValue } }
        #expect(fired() == 512)
        #expect(driver.core.nextDeadline ?? .distantFuture <= driver.now.boot + 1)
        #expect(fired() == 88)
    }
}
