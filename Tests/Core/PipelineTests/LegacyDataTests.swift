import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonOwner

/// What only earlier releases have stored. Each test fails without its reader in a `+Legacy` file.
@Suite struct LegacyDataTests {
    private let poller: Poller

    init() throws { poller = try Poller() }

    private func keyState() throws -> KeyState {
        try #require(poller.node.core.owner.events.keys.states[poller.cluster.key])
    }

    @Test func anEventOf01IsKnownByItsIDAlone() throws {
        func publish(_ state: Int) throws -> String {
            try poller.cluster.ask(
                #""publish","activity":"match","id":"e""#,
                lines: [#"{"aps":{"event":"update","content-state":{"n":\#(state)}}}"#])
        }
        #expect(try [publish(1), publish(2)] == ["ack", "reused-id"])
        try keyState().identifyNewest(by: 0)
        #expect(try publish(2) == "ack again" && keyState().lastSequence == 1)
    }

    @Test func aCallOf08ThatClearedTheTimelineIsKnownAtItsRetry() throws {
        try poller.put(1, #""id":"a""#)
        let record = try #require(try keyState().newest?.record)
        let cleared = RecentEvents.content(of: [TimelineEntry]())
        try keyState().identifyNewest(by: record.publishedHash ^ cleared)
        try poller.put(2, #""id":"b""#)
        #expect(try !poller.put(1, #""id":"a""#).hasPrefix("refused"))
        #expect(try keyState().lastSequence == 2)
    }

    @Test func anAlertThat09HasHashedDoesNotRingAgain() throws {
        try poller.startCard()
        let alert = #"{"title":"Hello","sound":null}"#
        let body = #"{"state":{"n":1},"alert":\#(alert)}"#
        guard case .publish(var publish) = try poller.cluster.request(#""put","activity":"match""#, lines: [body]),
            let call = publish.put
        else { return #expect(Bool(false)) }
        var digest = call.digest
        digest.otherSpelling = nil
        publish.put = PutCall(body: call.body, digest: digest, start: call.start, attributesType: call.attributesType)
        _ = poller.node.submit(.publish(publish), afterMilliseconds: .zero)
        #expect(try keyState().runRecord?.alert == AlertHash(of: Array(alert.utf8)).written)
        poller.wait(seconds: 61)
        #expect(try [poller.call("put", body), poller.put(2, #""alert":\#(alert)"#)] == ["unchanged", "updated"])
        #expect(poller.pushes() == ["1 update 1 Hello", "1 update 2"])
    }

    /// Version 3 ends with the producer, and version 4 with `keptUntil`.
    @Test(arguments: [UInt8(3), 4]) func aChannelOf05HasNoCreationTimeAndKeepsItsRow(version: UInt8) throws {
        var dated = ChannelEntry(app: 0, policy: .mostRecent, state: .live)
        dated.channelID = [65]
        dated.keptUntil = WallTime(milliseconds: 9)
        dated.createdAt = WallTime(milliseconds: 7)
        var row = Array(dated.row.dropLast(version == 3 ? 16 : 8))
        row[0] = version
        let entry = try #require(ChannelEntry(row: row, app: 0))
        #expect(entry.channelID == [65])
        #expect(entry.createdAt == .zero)
        #expect(entry.keptUntil.milliseconds == (version == 3 ? 0 : 9))
        #expect(entry.row == row)
    }

    /// The phones are still registered as guests, and 0.4 has put each token in the part of its new user.
    @Test func aTokenThat04HasPlacedIsEnded() throws {
        let cluster = poller.cluster
        let guests = (0..<40).map {
            #"{"device":"ph\#($0)","os_version":"17.2","topics":["t"],"#
                + #""start_token":"\#(SplitCluster.token($0, "bb"))"}"#
        }
        try cluster.ask(#""devices","action":"update""#, lines: guests)
        try cluster.publish("start", #","topics":["t"]"#)
        let split = try #require(cluster.split)
        var misplaced = 0
        for phone in 0..<6 {
            let name = DeviceName(app: 0, user: Array("bob".utf8), device: Array("ph\(phone)".utf8))
            let part = split.part(of: AudienceSplit.home(user: name.user[...], device: name.device[...]))
            if part != split.part(of: cluster.node.core.owner.home(of: name, token: [])) { misplaced += 1 }
            let input = RegisterInput(
                origin: 0, key: cluster.key.with(partitionShard: part),
                destination: Destination(kind: .token, app: 0, address: Array(SplitCluster.token(phone).utf8)),
                user: name.user, device: name.device)
            cluster.node.core.handle(.request(.forPart(.register(input))), now: cluster.node.now)
            cluster.wait(milliseconds: 200)
            try cluster.ask(#""cards","action":"end","activity":"match","user":"bob","device":"ph\#(phone)""#)
        }
        #expect(misplaced > 0 && cluster.takePushes(.end) == (0..<6).map { SplitCluster.token($0) })
    }
}
