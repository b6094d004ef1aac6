import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonOwner
import Testing
import Wire

/// Update tokens that must reach only the run that has started their card: late ones that name no run, and those of
/// phones whose JWT lacks the activity. User 50 has the first run, and user 60 the second.
@Suite struct LateTokenTests {
    private let poller: Poller

    init() throws { try self.init(identifiesCards: true) }

    private init(identifiesCards: Bool) throws {
        poller = try Poller(identifiesCards: identifiesCards)
        try poller.cluster.addFollowers(50..<51)
        try poller.cluster.addFollowers(60..<61)
    }

    /// Opens or updates a run whose state is its number.
    private func put(run: Int, for users: Int..., state: Int? = nil) throws {
        let names = users.map { #""u\#($0)""# }.joined(separator: ",")
        let audience = users.isEmpty ? "" : #","users":[\#(names)],"attributes_type":"T""#
        try poller.put(state ?? run, #""run":\#(run)\#(audience)"#)
    }

    private func passToOtherUser(ends: Bool = true) throws {
        try put(run: 1, for: 50)
        if ends { try poller.end(#""run":1"#) }
        try put(run: 2, for: 60)
        _ = pushes()
    }

    private func pushes() -> [String] { poller.pushes().filter { !$0.contains("start") }.sorted() }

    private func register(_ token: Int, _ fields: String) throws {
        try poller.cluster.ask(#""register","activity":"match","token":"\#(SplitCluster.token(token))",\#(fields)"#)
    }

    /// The response to a phone whose JWT lacks the activity. Token 0 is none.
    private func outsideClaim(_ command: String = "register", _ token: Int, user: Int = 50, _ fields: String = "")
        throws -> String
    {
        let named = token == 0 ? "" : #","token":"\#(SplitCluster.token(token))""#
        let request = try poller.cluster.request(
            #""\#(command)","activity":"match","outside_claim":true,"user":"u\#(user)","device":"d"\#(named)\#(fields)"#
        )
        let first = poller.node.submit(ofPhones: [request])
        poller.cluster.wait(milliseconds: 1_500)
        try #require(!(first + poller.node.responses()).isEmpty)
        return if case .nack(let nack) = poller.node.lastResponse { nack.slug } else { "ok" }
    }

    private func hasStoredUser() -> Bool {
        let kinds = [StoredKind.start.rawValue, StoredKind.startPlan.rawValue]
        return poller.node.rows(of: poller.cluster.key).contains {
            kinds.contains($0.kind) && $0.value != nil && $0.bytes.firstRange(of: Array("u50".utf8)) != nil
        }
    }

    // MARK: Late tokens

    @Test(arguments: [false, true], [false, true])
    func aLateTokenNeverJoinsAnotherUsersRun(identifiesCards: Bool, ends: Bool) throws {
        let test = try Self(identifiesCards: identifiesCards)
        try test.passToOtherUser(ends: ends)
        try test.poller.startCard(51, user: 50)
        try test.put(run: 2, for: 60, state: 3)
        #expect(test.pushes() == ["51 end 1"])
    }

    @Test(arguments: [#""user":"u50""#, #""device":"d""#, #""user":"u50","device":"d","generation":1"#])
    func itIsKnownByItsUserOrItsDevice(fields: String) throws {
        try put(run: 1, for: 50)
        // User 70 has no device with the same ID.
        try put(run: 2, for: 70)
        try register(51, fields)
        #expect(pushes() == ["51 end 1"])
    }

    @Test(arguments: ["", #","generation":1"#])
    func aTokenThatIsRefusedForItsInstanceHasItsCardRemoved(generation: String) throws {
        try poller.cluster.publish("start", #","user":"u50""#)
        try poller.cluster.publish("end")
        try poller.cluster.publish("start", #","user":"u60""#)
        _ = pushes()
        #expect(try poller.startCard(51, user: 50, #","instance":1"# + generation) == nil)
        #expect(pushes() == ["51 end 2"])
    }

    @Test func theLateTokenOfAnEventsCardGetsItsOwnLastState() throws {
        try poller.cluster.publish("start", #","user":"u50""#)
        try poller.cluster.publish("end")
        try poller.cluster.publish("start", #","user":"u60""#)
        _ = pushes()
        try poller.startCard(51, user: 50)
        #expect(pushes() == ["51 end 2"])
    }

    @Test func theStartOutlastsFailoversLaterRunsAndARetry() throws {
        try passToOtherUser()
        try poller.end(#""run":2"#)
        poller.cluster.moveAll()
        _ = pushes()
        for run in [3, 4] {
            try poller.startCard(51, user: 50)
            try put(run: run, for: 60)
            #expect(pushes() == ["51 end"])
            poller.cluster.moveAll()
        }
    }

    @Test func theLateTokenOfASecondPushedCardJoinsNoRunEither() throws {
        try passToOtherUser()
        for generation in [1, 2] {
            #expect(try poller.startCard(50 + generation, user: 50, #","generation":\#(generation)"#) == 0)
        }
    }

    @Test func otherCardsStillJoinTheOpenRun() throws {
        try passToOtherUser()
        #expect(try poller.startCard(71, user: 70) == 2)
        #expect(try poller.startCard(52, user: 50, #","generation":0"#) == 2)
        #expect(try poller.startCard(51, user: 50) == 0)
        // The start has its token now.
        #expect(try poller.startCard(53, user: 50) == 2)
    }

    @Test(arguments: [false, true]) func aRunWithoutAnAudienceOrForTheSameUserTakesTheToken(namesUser: Bool) throws {
        try put(run: 1, for: 50)
        try poller.end(#""run":1"#)
        if namesUser { try put(run: 2, for: 60, 50) } else { try put(run: 2) }
        #expect(try poller.startCard(51, user: 50) == 2)
    }

    @Test func aStartWhoseTokenHasComeIsNotKept() throws {
        try put(run: 1, for: 50)
        try poller.startCard(51, user: 50)
        try put(run: 2, for: 60)
        #expect(!hasStoredUser())
        #expect(try poller.startCard(52, user: 50) == 2)
    }

    @Test(arguments: [#""devices","action":"erase","user":"u50""#, #""forget","activity":"match""#])
    func theStartGoesWithItsUserOrItsActivity(request: String) throws {
        try passToOtherUser()
        #expect(hasStoredUser())
        try poller.cluster.ask(request)
        poller.wait(seconds: 3)
        #expect(!hasStoredUser())
        #expect((try poller.cluster.report() != nil) == request.contains("erase"))
    }

    @Test func theStartIsStoredOnceTheUpgradeIsComplete() throws {
        try put(run: 1, for: 50)
        let call = try poller.cluster.request(
            #""put","activity":"match""#, lines: [#"{"state":{},"run":2,"users":["u60"],"attributes_type":"T"}"#])
        _ = poller.node.submit(beforeUpgrade: call)
        poller.wait(seconds: 1)
        #expect(!hasStoredUser())
        poller.node.core.owner.featureLevel = .newest
        poller.wait(seconds: 1)
        poller.cluster.moveAll()
        #expect(try poller.startCard(51, user: 50) == 0)
    }

    @Test func theStartOutlastsASplit() throws {
        try passToOtherUser()
        try poller.cluster.addTokens(1..<31)
        try #require(poller.cluster.split != nil)
        _ = pushes()
        try poller.startCard(51, user: 50)
        try put(run: 2, for: 60, state: 3)
        #expect(pushes().filter { $0.hasPrefix("51 ") } == ["51 end 1"])
    }

    @Test(arguments: ["", #","instance":1,"generation":1"#], [false, true])
    func theStartOutlastsTheErasureOfTheNextUser(fields: String, isOpen: Bool) throws {
        try poller.cluster.addFollowers(70..<71)
        try passToOtherUser()
        try poller.cluster.ask(#""devices","action":"erase","user":"u60""#)
        poller.wait(seconds: 3)
        let kinds = poller.node.rows(of: poller.cluster.key).filter { $0.value != nil }.map(\.kind)
        #expect(kinds.count { $0 == StoredKind.startPlan.rawValue } == 1 && !kinds.contains(StoredKind.record.rawValue))
        poller.cluster.moveAll()
        if isOpen { try put(run: 3, for: 70) }
        try poller.startCard(51, user: 50, fields)
        try put(run: 3, for: 70, state: 4)
        #expect(pushes() == ["51 end"])
    }

    @Test func whatAnErasureLeavesForOthersIsForgottenInTime() throws {
        try passToOtherUser()
        try poller.cluster.ask(#""devices","action":"erase","user":"u60""#)
        poller.wait(seconds: 3)
        #expect(hasStoredUser())
        poller.wait(seconds: 13 * 3_600)
        #expect(!hasStoredUser())
    }

    @Test func aFailoverWhileALargeAudienceIsReadLosesNoStart() throws {
        let large = try Poller { $0.partitions.threshold = 10_000 }
        for first in [1, 901, 1_801] { try large.cluster.addFollowers(first..<first + 900) }
        try large.put(1, #""run":1,"topics":["t"],"attributes_type":"T""#)
        large.wait(seconds: 10)
        let call = try large.cluster.request(
            #""put","activity":"match""#, lines: [#"{"state":{},"run":2,"users":["other"],"attributes_type":"T"}"#])
        large.node.submitAndTakeOneTurn(call)
        let stored = large.node.rows(of: large.cluster.key).count { $0.value != nil }
        try #require((256..<2_700).contains(stored))
        large.cluster.moveAll()
        _ = large.pushes()
        for first in [1, 901, 1_801] { try large.cluster.addTokens(first..<first + 900) }
        let pushes = large.pushes()
        #expect(pushes.count == 2_700)
        #expect(pushes.count { !$0.contains("end") } == 0)
    }

    @Test func everyDeviceOfALargeAudienceIsKept() throws {
        let large = try Poller { $0.partitions.threshold = 10_000 }
        try large.cluster.addFollowers(1..<301)
        try large.put(1, #""run":1,"topics":["t"],"attributes_type":"T""#)
        large.wait(seconds: 5)
        try large.put(2, #""run":2,"users":["other"],"attributes_type":"T""#)
        large.cluster.moveAll()
        _ = large.pushes()
        try large.cluster.addTokens(1..<301)
        let pushes = large.pushes()
        #expect(pushes.count == 300)
        #expect(pushes.allSatisfy { $0.contains("end") })
    }

    // MARK: Outside the claim

    @Test func aPhoneRegistersAndReportsTheCardThatWasStartedOnIt() throws {
        try put(run: 1, for: 50)
        #expect(try outsideClaim("register", 51, #","instance":1,"generation":1"#) == "ok")
        try put(run: 1, for: 50, state: 2)
        #expect(pushes().last == "51 update 2")
        #expect(try outsideClaim("unregister", 0, #","reason":"dismissed","instance":1,"generation":1"#) == "ok")
        try put(run: 1, for: 50, state: 3)
        #expect(pushes() == [])
    }

    @Test(arguments: [("register", 61), ("unregister", 61), ("unregister", 0)], [false, true])
    func anotherPhoneIsRefused(request: (command: String, token: Int), hasActivity: Bool) throws {
        if hasActivity { try put(run: 1, for: 50) }
        #expect(try outsideClaim(request.command, request.token, user: 60) == "phone-not-allowed")
        #expect(pushes() == [])
        #expect((try poller.cluster.report() != nil) == hasActivity)
    }

    @Test(arguments: ["", #","run":2"#, #","instance":2"#, #","instance":2,"generation":1"#, #","instance":3"#])
    func nothingThatThePhoneNamesGetsItIntoTheNextRun(fields: String) throws {
        try passToOtherUser()
        #expect(try outsideClaim("register", 51, fields) == "ok")
        try poller.end(#""run":2"#)
        try put(run: 3, for: 60)
        #expect(pushes() == [fields.isEmpty ? "51 end 1" : "51 end"])
    }

    @Test func aTokenAfterTheEndDoesNotWaitForTheNextRun() throws {
        try put(run: 1, for: 50)
        #expect(try outsideClaim("register", 51) == "ok")
        try poller.end(#""run":1"#)
        #expect(try outsideClaim("register", 52) == "ok")
        _ = pushes()
        try put(run: 2)
        #expect(try outsideClaim("register", 53) == "phone-not-allowed")
        #expect(pushes() == [])
    }

    @Test(arguments: [false, true]) func itsCardDoesNotCarryOnIntoARunThatKeepsTheCards(moves: Bool) throws {
        try put(run: 1, for: 50)
        #expect(try outsideClaim("register", 51) == "ok")
        _ = pushes()
        try put(run: 2)
        #expect(pushes() == ["51 end 1"])
        if moves { poller.cluster.moveAll() }
        #expect(try outsideClaim("register", 52) == "ok")
        #expect(pushes() == ["52 end"])
    }

    @Test func aCardThatTheBackendHasEndedDoesNotReturn() throws {
        try put(run: 1, for: 50, 60)
        try poller.cluster.ask(#""cards","action":"end","activity":"match","user":"u50""#)
        #expect(try outsideClaim("register", 51) == "ok")
        #expect(pushes() == ["51 end"])
    }

    @Test func aSplitActivityTakesTheTokenAndTheReport() throws {
        try poller.put(1, #""run":1"#)
        try poller.cluster.addTokens(1..<31)
        try #require(poller.cluster.split != nil)
        try put(run: 1, for: 50)
        _ = pushes()
        #expect(try outsideClaim("register", 61, user: 60) == "phone-not-allowed")
        #expect(try outsideClaim("register", 51) == "ok")
        #expect(pushes().allSatisfy { $0 == "51 update 1" })
        #expect(try outsideClaim("unregister", 51, #","reason":"dismissed""#) == "ok")
        try put(run: 1, for: 50, state: 2)
        #expect(!pushes().contains("51 update 2"))
    }
}
