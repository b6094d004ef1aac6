import CarillonRandomness
import Codes
import Testing
import Wire

@testable import CarillonClient

/// Events that are refused for now: they are sent again by the same ID until their deadline, whatever order the answers
/// come in.
@Suite struct RetryTests {
    private func sentOne(_ credit: Int = 10) throws -> SessionDriver {
        var driver = SessionDriver()
        driver.open(credit: credit)
        driver.submit(try event(1, revision: 1), tag: 1)
        #expect(driver.sent() == [1])
        return driver
    }

    @Test(arguments: [Code.noCoordinator, .shardMoves, .noAnswer, .notStored, .overloaded], [1, 3])
    func aRequestThatKeepsBeingRefusedTriesEachNodeOnce(code: Code, nodes: Int) {
        var driver = SessionDriver(nodes: nodes)
        driver.open()
        driver.session.request(waiter: 1, deadline: driver.now + 10_000) { .ping(sequence: $0) }
        var changes = 0
        for _ in 0..<98 {
            driver.pass(100)
            if driver.commands().contains("change") {
                changes += 1
                driver.open()
            }
            for (sequence, request) in driver.session.requests where request.isSent {
                driver.nack(code, sequence, retry: 100)
            }
        }
        #expect(changes == (code == .overloaded ? 0 : nodes - 1))
    }

    @Test func aPauseLeavesANodeThatAnswersOnlyPings() {
        var driver = SessionDriver(nodes: 3)
        driver.open()
        driver.session.request(waiter: 1, deadline: driver.now + 5_000) { sequence in
            var request = PlacementRequest(.pauseApp, app: "shop")
            request.sequence = sequence
            return .placement(request)
        }
        for _ in 0..<32 {
            driver.pass(100)
            driver.receive(.pong(sequence: 0, nowMilliseconds: 0))
        }
        #expect(driver.commands().contains("change") && driver.session.statistics.silences == 0)
    }

    @Test func aNodeIsNotLeftWhileItServesARequest() throws {
        var driver = SessionDriver(nodes: 3)
        driver.open()
        for waiter: UInt64 in 1...2 {
            driver.session.request(waiter: waiter, deadline: driver.now + 10_000) { .ping(sequence: $0) }
        }
        let numbers = driver.session.requests.keys.sorted()
        driver.pass(0)
        driver.pass(2_600)
        driver.nack(.noCoordinator, numbers[0], retry: 100)
        driver.pass(200)
        #expect(!driver.commands().contains("change"))
        driver.nack(.unknownKey, numbers[1])
        driver.pass(100)
        #expect(driver.commands() == ["change"])
    }

    /// The node takes 10 s for what the credit allows, which is longer than the client waits before it resends.
    @Test func aSlowNodeGetsEachEventOnce() throws {
        var driver = SessionDriver()
        driver.open(credit: 100)
        var (queue, handed) = ([Int64](), 0)
        for _ in 0..<95 {
            for _ in 0..<(handed == 0 ? 90 : 1) {
                handed += 1
                driver.submit(try event(handed, name: "m\(handed)", revision: 1), tag: UInt64(handed))
            }
            driver.pass(100)
            queue += driver.sent()
            #expect(queue.count <= 100, "the credit is exceeded")
            driver.ack(queue.removeFirst())
        }
        #expect(driver.session.statistics.repeated == 0 && driver.session.statistics.acknowledged == 95)
    }

    @Test func anEventThatLaterOnesHaveOvertakenIsSentAgain() throws {
        var driver = try sentOne()
        for number in 2...4 {
            driver.pass(1_000)
            driver.submit(try event(number, name: "other"), tag: UInt64(number))
            driver.ack(Int64(number))
        }
        #expect(driver.sent() == [2, 3, 1, 4])
    }

