import CarillonActivityTypes
import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonPrimitives
import Testing
import Wire

/// What a loss of data does to scheduled events and timeline entries.
@Suite struct LostFutureTests {
    private var timeline = StoredTimeline()

    init() {
        timeline.eventID = Array("t".utf8)
        timeline.pending = [.at(1, "a"), .at(2, "b"), .at(3, "c"), .at(4, "d"), .at(5, ends: true)]
    }

    @Test(
        arguments: [
            (.sent, [.published, .published, .replaced, .cancelled, .lost, .retired]),
            (.overtaken, [.replaced, .published, .replaced, .cancelled, .lost, .retired]),
            (.closed, [.retired, .retired, .replaced, .cancelled, .lost, .retired]),
            (.recovered, [.lost, .retired, .replaced, .cancelled, .lost, .retired]),
            (.foundUnsent, [.lost, .lost, .lost, .cancelled, .lost, .lost]),
            (.publishedAgain, [.pending, .published, .replaced, .cancelled, .retired, .retired]),
        ] as [(FutureState.Event, [FutureState])])
    func eachEventChangesOnlySomeStates(event: FutureState.Event, results: [FutureState]) {
        let states: [FutureState] = [.pending, .published, .replaced, .cancelled, .lost, .retired]
        #expect(states.map { $0.after(event) } == results)
    }

    @Test func aLossSparesWhatIsLaterOrCannotHaveLeft() {
        let loss = DataLoss(before: 200, now: 100)
        #expect(loss.affects(.pending, dueAt: 100) && !loss.affects(.pending, dueAt: 101))
        #expect(loss.affects(.pending, dueAt: 101, mayHaveLeft: true))
        #expect(loss.affects(.published, dueAt: 199) && !loss.affects(.published, dueAt: 200))
    }

    @Test mutating func entriesThatFellDueBeforeTheLossAreReported() {
        let now = CoreDriver.start + 4_000
        let loss = DataLoss(before: WallTime(milliseconds: now - 1_000), now: WallTime(milliseconds: now))
        timeline.recover(
            from: loss, unsettled: [], newest: [], recent: RecentEvents(), now: WallTime(milliseconds: now))
        #expect(timeline.plans(.lost).map(\.id) == ["t~1", "t~2"])
        #expect(timeline.plans(.pending).map(\.kind) == [.timeline, .timeline, .end])
        timeline.passAll(dueBy: .distantFuture, .cancelled, now: WallTime(milliseconds: now))
        #expect(timeline.plans(.cancelled).map(\.kind) == [.timeline, .timeline, .end])
    }

    /// The first and third entries were skipped for those after them. `outcome` is that of the fourth.
    @Test(
        arguments: [
            (5, .apnsAccepted, [5]), (5, .superseded, [1, 2, 3, 4, 5]), (5, .unknown, [1, 2, 3, 4, 5]),
            (5, .accepted, [1, 2, 3, 4, 5]), (4, .accepted, [3, 4]),
        ] as [(Int, EventOutcome, [Int])])
    mutating func entriesThatGaveWayToAnUnsentOneAreLostToo(unsettled: Int, outcome: EventOutcome, lost: [Int]) {
        var recent = RecentEvents()
        for index in 0..<5 {
            let isSkipped = index == 0 || index == 2
            timeline.pass(isSkipped ? .overtaken : .sent, now: WallTime(milliseconds: Int64(index / 2)))
            if !isSkipped { recent.append(id: timeline.entryID(index), sequence: UInt64(index), instance: 1) }
        }
        recent.settle(1, .superseded)
        recent.settle(3, outcome)
        timeline.recover(
            from: DataLoss(before: 9, now: 9), unsettled: [timeline.entryID(unsettled - 1)],
            newest: timeline.entryID(4), recent: recent, now: 9)
        #expect(timeline.plans(.lost).map(\.id) == lost.map { "t~\($0)" })
    }
}
