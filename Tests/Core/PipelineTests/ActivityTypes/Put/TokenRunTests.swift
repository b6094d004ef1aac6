import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonOwner
import Testing
import Wire

/// Update tokens that name their `run`. With `isSplit`, the cards of user 50 belong to a partition.
@Suite struct TokenRunTests {
    private static let (a, b, c) = (#""run":"a""#, #""run":"b""#, #""run":"c""#)
    private static let audience = #""users":["u50"],"attributes_type":"T""#

    private let poller: Poller

    init() throws { poller = try Poller() }

    private init(tokensMax: Int) throws { poller = try Poller { $0.tokensPerActivityMax = tokensMax } }

    /// Opens run `a`.
    private func open(isSplit: Bool, _ fields: String...) throws {
        if isSplit {
            try poller.put(1, Self.a)
            try poller.cluster.addTokens(1..<31)
            try #require(poller.cluster.split != nil)
        }
        try poller.cluster.addFollowers(50..<51)
        try poller.call("put", "{" + ([#""state":{"n":1}"#, Self.a] + fields).joined(separator: ",") + "}")
        _ = pushes()
    }

    /// The instance that the token has joined, `waits`, `ended` or the refusal.
    @discardableResult private func forward(_ token: Int, _ fields: String..., user: Int = 50) throws -> String {
        try poller.startCard(token, user: user, fields.map { "," + $0 }.joined())
        if case .nack(let nack) = poller.node.lastResponse { return nack.slug }
        guard case .registered(let result) = poller.node.lastResponse else { return "" }
        let word = result.awaitsRun ? "waits" : result.ended ? "ended" : String(result.instance)
        return ([word] + result.warnings.map(\.rule)).joined(separator: " ")
    }

    /// The pushes to the tokens from 50 on.
    private func pushes() -> [String] { poller.pushes().filter { Int($0.prefix { $0 != " " }) ?? 0 >= 50 }.sorted() }

    // MARK: The open run

    @Test(arguments: [false, true]) func aCardThatARemovalRestartsIsUpdatedAndEnded(isSplit: Bool) throws {
        try open(isSplit: isSplit, Self.audience)
        #expect(try forward(51, Self.a) == "1")
        try poller.reset(removes: true)
        try poller.put(2, Self.a, Self.audience)
        _ = pushes()
        #expect(try forward(52, Self.a, #""instance":1"#) == "2" && pushes() == ["52 update 2"])
        #expect(try forward(51, Self.a) == "ended" && pushes() == ["51 end 1"])
        try poller.end(Self.a)
        #expect(pushes() == ["52 end 2"])
    }

    @Test(arguments: [false, true], [[51, 52], [52, 51]])
    func aRemovedCardsLateTokenDisplacesNoLiveOne(isSplit: Bool, order: [Int]) throws {
        try open(isSplit: isSplit, Self.audience)
        try forward(53, Self.a)
        try poller.reset(removes: true)
        try poller.put(2, Self.a, Self.audience)
        for token in order { #expect(try forward(token, Self.a) == "2") }
        _ = pushes()
        try poller.put(3, Self.a, Self.audience)
        #expect(pushes() == ["51 update 3", "52 update 3"])
        try poller.cluster.ask(#""cards","action":"end","activity":"match","user":"u50""#)
        #expect(pushes() == ["51 end 3", "52 end 3"])
    }

    @Test func aRestartEndsEachOfADevicesTokens() throws {
        try open(isSplit: false, Self.audience)
        try forward(53, Self.a)
        try poller.reset(removes: true)
        try poller.put(2, Self.a, Self.audience)
        for token in [51, 52] { try forward(token, Self.a) }
        _ = pushes()
        try poller.cluster.ask(#""cards","action":"restart","activity":"match","user":"u50""#)
        poller.wait(seconds: 5)
        try forward(54, Self.a)
        #expect(pushes().filter { $0.contains(" end") } == ["51 end 2", "52 end 2"])
    }

    @Test(arguments: [false, true]) func aRestartEndsATokenThatNamesNoRunAndOneBesideIt(isNamedFirst: Bool) throws {
        try open(isSplit: false, Self.audience)
        try forward(53, Self.a)
        try poller.reset(removes: true)
        try poller.put(2, Self.a, Self.audience)
        if isNamedFirst { try forward(52, Self.a) }
        try forward(51)
        try forward(52, Self.a)
        _ = pushes()
        try poller.cluster.ask(#""cards","action":"restart","activity":"match","user":"u50""#)
        poller.wait(seconds: 5)
        try forward(54, Self.a)
        #expect(pushes().filter { $0.contains(" end") } == ["51 end 2", "52 end 2"])
    }

    @Test func aLateTokenOfARestartedCardDoesNotDisplaceItsSuccessor() throws {
        try open(isSplit: false, Self.audience)
        try poller.cluster.ask(#""cards","action":"restart","activity":"match","user":"u50""#)
        poller.wait(seconds: 5)
        for token in [52, 51] { try forward(token, Self.a) }
        _ = pushes()
        try poller.end(Self.a)
        #expect(pushes() == ["51 end 1", "52 end 1"])
    }

    @Test func aTokenOfTheOpenRunForestallsAHeldStart() throws {
        try open(isSplit: false)
        try poller.end(Self.a)
        try poller.pause()
        try poller.put(2, Self.b, Self.audience)
        #expect(try forward(51, Self.b) == "2")
        try poller.resume()
        #expect(Set(pushes()) == ["51 update 2"])
    }

    @Test func aLabelShowsThatACardWasRemoved() throws {
        try open(isSplit: false, Self.audience)
        try poller.reset(removes: true)
        try poller.put(2, Self.a, Self.audience)
        _ = pushes()
        #expect(try forward(51, Self.a, #""instance":1,"generation":1"#) == "ended" && pushes() == ["51 end 1"])
    }

    @Test(arguments: [false, true], [false, true])
    func whileARunIsSuspendedAPushedCardEndsAndANewOneWaits(isSplit: Bool, lapses: Bool) throws {
        try open(isSplit: isSplit, Self.audience, #""end_after_idle_s":60"#)
        if lapses { poller.wait(seconds: 70) } else { try poller.reset(removes: true) }
        #expect(try forward(51, Self.a) == "ended" && pushes() == ["51 end 1"])
        #expect(try forward(61, Self.a, user: 61) == "waits" && pushes() == [])
        try poller.put(2, Self.a, Self.audience)
        #expect(pushes() == ["50 start 2", "61 update 2"])
    }

    @Test func aNewTokenOfTheFirstInstanceReplacesTheOld() throws {
        try open(isSplit: false)
        for token in [51, 52] { try forward(token, Self.a) }
        _ = pushes()
        try poller.put(2, Self.a)
        #expect(pushes() == ["52 update 2"])
    }

    // MARK: A finished run

    @Test(arguments: [false, true]) func aLateTokenGetsASilentEndAndNoOtherRunsState(isSplit: Bool) throws {
        try open(isSplit: isSplit, Self.audience)
        try poller.end(Self.a, Poller.alert("Done"))
        // A younger alert would still ring.
        poller.wait(seconds: 121)
        _ = pushes()
        #expect(try forward(53, Self.a) == "ended" && pushes() == ["53 end 1"])
        try poller.put(2, Self.b, Self.audience)
        _ = pushes()
        #expect(try forward(52, Self.b) == "2" && forward(51, Self.a) == "ended")
        try poller.put(3, Self.b, Self.audience)
        #expect(pushes() == ["51 end 1", "52 update 2", "52 update 3"])
        try poller.put(4, Self.c, Self.audience)
        _ = pushes()
        #expect(try forward(54, Self.a) == "ended" && pushes() == ["54 end"])
    }

    @Test(arguments: [false, true]) func theNextRunKeepsOnlyTheCardsThatNameNoRun(isSplit: Bool) throws {
        try open(isSplit: isSplit)
        try forward(51, Self.a)
        try forward(52, Self.b)
        try forward(61, user: 61)
        _ = pushes()
        try poller.put(2, Self.b, Poller.alert("Go"))
        #expect(pushes() == ["51 end 1", "52 update 2 Go", "61 update 2 Go"])
        #expect(try forward(53, Self.a) == "ended" && pushes() == ["53 end 1"])
    }

    @Test(arguments: [false, true], [false, true])
    func aRemovalThatOutlastsAFailoverHasNoOtherRunsState(instanceEnds: Bool, isReset: Bool) throws {
        try open(isSplit: false)
        try forward(51, Self.a)
        try poller.pause()
        try poller.put(2, Self.b)
        if isReset { try poller.reset() }
        if instanceEnds {
            try poller.end(Self.b)
            try poller.put(3, Self.c)
        }
        poller.cluster.moveAll()
        _ = pushes()
        try poller.resume()
        poller.wait(seconds: 2)
        #expect(pushes() == ["51 end"])
    }

    /// Card 52 has waited for the run, 53 joins it later, and 61 names no run.
    @Test(arguments: [false, true], [false, true])
    func aHeldAlertOfTheFormerRunSkipsTheCardsOfTheNext(isSplit: Bool, moves: Bool) throws {
        for updatesBetween in [false, true] {
            let test = try TokenRunTests()
            try test.open(isSplit: isSplit)
            try test.forward(61, user: 61)
            try test.poller.pause()
            try test.poller.put(2, Self.a, Poller.alert("Old"))
            if updatesBetween { try test.poller.put(3, Self.a) }
            try test.forward(52, Self.b)
            try test.poller.put(4, Self.b)
            if moves { test.poller.cluster.moveAll() }
            try test.forward(53, Self.b, user: 53)
            _ = test.pushes()
            try test.poller.resume()
            test.poller.wait(seconds: 5)
            #expect(test.pushes() == ["52 update 4", "53 update 4", "61 update 2 Old", "61 update 4"])
        }
    }

    @Test(arguments: [false, true]) func eachRecordNamesItsRunAfterAFailover(isSplit: Bool) throws {
        try open(isSplit: isSplit)
        try poller.put(2, Self.b)
        try poller.cluster.publish("update")
        poller.cluster.moveAll()
        let runs = (poller.cluster.split?.parts ?? [nil]).flatMap {
            poller.node.rows(of: poller.cluster.key.with(partitionShard: $0))
        }.filter { $0.kind == StoredKind.record.rawValue }.map { EventRecord.decode($0)?.record.run }
        #expect(Set(runs) == [StableHash.of("b")])
    }

    // MARK: An unknown run

    @Test(arguments: [false, true], [false, true]) func aTokenWaitsForItsOwnRun(isSplit: Bool, moves: Bool) throws {
        try open(isSplit: isSplit)
        #expect(try forward(51, Self.c) == "waits" && forward(51) == "waits")
        try poller.end(Self.a)
        try poller.put(2, Self.b)
        if moves { poller.cluster.moveAll() }
        try poller.end(Self.b)
        #expect(pushes() == [])
        try poller.put(3, Self.c, Self.audience, Poller.alert("Go"))
        #expect(pushes() == ["51 update 3 Go"])
        poller.wait(seconds: 3_700)
        #expect(pushes() == [])
    }

    @Test func theFirstAckCountsTheCardThatHasWaited() throws {
        #expect(try forward(51, #""run":7"#) == "waits")
        #expect(try poller.put(1, #""run":"7""#) == "opened" && poller.ack?.put?.cards == 1)
        #expect(pushes() == ["51 update 1"])
    }

    @Test(arguments: [false, true], [false, true]) func aTokenWaitsForEightHours(isSplit: Bool, moves: Bool) throws {
        try open(isSplit: isSplit)
        try forward(51, Self.b)
        poller.wait(seconds: 28_700)
        if moves { poller.cluster.moveAll() }
        #expect(pushes() == [])
        poller.wait(seconds: 100)
        #expect(pushes() == ["51 end"])
    }

    @Test(arguments: [false, true]) func aRunThatEndsUnopenedEndsItsCard(isSplit: Bool) throws {
        try open(isSplit: isSplit)
        try forward(51, Self.b)
        try poller.end(Self.b)
        poller.wait(seconds: 5)
        #expect(pushes() == ["51 end"])
    }

    @Test func anOpenRunWithoutANameIsPointedOut() throws {
        try poller.put(1)
        #expect(try forward(51, Self.a) == "waits open-run-unnamed" && pushes() == [])
        try poller.put(1, Self.a)
        #expect(pushes() == ["51 update 1"])
    }

    /// A partition hears its run's name only some seconds after an upgrade is complete.
    @Test(arguments: [false, true], [false, true])
    func aSuccessorThatHasWaitedEndsTheOldCard(moves: Bool, isLabeledLater: Bool) throws {
        let test = try Self(tokensMax: moves ? 100 : 1)
        try test.waitAsSuccessor(moves: moves, isLabeledLater: isLabeledLater)
    }

    private func waitAsSuccessor(moves: Bool, isLabeledLater: Bool) throws {
        try poller.cluster.addFollowers(50..<51)
        try poller.put(1, Self.audience)
        try forward(51, #""instance":1,"generation":1"#)
        try poller.cluster.ask(#""cards","action":"restart","activity":"match","user":"u50""#)
        poller.wait(seconds: 5)
        if isLabeledLater { try forward(52, Self.a) }
        #expect(try forward(52, Self.a, #""instance":1,"generation":2"#) == "waits open-run-unnamed")
        if moves { poller.cluster.moveAll() }
        _ = pushes()
        try poller.put(1, Self.a, Self.audience)
        #expect(pushes() == ["51 end 1", "52 update 1"])
    }

    @Test(arguments: [
        (#""devices","action":"remove","user":"u50","end":true"#, ["51 end"]),
        (#""devices","action":"erase","user":"u50""#, ["51 end"]),
        (#""cards","action":"end","activity":"match","user":"u50""#, ["51 end"]),
        (#""unregister","activity":"match","user":"u50","device":"d""#, []),
    ])
    func aWaitingTokenCanBeTakenAway(request: String, expected: [String]) throws {
        try poller.cluster.addFollowers(50..<51)
        try forward(51, Self.a)
        try poller.cluster.ask(request)
        try poller.put(1, Self.a)
        #expect(pushes() == expected)
    }

    @Test func aRemovalFindsAWaitingTokenBesideThatOfAnEndedRun() throws {
        try open(isSplit: false)
        try forward(51, Self.a)
        try poller.end(Self.a)
        #expect(try forward(52, Self.b) == "waits")
        _ = pushes()
        try poller.cluster.ask(#""unregister","activity":"match","user":"u50","device":"d""#)
        try poller.put(2, Self.b)
        #expect(pushes() == [])
    }

    @Test func theEndOfACardThatWaitsForASuspendedRunHasItsState() throws {
        try open(isSplit: false)
        try poller.reset(removes: true)
        #expect(try forward(51, Self.a) == "waits" && pushes() == [])
        try poller.cluster.ask(#""devices","action":"remove","user":"u50","end":true"#)
        #expect(pushes() == ["51 end 1"])
    }

    @Test func waitingTokensAreLimited() throws {
        let small = try Poller { $0.tokensPerActivityMax = 10 }
        for token in 1...20 { try small.startCard(token, "," + Self.a) }
        for user in 2...3 { #expect(try small.startCard(20 + user, user: user, "," + Self.a) == 0) }
        #expect(try small.startCard(24, user: 4, "," + Self.a) == nil)
        try small.put(1, Self.a)
        #expect(small.pushes().sorted() == (Array(13...20) + [22, 23]).map { "\($0) update 1" })
    }

    @Test func manyInstancesDoNotEvictAWaitingToken() throws {
        try forward(51, Self.a)
        for run in 1...10 {
            try poller.put(1, #""run":\#(run)"#)
            try forward(run, #""run":\#(run)"#, user: run)
            try poller.end(#""run":\#(run)"#)
        }
        try poller.put(2, Self.a)
        #expect(pushes() == ["51 update 2"])
    }

    // MARK: Requests

    private func forwardBatch() throws -> String {
        let lines = zip(poller.cluster.tokenLines(51..<54), [Self.a, Self.b, #""run":3"#]).map {
            "\($0.dropLast()),\($1)}"
        }
        return try poller.cluster.ask(#""devices","action":"tokens","activity":"match""#, lines: lines)
    }

    @Test(arguments: [false, true]) func eachLineOfABatchHasItsRun(isSplit: Bool) throws {
        try open(isSplit: isSplit)
        try poller.end(Self.a)
        try poller.put(2, Self.b)
        #expect(try forwardBatch().contains(#""accepted":3"#) && pushes() == ["51 end 1", "52 update 2"])
        try poller.end(Self.b)
        try poller.put(3, #""run":3"#)
        #expect(pushes() == ["52 end 2", "53 update 3"])
    }

    @Test func anOlderNodeIsToldToRefuseTheField() throws {
        let request = try poller.cluster.request(#""register","activity":"match","token":"abab",\#(Self.a)"#)
        #expect(String(decoding: request.frames()[1], as: UTF8.self).contains(#""run":"a","strict":true"#))
    }
}
