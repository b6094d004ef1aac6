import CarillonCards
import CarillonCoreFixtures
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonOwner

/// What was acknowledged for the future is sent once after a disaster, or is named as lost. Times are in minutes.
@Suite struct PlanRecoveryTests {
    enum Disaster: CaseIterable {
        case acceptedLoss, snapshot, backup
    }

    private var site = Stadium()
    /// What the last import has named.
    private var named: [String] = []

    init() { site.add([Stadium.fan("aa"), Stadium.fan("bb")]) }

    private static func time(_ minute: Int64) -> Int64 { CoreDriver.start + minute * 60_000 }

    private var lost: [String] {
        let keyState: KeyState? = site.driver.core.events.keys.states[CoreDriver.activity()]
        return (keyState.map { site.driver.core.cards.lostPlans(of: $0) } ?? []).map { "\($0.kind) \($0.id)" }
    }

    @discardableResult private mutating func schedule(_ event: PublishInput, at minute: Int64) -> [Bool] {
        var event: PublishInput = event
        event.notBeforeMilliseconds = WallTime(milliseconds: Self.time(minute))
        return site.send(.publish(event)).acknowledgments.map(\.isRepeated)
    }

    private mutating func register(_ token: String) {
        site.send(.register(RegisterInput(origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token(token))))
    }

    private mutating func advance(to minute: Int64) {
        site.wait(Self.time(minute) - site.driver.now.wall.milliseconds)
        site.run()
    }

    private mutating func restore(_ lines: [[UInt8]], isDryRun: Bool = false) throws {
        let result: ImportResult = try site.importResult(lines, isDryRun: isDryRun)
        #expect(result.lines.refused == 0)
        named = result.plans.map { "\($0.isLost ? "lost" : "revived") \($0.plan.id)" }.sorted()
    }

    /// The cluster is back at `minute`, and then fails over once.
    private mutating func suffer(_ disaster: Disaster, until minute: Int64) throws {
        let pause: Int64 = Self.time(minute) - site.driver.now.wall.milliseconds
        if disaster == .backup {
            let (lines, now): ([[UInt8]], Moment) = (try site.export(), site.driver.now)
            site = Stadium()
            site.driver.now = now.advanced(byMilliseconds: pause)
            try restore(lines)
        } else {
            site.driver.recover(afterMilliseconds: pause, isRestored: disaster == .snapshot)
        }
        site.arrived = []
        site.run()
        site.crash()
        site.run()
    }