    /// Revisions count anew in each instance. A repeat that the node has forgotten would begin another after the end.
    @Test(arguments: [false, true]) func anUnansweredBeginningStaysAmongTheLastSixteen(isStart: Bool) throws {
        var driver = SessionDriver()
        driver.open(credit: 100)
        var first = try event(1, revision: 1)
        if isStart { first.user = "ann" } else { first.begin = true }
        driver.submit(first, tag: 1)
        for number in 2...40 { driver.submit(try event(number, revision: Int64(number)), tag: UInt64(number)) }
        #expect(driver.sent() == Array(1...16))
        for sequence in Int64(2)...16 { driver.ack(sequence) }
        #expect(driver.sent().isEmpty)
        driver.ack(1)
        #expect(driver.sent() == Array(17...40))
    }

    @Test(arguments: [0, 300] as [Int64]) func anUpdateIsNotRetriedIntoTheNextInstance(ackDelay: Int64) throws {
        var driver = try sentOne()
        driver.nack(.overloaded, 1, retry: 200)
        var next = try event(2, revision: 1)
        next.begin = true
        driver.submit(next, tag: 2)
        driver.pass(ackDelay)
        driver.ack(2)
        driver.pass(300)
        #expect(driver.sent() == [2] && driver.session.targets.isEmpty)
    }

    /// The node knows sixteen of a key again: the seventeenth would make it take the first for new.
    @Test func noMoreEventsOfAKeyAreUnansweredThanTheNodeKnowsAgain() throws {
        var driver = SessionDriver()
        driver.open(credit: 100)
        for number in 1...20 { driver.submit(try event(number), tag: UInt64(number)) }
        driver.submit(try event(21, name: "match/2"), tag: 21)
        #expect(driver.sent() == Array(1...17), "another name does not wait")
        driver.session.disconnected(now: driver.now)
        driver.open(credit: 100)
        #expect(driver.sent() == Array(1...17))
        driver.ack(1)
        driver.ack(2)
        #expect(driver.sent() == [18, 19] && driver.results() == ["1", "2"])
        for number in 3...19 as ClosedRange<Int64> { driver.ack(number) }
        #expect(driver.sent() == [20, 21])
        driver.ack(20)
        driver.ack(21)
        #expect(driver.results().count == 19 && driver.session.isIdle)
    }

    @Test func aRefusedEventIsNotSentAgainAfterALaterOneWhenTheSessionIsLost() throws {
        var driver = SessionDriver()
        driver.open()
        driver.submit(try event(1), tag: 1)
        driver.nack(.shardMoves, 1, retry: 100)
        driver.submit(try event(2), tag: 2)
        #expect(driver.sent() == [1, 2])
        driver.session.disconnected(now: driver.now)
        driver.open()
        #expect(driver.sent() == [2] && driver.results() == ["1 shard-moves"])
    }

    @Test func theCallerHearsWhenALostEventWasStoredOverALaterOne() throws {
        var driver = SessionDriver()
        driver.open()
        for number in 1...2 { driver.submit(try event(number), tag: UInt64(number)) }
        driver.session.disconnected(now: driver.now)
        driver.open()
        driver.receive(.ack(Ack(sequence: 1, instance: 1, epoch: 1, version: 8, copies: 1)))
        driver.receive(.ack(Ack(sequence: 2, instance: 1, epoch: 1, version: 7, copies: 1, repeated: true)))
        #expect(driver.results() == ["1", "2 reused-id"])
    }

    @Test func aHugePayloadIsRefusedBeforeItCostsTheConnection() throws {
        var driver = SessionDriver()
        driver.open()
        var huge = try event(1)
        huge.payload = [UInt8](repeating: 32, count: 100_000)
        driver.submit(huge, tag: 1)
        #expect(driver.sent().isEmpty && driver.results() == ["1 too-large"])
    }

    @Test func aCallerMayAskToHearSoonThatNothingListens() throws {
        var driver = SessionDriver(absentMilliseconds: 500)
        driver.submit(try event(1), tag: 1)
        driver.session.noteDial(hasResponse: false, now: driver.now)
        driver.pass(400)
        #expect(driver.results().isEmpty)
        driver.pass(100)
        #expect(driver.results() == ["1 no-answer"])
    }

