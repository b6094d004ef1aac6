import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonGateway

/// `carillon channel end` and `channel reset`, and what names a channel's refusals and its activities.
@Suite struct ChannelRepairTests {
    private let poller: Poller

    init() throws {
        poller = try Poller()
        try poller.cluster.ask(#""channel","action":"create","channel":"match""#)
    }

    @discardableResult
    private func publish(_ state: Int, _ fields: String = "", event: String = "update", id: String? = nil) throws
        -> String
    {
        try poller.cluster.ask(
            #""publish","channel":"match","priority":10,"id":"\#(id ?? "e\(state)")"\#(fields)"#,
            lines: [#"{"aps":{"event":"\#(event)","content-state":{"n":\#(state)}}}"#]
        ).split(separator: " ").first.map(String.init) ?? ""
    }

    @discardableResult private func admin(_ action: String, _ fields: String = "") throws -> String {
        try poller.cluster.ask(#""cards","action":"\#(action)","channel":"match"\#(fields)"#)
    }

    private func dispute() throws -> Dispute? {
        try poller.list(#""status":"not-applied","channels":true"#).first?.dispute
    }

    /// The broadcasts since the last call. A repeat counts once.
    private func broadcasts() -> [String] {
        poller.wait(seconds: 5)
        return poller.pushes().reduce(into: []) { if $0.last != $1 { $0.append($1) } }
    }

    @Test(arguments: ["update", "end"]) func anEndPassesAPauseWithoutWhatIsHeld(held: String) throws {
        try publish(1)
        try poller.pause()
        try publish(2, event: held)
        #expect(try poller.list(#""channels":true"#).map(\.isHeld) == [true])
        #expect(try admin("end-all") == #"{"devices":0}"#)
        #expect(poller.node.pushes.allSatisfy { $0.item.passesPause })
        #expect(broadcasts() == ["channel end 1"])
        #expect(try admin("end-all") == "ended" && publish(3) == "ended")
        try poller.resume()
        #expect(broadcasts() == [])
    }

    @Test func aChannelWithoutEventsCanBeEnded() throws {
        #expect(try poller.list(#""channels":true"#).isEmpty)
        try admin("end-all", #","remove":true"#)
        let end = try #require(poller.node.pushes.first?.item.payload)
        #expect(String(decoding: end, as: UTF8.self).contains("dismissal-date"))
        #expect(try poller.cluster.ask(#""cards","action":"end-all","channel":"other""#) == "unknown-channel")
    }

    @Test func aLastingRefusalIsNamedAndLifted() throws {
        try publish(1, #","revision":900"#)
        for count in 1...3 {
            #expect(try publish(2, #","revision":2"#) == "superseded")
            #expect(try dispute()?.count == count && dispute()?.isRoutine == (count < 3))
        }
        #expect(
            try dispute()?.command(app: "shop", channel: "match") == "carillon channel reset --yes --app shop match")
        #expect(try poller.dispute() == nil, "the list of activities stays one of activities")
        _ = broadcasts()
        try admin("reset")
        poller.node.move(try #require(Key(app: "shop", kind: .channel, name: "match")))
        #expect(try publish(2, #","revision":2"#, id: "e1") == "ack")
        #expect(broadcasts().last == "channel update 2")
    }

    @Test func anAcceptedEventEndsTheDispute() throws {
        try publish(1, #","revision":5"#)
        try publish(2, #","revision":4"#)
        try publish(3, #","revision":6"#)
        #expect(try dispute() == nil)
    }

    @Test func aResetLetsEventsFollowOneEnd() throws {
        try publish(1)
        try poller.pause()
        try admin("end-all")
        try admin("reset", #","skip_ended":true"#)
        #expect(try admin("end-all") == "ended")
        poller.node.move(try #require(Key(app: "shop", kind: .channel, name: "match")))
        #expect(try publish(2) == "ack")
        #expect(broadcasts().allSatisfy { $0.hasPrefix("channel end") })
        try poller.resume()
        #expect(broadcasts().last == "channel update 2")
        try publish(3, event: "end")
        #expect(try publish(4) == "ended")
        #expect(try admin("reset", #","skip_ended":true"#) == "ended")
    }

    /// A bad deploy's event, the right one that it keeps out, and the repair.
    @Test(arguments: [
        ("end", "", "update", "", Dispute.Repair.reset),
        ("update", #","instance":5"#, "update", #","instance":1"#, .forget),
        ("end", #","not_before_ms":1789003600000"#, "update", "", .forget),
        ("update", #","revision":9"#, "end", #","revision":1"#, .end),
    ])
    func theNamedRepairWorks(wrong: String, fields: String, right: String, own: String, repair: Dispute.Repair) throws {
        try #require(try publish(1, fields, event: wrong) == "ack")
        #expect(try publish(2, own, event: right) != "ack")
        #expect(try dispute()?.repair == repair)
        switch repair {
        case .forget: try poller.cluster.ask(#""forget","channel":"match""#)
        case .end: try admin("end-all")
        default: try admin("reset")
        }
        if repair != .end { try publish(2, own, event: right) }
        #expect(broadcasts().last?.hasPrefix("channel \(right)") == true)
        #expect(try dispute() == nil)
    }

    @Test func aWrongEndThatAPauseHoldsIsDropped() throws {
        try publish(1)
        try poller.pause()
        try publish(2, event: "end")
        #expect(try publish(3) != "ack" && dispute()?.repair == .forget)
        try poller.cluster.ask(#""forget","channel":"match""#)
        try publish(3)
        try poller.resume()
        #expect(broadcasts() == ["channel update 3"])
    }

    @Test func theActivitiesOnAChannelAreFound() throws {
        // A start must name an ID in base64, which those of `LoneNode` are not.
        var entry = ChannelEntry(app: 0, policy: .none, state: .live)
        entry.channelID = Array("dHN0/XNyY2gtY2hubA==".utf8)
        poller.node.core.owner.handle(
            .channelChanged(key: try #require(Key(app: "shop", kind: .channel, name: "match")), entry),
            now: Moment(wallMilliseconds: poller.node.wallMilliseconds, bootMilliseconds: 0))
        try poller.cluster.addFollowers(1..<3, osVersion: "18.2")
        let start: String =
            #"{"aps":{"event":"start","content-state":{},"attributes-type":"T","attributes":{},"#
            + #""alert":{"title":"t","body":"b"},"input-push-channel":"dHN0\/XNyY2gtY2hubA=="}}"#
        try #require(
            try poller.cluster.ask(#""publish","activity":"game","id":"s","user":"u1""#, lines: [start]).hasPrefix(
                "ack"))
        #expect(try poller.list(#""on_channel":"match""#).map(\.activity) == ["game"])
        #expect(try poller.list(#""on_channel":"other""#).isEmpty)
        try poller.cluster.ask(#""cards","action":"end-all","activity":"game""#)
        #expect(try poller.list(#""on_channel":"match""#).isEmpty)
    }

    @Test func anExactListingHasOnlyThatName() throws {
        for name in ["order/1", "order/17"] {
            try poller.cluster.ask(#""put","activity":"\#(name)""#, lines: [#"{"state":{}}"#])
        }
        #expect(try poller.list(#""prefix":"order/1""#).map(\.activity) == ["order/1", "order/17"])
        #expect(try poller.list(#""prefix":"order/1","exact":true"#).map(\.activity) == ["order/1"])
        #expect(try poller.list(#""prefix":"order/","exact":true"#).isEmpty)
        #expect(try poller.list(#""prefix":"order/1","exact":true,"status":"ended""#).isEmpty)
    }

    @Test(arguments: [3, 40]) func anAutomaticChannelLeadsToItsActivity(followers: Int) throws {
        try poller.cluster.addFollowers(1..<followers, osVersion: "18.2")
        try poller.put(1, #""topics":["t"],"attributes_type":"T""#)
        try poller.cluster.ask(#""channel","action":"list""#)
        guard case .channel(let all) = poller.node.lastResponse else { throw CancellationError() }
        let names: [String] = all.channels.map(\.channel).filter { $0.hasPrefix("auto/") }
        try #require(!names.isEmpty)
        for name in names { #expect(try poller.list(#""on_channel":"\#(name)""#).map(\.activity) == ["match"]) }
    }

    @Test func onlyAnAdminsEndAndResetTakeAChannel() throws {
        let traits = try poller.cluster.request(#""cards","action":"end-all","channel":"match""#).traits
        #expect(traits.right == .administer && traits.command == "channel end")
        for fields in [#""action":"restart","user":"u""#, #""action":"reset","remove":true"#] {
            #expect(throws: WireFault.self) { try poller.cluster.request(#""cards","channel":"match",\#(fields)"#) }
        }
    }

    @Test func anImportRecordsNoAdoption() {
        var request = ChannelRequest(action: .create, app: "shop", channel: "match", channelID: "QQ==")
        #expect(request.marks == .adopted)
        (request.isImported, request.isPermanent) = (true, true)
        #expect(request.marks == .permanent)
    }
}