    @Test(arguments: Disaster.allCases) mutating func aStartIsKeptOrNamed(disaster: Disaster) throws {
        schedule(Stadium.start("kept", user: "aa"), at: 20)
        schedule(Stadium.start("due", user: "bb"), at: 5)
        try suffer(disaster, until: 10)
        #expect(site.arrived.isEmpty && lost == ["start due"])
        if disaster == .backup { #expect(named == ["lost due", "revived kept"]) }
        advance(to: 20)
        #expect(site.started == ["aa"] && lost == ["start due"])
        #expect(schedule(Stadium.start("due", user: "bb"), at: 30) == [false])
        site.crash()
        #expect(schedule(Stadium.start("due", user: "bb"), at: 30) == [true] && lost.isEmpty)
        advance(to: 30)
        #expect(site.started == ["aa", "bb"])
    }

    /// The new start survives a second disaster, although an earlier one had its ID.
    @Test(arguments: Disaster.allCases, ["s", "other"])
    mutating func aLostStartIsPublishedAgain(disaster: Disaster, id: String) throws {
        schedule(Stadium.start("s"), at: 5)
        try suffer(disaster, until: 10)
        #expect(lost == ["start s"])
        var again: PublishInput = Stadium.start(id)
        again.payload = Stadium.start("new").payload
        #expect(schedule(again, at: 30) == [false] && lost.isEmpty)
        try suffer(.backup, until: 20)
        #expect(named == ["revived \(id)"] && lost.isEmpty)
        advance(to: 30)
        #expect(site.started == ["aa", "bb"] && site.starts.allSatisfy { $0.has("state-new") })
    }

    @Test(arguments: Disaster.allCases, [EventKind.update, .end])
    mutating func aScheduledEventIsKeptWithoutTheStateBeforeIt(disaster: Disaster, kind: EventKind) throws {
        register("0a")
        site.publish(Stadium.event("now"))
        site.run()
        schedule(Stadium.event("later", kind), at: 20)
        try suffer(disaster, until: 10)
        register("0b")
        site.run()
        #expect(site.arrived.isEmpty && lost.isEmpty)
        advance(to: 20)
        #expect(site.arrived.map(\.address).sorted() == ["0a", "0b"])
        #expect(site.arrived.allSatisfy { $0.has("state-later") })
    }

    @Test(arguments: Disaster.allCases, [EventKind.update, .end])
    mutating func anEventThatFellDueIsNamed(disaster: Disaster, kind: EventKind) throws {
        register("0a")
        schedule(Stadium.event("due", kind), at: 5)
        try suffer(disaster, until: 10)
        #expect(site.arrived.isEmpty && lost == ["\(kind.name) due"])
        if disaster == .backup { #expect(named == ["lost due"]) }
        #expect(schedule(Stadium.event("due", kind), at: 5) == [false])
        site.run()
        #expect(site.arrived.map(\.address) == ["0a"] && lost.isEmpty)
    }

    /// Publishes an update with entries at these minutes. Returns whether it was a repeat.
    @discardableResult private mutating func plan(_ id: String, at minutes: [Int64]) -> [Bool] {
        var event: PublishInput = Stadium.event(id)
        event.timeline = minutes.map {
            TimelineEntry(atMilliseconds: Self.time($0), payload: Stadium.event("\($0)").payload)
        }
        defer { site.run() }
        return site.send(.publish(event)).acknowledgments.map(\.isRepeated)
    }

    @Test(arguments: Disaster.allCases) mutating func aTimelineKeepsItsFutureEntries(disaster: Disaster) throws {
        register("0a")
        plan("t", at: [5, 20])
        try suffer(disaster, until: 10)
        #expect(site.arrived.isEmpty && lost == ["timeline t~1"])
        if disaster == .backup { #expect(named == ["lost t~1", "revived t~2"]) }
        advance(to: 20)
        #expect(site.arrived.map { $0.has("state-20") } == [true] && lost == ["timeline t~1"])
        #expect(plan("t", at: [5, 20]) == [true] && lost == ["timeline t~1"])
        #expect(plan("again", at: [30]) == [false] && lost.isEmpty)
        advance(to: 30)
        #expect(site.arrived.last?.has("state-30") == true)
    }

    @Test(arguments: Disaster.allCases) mutating func aStartStaysARepeatWhenItsEntryIsLost(disaster: Disaster) throws {
        var start: PublishInput = Stadium.start("s", user: "aa").carrying(.at(300, "x"), .at(1_200, ends: true))
        start.replaces = true
        site.deliver(start)
        try suffer(disaster, until: 10)
        site.deliver(Stadium.event("newer"))
        #expect(site.send(.publish(start)).acknowledgments.map(\.isRepeated) == [true])
        site.run()
        #expect(site.started.isEmpty && lost == ["timeline s~1"])
    }

    @Test(arguments: Disaster.allCases) mutating func aTimelinesEndIsNamedAsAnEnd(disaster: Disaster) throws {
        register("0a")
        site.deliver(Stadium.event("t").carrying(.at(200, "soon"), .at(300, ends: true)))
        let lines: [[UInt8]] = try site.export()
        try suffer(disaster, until: 10)
        #expect(lost == ["timeline t~1", "end t~2"])
        #expect(try site.importResult(lines, isDryRun: false).plans.map(\.plan.kind) == [.timeline, .end])
        site.deliver(Stadium.event("over", .end))
        #expect(site.arrived.map(\.item.event) == [.end] && lost.isEmpty)
    }

    @Test(arguments: Disaster.allCases, [true, false])
    mutating func aReminderTakesTheStateThatSurvived(disaster: Disaster, isStart: Bool) throws {
        register("0a")
        let event: PublishInput = isStart ? Stadium.start("paid", user: "aa") : Stadium.event("paid")
        site.deliver(event.carrying(.at(1_200, alert: "Soon")))
        try suffer(disaster, until: 10)
        #expect(site.arrived.isEmpty)
        advance(to: 20)
        #expect(site.states == ["paid!"] && lost.isEmpty)
    }

    @Test(arguments: Disaster.allCases) mutating func anEndTakesNoStateThatSurvived(disaster: Disaster) throws {
        register("0a")
        site.deliver(Stadium.event("paid").carrying(.at(1_200, ends: true)))
        try suffer(disaster, until: 10)
        advance(to: 20)
        #expect(site.states == ["."])
    }

    @Test(arguments: Disaster.allCases) mutating func aLostStartOutlastsItsTimeline(disaster: Disaster) throws {
        schedule(Stadium.start("s", user: "aa").carrying(.at(1_200, ends: true)), at: 5)
        try suffer(disaster, until: 10)
        advance(to: 20)
        #expect(site.entryResults == ["published"] && lost == ["start s"])
        #expect(schedule(Stadium.start("s", user: "aa"), at: 30) == [false] && lost.isEmpty)
        advance(to: 30)
        #expect(site.started == ["aa"])
    }

    @Test(arguments: Disaster.allCases) mutating func anEntryThatWasOnItsWayIsNamed(disaster: Disaster) throws {
        register("0a")
        plan("t", at: [5])
        site.wait(Self.time(5) - site.driver.now.wall.milliseconds)
        site.send(.report([]))
        site.inLanes = []
        try suffer(disaster, until: 10)
        #expect(site.arrived.isEmpty && lost == ["timeline t~1"])
    }

    /// The owner handles the second and third entry one by one or at once, and neither reaches APNs.
    @Test(arguments: Disaster.allCases, [[4, 5], [5]] as [[Int64]])
    mutating func anEntryThatGaveWayToAnUnsentOneIsNamed(disaster: Disaster, turns: [Int64]) throws {
        register("0a")
        plan("t", at: [2, 4, 5, 20])
        advance(to: 2)
        for minute in turns {
            site.wait(Self.time(minute) - site.driver.now.wall.milliseconds)
            site.send(.report([]))
            site.inLanes = []
        }
        try suffer(disaster, until: 10)
        #expect(site.arrived.isEmpty && lost == ["timeline t~2", "timeline t~3"])
        if disaster == .backup { #expect(named == ["lost t~2", "lost t~3", "revived t~4"]) }
    }

    @Test(arguments: [[], [20]] as [[Int64]])
    mutating func aChangedTimelineStandsAgainstAnOlderFile(minutes: [Int64]) throws {
        register("0a")
        plan("old", at: [5])
        let lines: [[UInt8]] = try site.export()
        plan("new", at: minutes)
        try restore(lines)
        advance(to: 5)
        advance(to: 20)
        #expect(named.isEmpty && site.arrived.count == 2 + minutes.count)
        #expect(!site.arrived.contains { $0.has("state-5") })
    }

    /// The cluster has come back empty, and the producer has gone on before the import.
    @Test(arguments: [true, false], [EventKind.update, .end])
    mutating func aPlainUpdateInANewClusterHidesNoPlan(hasTimeline: Bool, kind: EventKind) throws {
        if hasTimeline { plan("t", at: [20]) } else { schedule(Stadium.event("planned", .end), at: 20) }
        let lines: [[UInt8]] = try site.export()
        site = Stadium()
        advance(to: 10)
        site.publish(Stadium.event("since", kind))
        try restore(lines)
        let expected: [String] = kind == .end ? [] : [hasTimeline ? "lost t~1" : "lost planned"]
        #expect(named == expected)
    }

    /// A node applies `--restored` to every shard that it adopts later.
    @Test mutating func aKeptStartStaysOpenOnARestoredNode() {
        schedule(Stadium.start(), at: 20)
        advance(to: 21)
        site.driver.core.retiresBefore = WallTime(milliseconds: Self.time(10))
        let keyState: KeyState? = site.driver.core.events.keys.states[CoreDriver.activity()]
        if let keyState { site.driver.core.cards.resume(keyState, isPartial: false) }
        site.add([Stadium.fan("cc")])
        site.run()
        #expect(site.started == ["aa", "bb", "cc"])
    }

    @Test(arguments: ["cancelled", "moved", "replaced"])
    mutating func aChangeStandsAgainstAnOlderFile(change: String) throws {
        schedule(Stadium.start(), at: 5)
        let lines: [[UInt8]] = try site.export()
        if change == "replaced" {
            schedule(Stadium.start("new"), at: 20)
        } else {
            let operation: ScheduleInput.Operation =
                change == "moved" ? .move(notBeforeMilliseconds: WallTime(milliseconds: Self.time(20))) : .cancel
            site.send(.schedule(ScheduleInput(origin: 1, operation, key: CoreDriver.activity(), eventID: nil)))
        }
        site.crash()
        try restore(lines)
        advance(to: 5)
        #expect(site.arrived.isEmpty && named.isEmpty && lost.isEmpty)
        advance(to: 20)
        #expect(site.started == (change == "cancelled" ? [] : ["aa", "bb"]))
    }

    @Test mutating func aRepeatedBatchNamesOnlyItsLostPlans() throws {
        plan("t", at: [5, 20])
        let lines: [[UInt8]] = try site.export()
        site = Stadium()
        advance(to: 10)
        try restore(lines)
        #expect(named == ["lost t~1", "revived t~2"])
        try restore(lines)
        #expect(named == ["lost t~1"])
    }

    @Test mutating func aStartIsLostUntilAnInterruptedImportIsRepeated() throws {
        schedule(Stadium.start(), at: 5)
        let lines: [[UInt8]] = try site.export()
        site = Stadium()
        try restore(lines, isDryRun: true)
        #expect(named == ["revived s"])
        try site.restore(lines, opens: false)
        #expect(lost == ["start s"])
        try restore(lines)
        #expect(named == ["revived s"] && lost.isEmpty)
        advance(to: 5)
        #expect(site.started == ["aa", "bb"])
    }
}