    @Test func aLookUpThatFailsDuringTheGreetingDoesNotSpoilTheSession() throws {
        var driver = SessionDriver(absentMilliseconds: 500)
        driver.session.connected(now: driver.now)
        driver.session.noteLookUp(Fault(.noAnswer, "the host name is unknown"), now: driver.now)
        driver.ready()
        driver.submit(try event(1), tag: 1)
        driver.pass(600)
        #expect(driver.results().isEmpty)
    }

    @Test func aNodeThatIsFullOrDoesNotRespondToHelloIsLeft() throws {
        var driver = SessionDriver(nodes: 3)
        driver.submit(try event(1), tag: 1)
        driver.session.connected(now: driver.now)
        driver.nack(.overloaded, ClientSession.firstRequest, retry: 5000)
        #expect(driver.commands() == ["hello", "change"])
        driver.session.connected(now: driver.now)
        driver.pass(3_000)
        #expect(driver.commands() == ["hello", "change"] && driver.results().isEmpty)
    }

    @Test func anEventForTwoKeysWaitsForBothAndHoldsBothBack() throws {
        var driver = SessionDriver()
        driver.open(credit: 100)
        for number in 1...16 { driver.submit(try event(number), tag: UInt64(number)) }
        var both = try event(17)
        both.activity = try event(18, name: "match/2").target
        driver.submit(both, tag: 17)
        driver.submit(try event(18, name: "match/2"), tag: 18)
        #expect(driver.sent() == Array(1...16))
        driver.pass(10_000)
        #expect(driver.results().count == 18 && driver.session.isIdle, "nobody waits longer than he said")
    }

    @Test func anEventWithARevisionIsSentAgainAsLongAsItsShardMoves() throws {
        var driver = try sentOne()
        // A newer one of the same key is no obstacle.
        driver.submit(try event(2, revision: 2), tag: 2)
        driver.ack(2)
        #expect(driver.sent() == [2])
        for _ in 0..<50 {
            driver.nack(.shardMoves, 1, retry: 100)
            driver.pass(100)
            #expect(driver.sent() == [1])
        }
        driver.ack(1)
        #expect(driver.results() == ["2", "1"] && driver.session.credit.unanswered == 0)
    }

    /// The node is cut off from the owner, but the next node may reach it.
    @Test func aNodeThatDoesNotReachTheOwnerForLongIsLeft() throws {
        var driver = SessionDriver(nodes: 3)
        driver.open()
        for number in 1...29 as ClosedRange<Int64> {
            // A newer event takes the place of each that was refused, and other names are served.
            driver.submit(try event(Int(number)), tag: 1)
            driver.nack(.shardMoves, 2 * number - 1, retry: 100)
            driver.submit(try event(100 + Int(number), name: "match/2"), tag: 2)
            driver.ack(2 * number)
            driver.pass(100)
        }
        #expect(driver.commands().filter { $0 == "change" } == [])
        driver.pass(100)
        driver.pass(100)
        #expect(driver.commands().filter { $0 == "change" } == ["change"])
    }

    @Test func aShardThatMovesIsAwaitedAlsoWhenTheNodeDoesNotSayHowLong() throws {
        var driver = try sentOne()
        driver.nack(.shardMoves, 1)
        #expect(driver.results() == [])
        driver.pass(ClientSession.moveMilliseconds)
        #expect(driver.sent() == [1])
    }

    @Test func onlyTheDeadlineHandsARefusalToTheCaller() throws {
        var driver = try sentOne()
        driver.now += 9950
        driver.nack(.shardMoves, 1, retry: 100)
        #expect(driver.results() == ["1 shard-moves"])
        driver.ack(1)
        driver.nack(.shardMoves, 1, retry: 100)
        #expect(driver.results() == [] && driver.session.statistics.unexpected == 2)
    }

