import CarillonCoreFixtures
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonEvents
@testable import CarillonOwner

/// Backends that publish their whole plan again, move it, or stop.
@Suite struct ReplanningTests {
    private var site = Stadium.parking()

    private static func alert(_ id: String) -> PublishInput {
        var event = Stadium.event(id)
        let entry = TimelinePayload(entry: TimelineEntry.at(0, id, alert: id).payload, newest: nil, kind: .device)
        (event.payload, event.layout) = (entry?.bytes ?? [], entry?.layout ?? event.layout)
        return event
    }

    @Test(arguments: [30, 900] as [Int64]) mutating func aPastStopIsHistory(after seconds: Int64) {
        let stops: [TimelineEntry] = [.at(100, "arriving", alert: "Arriving"), .at(2_000, "done", ends: true)]
        site.publish(Stadium.event("left").carrying(stops[0], stops[1]))
        site.visit(0, 100, 100 + seconds)
        site.publish(Self.alert("delayed").carrying(stops[0], stops[1]))
        site.visit(110 + seconds)
        #expect(site.states == ["left", "arriving!", "delayed!"] && site.entryResults == ["skipped", "pending"])
    }

    /// Each pause moves the reminder, until it lies after the event before.
    @Test(arguments: [false, true]) mutating func aTimerThatIsPausedTwentyTimesRingsOnce(keepsEnd: Bool) {
        site.publish(Stadium.event("running").carrying(.at(100, alert: "Soon"), .at(160, ends: true)))
        site.visit(0, 100)
        for pause: Int64 in 1...20 {
            let paused = Stadium.event("paused\(pause)")
            site.publish(keepsEnd ? paused.carrying(.at(3_000, ends: true)) : paused.carrying())
            site.visit(100 + 30 * pause)
            let reminder = TimelineEntry.at(99 + 30 * pause, alert: "Soon")
            site.publish(Stadium.event("resumed\(pause)").carrying(reminder, .at(159 + 30 * pause, ends: true)))
            site.run()
        }
        #expect(site.states.count { $0.hasSuffix("!") } == 1 && site.states.last == "resumed20")
    }

    @Test(arguments: [false, true], [false, true])
    mutating func newsFollowsTheAlertOfItsUpdate(isEnd: Bool, isSlow: Bool) {
        site.publish(Stadium.event("paid"))
        site.visit(0, 100)
        site.publish(Self.alert("extended").carrying(.at(90, "expiring", alert: "Soon", ends: isEnd)))
        if isSlow { site.wait(10_000) }
        site.run()
        site.run()
        #expect(site.states == ["paid", "extended!", isEnd ? "expiring!." : "expiring!"])
    }

    @Test mutating func aPastEndAlwaysEnds() {
        site.visit(100)
        site.publish(Stadium.event("paid"))
        site.run()
        site.publish(Stadium.event("again").carrying(.at(10, "old"), .at(20, ends: true)))
        site.run()
        #expect(site.states.last == "again." && site.entryResults == ["skipped", "published"])
    }

    @Test mutating func sixtyFourEntriesArePublishedAcrossARestart() {
        var timer = Stadium.event(String(repeating: "i", count: EventID.bytesMax))
        timer.timeline = (1...64).map { .at(10 * $0, "round\($0)") }
        site.publish(timer)
        for round: Int64 in 0...64 {
            site.visit(10 * round)
            if round == 40 { site.crash() }
        }
        #expect(Set(site.states).count == 65 && site.entryResults == Array(repeating: "published", count: 64))
        #expect(site.send(.publish(timer)).acknowledgments.map(\.isRepeated) == [true])
    }

    @Test(arguments: [false, true]) mutating func aPlannedEndNeedNotPostponeStaleness(isFromEvent: Bool) {
        var event = Stadium.event("driving").carrying(.at(7_200, ends: true))
        (event.lifecycle.staleAfterSeconds, event.lifecycle.isStaleFromEvent) = (4, isFromEvent)
        site.publish(event)
        site.run()
        let date = CoreDriver.start / 1_000 + (isFromEvent ? 4 : 7_204)
        #expect(site.arrived.first?.has(#""stale-date":\#(date)"#) == true)
    }

    @Test(arguments: [false, true]) mutating func aMovedStartTakesItsTimelineOrSaysSo(movesTimeline: Bool) {
        var start = Stadium.start("booked", user: "ann").carrying(.at(7_000, "late"), .at(8_000, ends: true))
        start.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + 6_000_000)
        site.publish(start)
        var move = ScheduleInput(
            origin: 1, .move(notBeforeMilliseconds: WallTime(milliseconds: CoreDriver.start + 1_000_000)),
            key: start.key)
        move.movesTimeline = movesTimeline
        let reply = Reply.cards(.rescheduled(starts: 1, timeline: movesTimeline ? .moved : .stayed))
        for _ in 0..<2 { #expect(site.send(.schedule(move)).replies == [reply]) }
        site.crash()
        site.visit(2_000, 3_000)
        #expect(site.entryResults == Array(repeating: movesTimeline ? "published" : "pending", count: 2))
    }
}
