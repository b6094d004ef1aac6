import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// A retry is refused because of its own first attempt, which a failover could still lose.
@Suite struct RefusalAsDoneTests {
    enum Request: CaseIterable { case start, end, endOfBoth, adminEnd, move }

    private let key = CoreDriver.activity()
    private var stadium = Stadium()

    /// Makes the first attempt, and returns the retry.
    private mutating func attempt(_ request: Request) -> OwnerInput {
        stadium.add([Stadium.fan("ann"), Stadium.fan("bob")])
        var opening = Stadium.start("s", user: "ann")
        if request == .move { opening.notBeforeMilliseconds = stadium.driver.now.wall + 3_600_000 }
        stadium.publish(opening)
        stadium.driver.makeChannel()
        let move = ScheduleInput.Operation.move(notBeforeMilliseconds: stadium.driver.now.wall)
        let attempts: [OwnerInput] = ["first", "second"].map { id in
            switch request {
            case .start: .publish(Stadium.start(id, user: "bob"))
            case .end: .publish(Stadium.event(id, .end))
            case .endOfBoth:
                .publishToBoth(
                    channel: CoreDriver.event(id, CoreDriver.channel(), .end), activity: Stadium.event(id, .end))
            case .adminEnd: .adminEnd(AdminEndInput(origin: 1, key: key, admin: [], removesCards: false))
            case .move: .schedule(ScheduleInput(origin: 1, move, key: key, eventID: nil))
            }
        }
        stadium.driver.send(attempts[0])
        return attempts[1]
    }

    @Test(arguments: Request.allCases) mutating func theRefusalWaitsForTheCommit(request: Request) {
        let retry = attempt(request)
        #expect(stadium.driver.send(retry).refusals == [])
        #expect(stadium.driver.commit().refusals == [request == .start || request == .move ? "superseded" : "ended"])
    }

    @Test(arguments: Request.allCases) mutating func aHandoffAsksForAnotherRetry(request: Request) {
        let retry = attempt(request)
        stadium.driver.send(retry)
        stadium.driver.core.handoff.relinquish([key, CoreDriver.channel()].map(stadium.driver.core.shard))
        #expect(stadium.driver.endTurn().refusals == ["shard-moves", "shard-moves"])
    }
}