    @Test func twoRefusalsOfOneEventMakeOneRepetition() throws {
        var driver = try sentOne(3)
        driver.pass(3000)
        #expect(driver.sent() == [1], "unanswered for long")
        driver.nack(.shardMoves, 1, retry: 100)
        driver.nack(.shardMoves, 1, retry: 100)
        #expect(driver.session.credit.unanswered == 0)
        driver.pass(100)
        driver.pass(100)
        #expect(driver.sent() == [1] && driver.session.credit.unanswered == 1)
        driver.ack(1)
        #expect(driver.results() == ["1"] && driver.session.credit.unanswered == 0)
    }

    @Test func anAckOfAnEarlierCopyEndsTheRepetition() throws {
        var driver = try sentOne(3)
        driver.submit(try event(7, name: "other"), tag: 7)
        driver.pass(3000)
        #expect(driver.sent() == [2, 1, 2])
        driver.nack(.shardMoves, 1, retry: 500)
        driver.ack(1)
        #expect(driver.results() == ["1"])
        #expect(driver.session.credit.unanswered == 1, "the other one's")
        driver.pass(500)
        #expect(driver.sent() == [])
    }

    @Test func aRefusalForGoodEndsTheRepetition() throws {
        var driver = try sentOne()
        driver.pass(3000)
        driver.nack(.shardMoves, 1, retry: 500)
        driver.nack(.ended, 1)
        #expect(driver.results() == ["1 ended"])
        driver.pass(500)
        #expect(driver.sent() == [1])
    }

    @Test func aSessionLostWhileWaitingSendsItOnceMore() throws {
        var driver = try sentOne()
        driver.nack(.shardMoves, 1, retry: 5000)
        driver.session.disconnected(now: driver.now)
        driver.nack(.shardMoves, 1, retry: 100)
        driver.open()
        #expect(driver.sent() == [1])
        driver.pass(5000)
        #expect(driver.sent() == [1], "unanswered for long, and nothing of the first session")
        driver.ack(1)
        #expect(driver.results() == ["1"] && driver.session.credit.unanswered == 0)
    }

    /// Nodes that refuse, say nothing, answer twice and go away for six seconds: nobody is told anything but success.
    @Test(arguments: 1...60 as ClosedRange<UInt64>)
    func aConditionOfSecondsIsNotLogged(seed: UInt64) throws {
        var dice = SplitMix64(seed: seed)
        var driver = SessionDriver(nodes: 2)
        driver.open(credit: 8)
        let begun = driver.now
        var out: [Int64] = []
        var submitted = 0
        while driver.now < begun + 6000 {
            if submitted < 40, driver.now < begun + 2000, dice.below(2) == 0 {
                submitted += 1
                driver.submit(
                    try event(submitted, name: "m\(dice.below(6))", revision: Int64(submitted)), tag: UInt64(submitted))
            }
            out += driver.sent()
            if !out.isEmpty { respond(out[Int(dice.below(Int64(out.count)))], &driver, &dice) }
            if dice.below(40) == 0 {
                driver.session.disconnected(now: driver.now)
                out = []
                driver.open(credit: 8)
            }
            driver.pass(20 + dice.below(80))
            #expect(driver.session.credit.unanswered <= 8)
        }
        for _ in 0..<75 {
            for sequence in driver.sent() { driver.ack(sequence) }
            driver.pass(50)
        }
        #expect(Set(driver.results()) == Set((1...max(1, submitted)).map { "\($0)" }))
        #expect(driver.session.isIdle)
    }

    private func respond(_ sequence: Int64, _ driver: inout SessionDriver, _ dice: inout SplitMix64) {
        switch dice.below(8) {
        case 0: driver.nack(.shardMoves, sequence, retry: dice.below(300))
        case 1: driver.nack(.shardMoves, sequence)
        case 2: driver.nack(.noAnswer, sequence, retry: 100)
        case 3: driver.nack(.overloaded, sequence, retry: 50)
        case 4:
            driver.nack(.shardMoves, sequence, retry: 100)
            driver.nack(.shardMoves, sequence, retry: 100)
        case 5:
            driver.ack(sequence)
            driver.nack(.shardMoves, sequence, retry: 100)
        default: break
        }
    }
}
