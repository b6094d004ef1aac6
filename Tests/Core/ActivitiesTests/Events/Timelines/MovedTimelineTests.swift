import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// Moves of a start that is due after 1,000 seconds, and has a timeline.
@Suite struct MovedTimelineTests {
    private var site = Stadium.parking()

    private mutating func book(_ start: PublishInput, at second: Int64 = 1_000) {
        var start = start
        start.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + second * 1_000)
        #expect(site.publish(start) == [])
    }

    private mutating func move(to second: Int64, withTimeline: Bool = true) -> Bool {
        let time = CoreDriver.start + second * 1_000
        var move = ScheduleInput(
            origin: 1, .move(notBeforeMilliseconds: WallTime(milliseconds: time)), key: CoreDriver.activity())
        move.movesTimeline = withTimeline
        return site.send(.schedule(move)).refusals.isEmpty
    }

    @Test(arguments: [-500, 3_000] as [Int64]) mutating func entriesFollowTheEarliestStart(second: Int64) {
        book(Stadium.start("a", user: "ann").carrying(.at(2_000, "over", ends: true)))
        book(Stadium.start("b", user: "bob"), at: 1_500)
        #expect([move(to: 2_000, withTimeline: false), move(to: second)] == [false, true])
        site.visit(max(0, second) + 990)
        #expect(site.entryResults == ["pending"])
        site.visit(max(0, second) + 1_000)
        #expect(site.entryResults == ["published"])
    }

    @Test mutating func noEntryMovesIntoThePast() {
        book(Stadium.start("a", user: "ann").carrying(.at(2_000, "late")))
        #expect([move(to: 5_000, withTimeline: false), move(to: 2_900), move(to: 3_100)] == [true, false, true])
    }

    @Test(arguments: [(false, false, 2_060), (true, false, 1_560), (false, true, 560)])
    mutating func theStaleDateMovesWithWhatItCountsFrom(withTimeline: Bool, isFromEvent: Bool, staleAt: Int) {
        site.add([Stadium.fan("ann")])
        var start = Stadium.start("a", user: "ann").carrying(.at(2_000, "late"))
        (start.lifecycle.staleAfterSeconds, start.lifecycle.isStaleFromEvent) = (60, isFromEvent)
        start.lifecycle.startExpirationSeconds = 30
        // The entry's own setting is about its own stale date.
        start.timeline?[0].lifecycle.isStaleFromEvent = !isFromEvent
        book(start)
        _ = move(to: 500, withTimeline: withTimeline)
        site.visit(500)
        let date = CoreDriver.start / 1_000 + Int64(staleAt)
        #expect(site.starts.map { $0.has(#""stale-date":\#(date)"#) } == [true])
    }
}
