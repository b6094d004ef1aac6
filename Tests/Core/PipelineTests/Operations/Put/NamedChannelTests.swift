import CarillonActivityTypes
import CarillonDelivery
import CarillonGateway
import Testing
import Wire

/// `put` with one of the backend's own channels.
@Suite struct NamedChannelTests {
    private static let own = #""channel":"own""#
    private let poller: Poller

    init() throws {
        poller = try Poller { $0.lifecycles[0]?.endAfterIdleSeconds = 600 }
        try poller.cluster.ask(#""channel","action":"create","channel":"own""#)
    }

    private func rival(_ command: String, _ body: String) throws -> String {
        try poller.cluster.ask(#""\#(command)","activity":"rival""#, lines: [body])
        return if case .nack(let nack) = poller.node.lastResponse { "\(nack.slug): \(nack.text)" } else { "ack" }
    }

    @Test(arguments: [false, true]) func theChannelGetsEachStateAndTheEndOnce(moves: Bool) throws {
        #expect(try poller.put(1, Self.own, Poller.alert("Kick-off")) == "opened")
        if moves { poller.cluster.moveAll() }
        #expect(try poller.put(2, Poller.alert("Goal")) == "updated")
        #expect(poller.ack?.put?.isWatched == true)
        try poller.end(#""state":{"n":3}"#)
        if moves { poller.cluster.moveAll() }
        poller.wait(seconds: 900)
        #expect(poller.pushes() == ["channel update 1 Kick-off", "channel update 2 Goal", "channel end 3"])
    }

    @Test func aSecondActivityWaitsForTheEndOfTheFirst() throws {
        let call = #"{"state":{"n":7},\#(Self.own)}"#
        try poller.put(1, Self.own)
        #expect(try rival("put", call).contains("the activity match"))
        try poller.end()
        #expect(try rival("put", call) == "ack")
        let timestamps = poller.node.pushes.map(\.item.timestampSeconds)
        #expect(poller.pushes() == ["channel update 1", "channel end 1", "channel update 7"])
        #expect(timestamps == Set(timestamps).sorted())
    }

    @Test func eventsCannotComeBetweenARunsPushes() throws {
        try poller.put(1, Self.own)
        let event = [#"{"aps":{"event":"update","content-state":{"n":9}}}"#]
        #expect(try poller.cluster.ask(#""publish","channel":"own","id":"e""#, lines: event).contains("channel-in-use"))
        try poller.end()
        #expect(try poller.cluster.ask(#""publish","channel":"own","id":"e""#, lines: event).hasPrefix("ack"))
    }

    @Test func aNewRunEndsTheLastOneFirst() throws {
        try poller.cluster.addFollowers(1..<2)
        try poller.put(1, Self.own, Poller.anna, #""run":"a""#)
        try poller.put(2, Self.own, Poller.anna, #""run":"b""#)
        poller.wait(seconds: 3)
        #expect(
            poller.pushes().filter { $0.hasPrefix("channel") }.map { $0.prefix(11) } == [
                "channel upd", "channel end", "channel upd",
            ])
    }

    @Test(arguments: [false, true]) func onlyAnAutomaticEndThatACallAskedForReachesIt(isAsked: Bool) throws {
        try poller.put(1, Self.own + (isAsked ? #","end_after_idle_s":300"# : ""))
        poller.wait(seconds: 700)
        #expect(poller.pushes() == ["channel update 1"] + (isAsked ? ["channel end 1"] : []))
        try poller.end(#""state":{"n":2}"#)
        #expect(poller.pushes() == (isAsked ? [] : ["channel end 2"]))
    }

    @Test func aUsersRemovalSparesIt() throws {
        try poller.cluster.addFollowers(1..<2)
        try poller.put(1, Self.own, Poller.anna)
        try poller.startCard()
        try poller.cluster.ask(#""cards","action":"end","activity":"match","user":"u1""#)
        #expect(poller.pushes().filter { $0.contains(" end") } == ["1 end 1"])
    }

    @Test(arguments: [#""users":["u1","u2"]"#, #""topics":["t"]"#])
    func aDeviceThatReportsACardGetsNoSecond(audience: String) throws {
        try poller.cluster.addFollowers(1..<3, osVersion: "18.2")
        let list = #"{"user":"u1","device":"d","cards":[{"activity":"match","status":"running"}]}"#
        try poller.cluster.ask(#""devices","action":"update""#, lines: [list])
        try poller.put(1, Self.own, audience, #""attributes_type":"T""#, Poller.alert("Kick-off"))
        poller.wait(seconds: 40)
        #expect(
            poller.pushes().filter { $0.hasSuffix("Kick-off") }.sorted() == [
                "2 start 1 Kick-off", "channel update 1 Kick-off",
            ])
    }

    @Test func aReportedCardOnTheAutomaticChannelCountsToo() throws {
        let call = #""topics":["t"],"attributes_type":"T""#
        try poller.cluster.addFollowers(2..<3, osVersion: "18.2")
        try poller.put(1, call)
        let list = #""cards":[{"activity":"match","status":"running"}]"#
        let token = SplitCluster.token(1, "bb")
        try poller.cluster.ask(
            #""devices","action":"update""#,
            lines: [
                #"{"user":"u1","device":"d","os_version":"18.2","topics":["t"],"start_token":"\#(token)",\#(list)}"#
            ])
        poller.wait(seconds: 40)
        #expect(poller.pushes().filter { $0.contains("start") } == ["2 start 1"])
    }

    @Test func aChannelThatIsMissingOrChangesIsRefused() throws {
        #expect(try poller.put(1, #""channel":"other""#) == "refused: unknown-channel")
        try poller.cluster.ask(#""channel","action":"create","channel":"other""#)
        #expect(try poller.put(1, Self.own) == "opened")
        #expect(try poller.put(2, #""channel":"other""#) == "refused: bad-field")
    }

    @Test func aCallForANamesakeOfAChannelIsNoted() throws {
        try poller.cluster.ask(#""channel","action":"create","channel":"match""#)
        try poller.put(1)
        #expect(poller.notes.contains("channel-not-named"))
        try poller.put(2, #""channel":"match""#)
        #expect(!poller.notes.contains("channel-not-named") && poller.pushes() == ["channel update 2"])
    }

    @Test func aProducerNeedsItsRightToTheChannel() throws {
        _ = poller.node.greet(Principal(user: "scores", credential: "scores", role: .producer))
        let body = [#"{"state":{},\#(Self.own)}"#]
        #expect(try poller.cluster.ask(#""put","activity":"match/1""#, lines: body).contains("not-allowed"))
    }

    @Test func anEventWaitsBehindTheCallThatClaimsTheChannel() throws {
        let end = #"{"aps":{"event":"end","content-state":{"n":2}}}"#
        let requests = try [
            poller.cluster.request(#""put","activity":"match""#, lines: [#"{"state":{"n":1},\#(Self.own)}"#]),
            poller.cluster.request(#""publish","activity":"match","id":"e""#, lines: [end], sequence: 2),
        ]
        _ = poller.node.submit(together: requests)
        poller.wait(seconds: 5)
        #expect(poller.pushes().last == "channel end 2")
    }

    @Test func anEndEventAfterTheBuiltInIdleTimeReachesIt() throws {
        let poller = try Poller()
        try poller.cluster.ask(#""channel","action":"create","channel":"own""#)
        try poller.put(1, Self.own)
        poller.wait(seconds: 9 * 3_600)
        try poller.cluster.publish("end")
        poller.wait(seconds: 5)
        #expect(poller.pushes().last?.hasPrefix("channel end") == true)
    }

    @Test func aResumedRunGoesOnWhileAnotherHasItsChannel() throws {
        try poller.put(1, Self.own)
        poller.wait(seconds: 700)
        #expect(try rival("put", #"{"state":{"n":7},\#(Self.own)}"#) == "ack")
        #expect(try poller.put(2) == "opened")
        #expect(try rival("end", "{}") == "ack")
        poller.wait(seconds: 5)
        #expect(poller.pushes() == ["channel update 1", "channel update 7", "channel end 7", "channel update 2"])
    }

    @Test func aRetryCanAddTheChannel() throws {
        try poller.put(1, #""id":"a""#)
        #expect(try poller.put(1, #""id":"a""#, Self.own) == "updated" && poller.pushes() == ["channel update 1"])
    }

    @Test func aReportedCardThatRegistersATokenIsNoChannelCard() throws {
        try poller.cluster.addFollowers(1..<2)
        let list = #"{"user":"u1","device":"d","os_version":"18.2","cards":[{"activity":"match","status":"running"}]}"#
        try poller.cluster.ask(#""devices","action":"update""#, lines: [list])
        try poller.put(1, Self.own, Poller.anna)
        #expect(try poller.cluster.report()?.starts.map(\.state) == ["channel"])
        try poller.startCard()
        #expect(try poller.cluster.report()?.starts.map(\.state) != ["channel"])
    }

    @Test func aCardThatIsReportedSoonAfterTheLastEndCounts() throws {
        try poller.cluster.addFollowers(1..<2, osVersion: "18.2")
        try poller.put(1, Self.own, #""run":"a""#)
        try poller.end(#""run":"a""#)
        let list = #"{"user":"u1","device":"d","cards":[{"activity":"match","status":"running"}]}"#
        try poller.cluster.ask(#""devices","action":"update""#, lines: [list])
        try poller.put(2, Self.own, Poller.anna, #""run":"b""#)
        #expect(poller.pushes() == ["channel update 1", "channel end 1", "channel update 2"])
    }

    @Test func theChannelLeadsToItsRunningActivity() throws {
        try poller.put(1, Self.own)
        #expect(try poller.list(#""on_channel":"own""#).map(\.activity) == ["match"])
        try poller.end()
        #expect(try poller.list(#""on_channel":"own""#).isEmpty)
    }
}
