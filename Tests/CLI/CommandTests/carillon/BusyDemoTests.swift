import Codes
import Testing

@testable import carillon

/// The decisions that take the demo through a slow or busy machine.
@Suite struct BusyDemoTests {
    private func batches(of count: Int, cost: (_ item: Int) -> Int64) throws -> [[Int]] {
        var now: Int64 = 0
        var sent: [[Int]] = []
        let clock: () -> Int64 = { now }
        try RegistrationBatches.send(Array(0..<count), clock: clock) { batch in
            now += batch.map(cost).reduce(0, +)
            sent.append(batch)
        }
        #expect(sent.flatMap { $0 } == Array(0..<count))
        return sent
    }

    @Test(arguments: [1, 3, 10, 20]) func noBatchTakesMoreThanAThirdOfALease(millisecondsEach: Int) throws {
        let sent: [[Int]] = try batches(of: 2700) { _ in Int64(millisecondsEach) }
        #expect(sent.allSatisfy { $0.count * millisecondsEach <= 500 })
    }

    @Test func batchesFollowTheSpeedOfTheNode() throws {
        let sizes: [Int] = try batches(of: 6000) { $0 < 3000 ? 0 : 20 }.map(\.count)
        #expect(sizes.max() == 1000)
        #expect(sizes.dropLast().last == 25)
    }

    @Test func lateFollowersStartWithNoBallUnderWayAndBeforeTheKill() throws {
        // The machine stalls past the time of the kill.
        let rows: [(share: Double, isCurrent: Bool, haveStarted: Bool, step: DrinksBreak.Step)] = [
            (0.4, false, true, .play), (0.9, false, true, .wait), (0.9, false, true, .wait), (0.9, true, true, .join),
            (1.2, true, false, .wait), (1.3, true, true, .play), (1.3, false, false, .play),
        ]
        var drinks = DrinksBreak()
        for row in rows {
            let step: DrinksBreak.Step = try drinks.step(
                at: row.share, now: 0, isChannelCurrent: { row.isCurrent }, haveAllStarted: { row.haveStarted })
            #expect(step == row.step)
        }
    }

    @Test func theBreakEndsEvenIfNothingArrives() throws {
        var drinks = DrinksBreak()
        let times: [Int64] = [0, 59_999, 60_000, 119_999, 120_000]
        let steps: [DrinksBreak.Step] = try times.map {
            try drinks.step(at: 0.5, now: $0, isChannelCurrent: { false }, haveAllStarted: { false })
        }
        #expect(steps == [.wait, .wait, .join, .wait, .play])
    }

    @Test func theMatchCatchesUpAtMostThreeSecondsAfterTheBreak() {
        #expect(DrinksBreak.overrun(elapsed: 17_000, span: 30_000) == 0)
        #expect(DrinksBreak.overrun(elapsed: 26_000, span: 30_000) == 8000)
    }

    @Test func anUnknownOwnerDelaysTheKillAndThenFailsTheDemo() throws {
        #expect(try KillPolicy.victim(isHealthy: true, waitedMilliseconds: 5000) { nil } == nil)
        #expect(try KillPolicy.victim(isHealthy: true, waitedMilliseconds: 6000) { "n2" } == "n2")
        #expect(throws: Fault.self) { try KillPolicy.victim(isHealthy: true, waitedMilliseconds: 120_000) { nil } }
    }

    @Test func aDisturbedClusterGetsTimeBeforeTheKill() throws {
        #expect(try KillPolicy.victim(isHealthy: false, waitedMilliseconds: 0) { "n2" } == nil)
        #expect(try KillPolicy.victim(isHealthy: false, waitedMilliseconds: 20_000) { "n2" } == "n2")
    }

    @Test func aFailoverNeedsAnotherNodeInALaterEpoch() {
        var outage = Outage(victim: "n1", epoch: 2, killedAt: 1000)
        let others: [Outage.Owner?] = [
            nil, .init(name: "n2", epoch: 2, since: 0), .init(name: "n1", epoch: 3, since: 0),
        ]
        for owner in others { outage.observe(owner: owner, hasNewUpdate: true, now: 4000) }
        #expect(!outage.isOver)
        // Learning the name late changes no figure.
        outage.observe(owner: .init(name: "n3", epoch: 4, since: 3900), hasNewUpdate: true, now: 6000)
        #expect(outage.isOver && outage.successor?.name == "n3" && outage.gapMilliseconds == 3000)
        #expect(!outage.isRestartDue(now: 6899) && outage.isRestartDue(now: 6900))
    }

    @Test func aFailoverNeedsAnUpdate() {
        var outage = Outage(victim: "n1", epoch: 1, killedAt: 0)
        outage.observe(owner: .init(name: "n3", epoch: 2, since: 3000), hasNewUpdate: false, now: 3000)
        #expect(!outage.isOver && !outage.isRestartDue(now: 60_000))
    }

    @Test func anEventThatIsStillRetriedIsNotAnswered() {
        var ledger = Commentary.Ledger()
        (ledger.published, ledger.acknowledged, ledger.overtaken) = (185, 168, 16)
        #expect(!ledger.isAnswered)
        ledger.refused = ["timed out"]
        #expect(ledger.isAnswered)
    }
}
