import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// A split activity behaves like a whole one, seen from its backend and from APNs.
@Suite struct PartitionTests {
    private let cluster: SplitCluster
    private let toTopic: String = #","topics":["t"]"#

    init() throws { cluster = try SplitCluster() }

    private func tokens(_ numbers: some Sequence<Int>, _ prefix: String = "aa") -> [String] {
        numbers.map { SplitCluster.token($0, prefix) }
    }

    private func start() throws {
        try cluster.addFollowers(0..<40)
        #expect(try cluster.publish("start", toTopic) == "ack")
        try #require(cluster.split?.shards.count == 4)
    }

    @Test func everyFollowerIsStartedOnceAndTheReceiptIsTheSum() throws {
        try start()
        #expect(Set(cluster.node.pushes.map(\.item.keyHandle)).count == 4)
        #expect(cluster.takePushes(.start) == tokens(0..<40, "bb"))
        #expect(cluster.node.receipts.map(\.outcome) == [.apnsAccepted])
        #expect(cluster.node.receipts.last?.counts.reached == 40)
        try cluster.addFollowers(40..<45)
        cluster.moveAll()
        #expect(cluster.takePushes(.start) == tokens(40..<45, "bb"))
        let funnel: FunnelView? = try cluster.report()?.funnel
        #expect(funnel?.targeted == 45 && funnel?.accepted == 45 && funnel?.isInProgress == false)
    }

    @Test func aTimelineReachesEveryPartOnce() throws {
        try cluster.addTokens(0..<40)
        try #require(cluster.split != nil)
        let due: Int64 = cluster.node.wallMilliseconds + 8_000
        let payloads: [String] = [
            #"{"aps":{"event":"update","content-state":{"n":1}}}"#,
            #"{"aps":{"event":"end","alert":{"title":"a","body":"b"}}}"#,
        ]
        let header: String =
            #"{"seq":1,"app":"shop","command":"publish","activity":"match","id":"e","timeline":[{"at_ms":\#(due)}]}"#
        _ = cluster.node.submit(try ProducerMessage.decode((["CRL1", header] + payloads).map { Array($0.utf8) }).get())
        cluster.wait(milliseconds: 1_500)
        cluster.moveAll()
        #expect(cluster.takePushes(.end).isEmpty)
        cluster.wait(milliseconds: 5_000)
        #expect(cluster.takePushes(.end) == tokens(0..<40))
        #expect(try cluster.report()?.timeline?.entries.map(\.result) == ["published"])
    }

    @Test func aPendingEntryKeepsEveryPartRenewing() throws {
        let hour: Int64 = 3_600_000
        let cluster = try SplitCluster { $0.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 73 * hour) }
        try cluster.addFollowers(0..<40)
        let payloads: [String] = [
            #"{"aps":{"event":"start","content-state":{},"alert":{"title":"a","body":"b"},"#
                + #""attributes-type":"T","attributes":{}}}"#,
            #"{"aps":{"event":"end"}}"#,
        ]
        let header: String =
            #"{"seq":1,"app":"shop","command":"publish","activity":"match","id":"e","topics":["t"],"#
            + #""timeline":[{"at_ms":\#(cluster.node.wallMilliseconds + 100 * hour)}]}"#
        _ = cluster.node.submit(try ProducerMessage.decode((["CRL1", header] + payloads).map { Array($0.utf8) }).get())
        cluster.wait(milliseconds: 1_500)
        try #require(cluster.split != nil && cluster.takePushes(.start).count == 40)
        let lines: [String] = cluster.tokenLines(0..<40).map { $0.dropLast() + #","generation":1}"# }
        try cluster.ask(#""devices","action":"tokens","activity":"match""#, lines: lines)
        cluster.node.setClockAhead(milliseconds: 73 * hour)
        cluster.moveAll()
        for _ in 0..<60 { cluster.node.turn(milliseconds: 250) }
        #expect(cluster.takePushes(.start) == tokens(0..<40, "bb"))
    }

    @Test func aSmallAudienceStaysWhole() throws {
        try cluster.addFollowers(0..<19)
        try cluster.publish("start", toTopic)
        #expect(cluster.split == nil && cluster.takePushes(.start).count == 19)
    }

    @Test func tokensFromBeforeAndAfterTheSplitGetEachEventOnce() throws {
        try cluster.publish("update")
        try cluster.addTokens(0..<25)
        #expect(cluster.split?.residents.count == 25)
        #expect(try cluster.addTokens(20..<60).hasPrefix(#"{"accepted":40,"created":35"#))
        #expect(cluster.takePushes(.update) == tokens(0..<60))
        try cluster.ask(#""unregister","activity":"match","token":"\#(SplitCluster.token(59))""#)
        #expect(try cluster.report()?.tokenCount == 59)
        for event in [EventKind.update, .end] {
            try cluster.publish(event.name)
            #expect(cluster.takePushes(event) == tokens(0..<59))
            #expect(cluster.node.receipts.last?.counts.reached == 59)
        }
        #expect(try cluster.publish("update") == "ended")
    }

    @Test func aRefusedLineKeepsItsNumber() throws {
        try start()
        let lines: [String] = cluster.tokenLines(0..<10) + [#"{"token":"?"}"#] + cluster.tokenLines(10..<12)
        let result: String = try cluster.ask(#""devices","action":"tokens","activity":"match""#, lines: lines)
        #expect(result.hasPrefix(#"{"accepted":12"#) && result.contains(#""line":11"#))
    }

    @Test func eachPartitionHasOneChannel() throws {
        try cluster.addFollowers(0..<40, osVersion: "18.2")
        try cluster.publish("start", toTopic)
        #expect(cluster.takePushes(.start).count == 40)
        try cluster.publish("update")
        let channels: [String] = cluster.takePushes(.update)
        #expect(channels.count == 4 && Set(channels).count == 4)
        #expect(try cluster.report()?.funnel?.onChannel == 40)
    }

    @Test func theNextInstanceHasItsOwnAudience() throws {
        try start()
        try cluster.addTokens(0..<40)
        try cluster.publish("end")
        #expect(cluster.takePushes(.end) == tokens(0..<40) + ["id-1", "id-2", "id-3", "id-4"])
        try cluster.publish("start", #","user":"u7""#)
        #expect(cluster.takePushes(.start) == tokens([7], "bb"))
        let report: ActivityReport? = try cluster.report()
        #expect(report?.key.instance == 2 && report?.tokenCount == 0 && report?.starts.count == 1)
    }

    @Test(arguments: [true, false]) func aScheduledStartIsMovedOrCancelledEverywhere(isMoved: Bool) throws {
        try cluster.addFollowers(0..<40)
        try cluster.publish("start", toTopic + #","not_before_ms":1789000030000"#)
        #expect(cluster.split != nil && cluster.takePushes(.start).isEmpty)
        let action: String = isMoved ? #""move","not_before_ms":1789000000000"# : #""cancel""#
        #expect(try cluster.ask(#""schedule","activity":"match","action":\#(action)"#) == #"{"starts":1}"#)
        if !isMoved { cluster.wait(milliseconds: 32_000) }
        #expect(cluster.takePushes(.start).count == (isMoved ? 40 : 0))
    }

    @Test func aStartThatIsAboutToLeaveCannotBeCancelled() throws {
        try cluster.addFollowers(0..<40)
        try cluster.publish("start", toTopic + #","not_before_ms":1789000030000"#)
        cluster.wait(milliseconds: 1_789_000_028_000 - cluster.node.wallMilliseconds)
        #expect(try cluster.ask(#""schedule","activity":"match","action":"cancel""#) == "superseded")
    }

    @Test func everyScheduledStartGetsItsOutcomeAfterAMove() throws {
        try cluster.addTokens(100..<125)
        try cluster.addFollowers(0..<40)
        for user in 0..<40 { try cluster.publish("start", #","user":"u\#(user)","not_before_ms":1789000100000"#) }
        cluster.moveAll()
        cluster.wait(milliseconds: 1_789_000_135_000 - cluster.node.wallMilliseconds)
        #expect(cluster.takePushes(.start).count == 40)
        try cluster.ask(#""status","activity":"match","id":"e3""#)
        #expect("\(cluster.node.lastResponse.map { "\($0)" } ?? "")".contains("apnsAccepted"))
    }

    @Test func aTokenThatGainsItsUserKeepsOneSender() throws {
        try start()
        _ = cluster.takePushes(.start)
        for number in 0..<8 {
            let token: String = #""register","activity":"match","token":"\#(SplitCluster.token(number))""#
            for name in ["", #","device":"d""#, #","user":"u\#(number)","device":"d""#] {
                try cluster.ask(token + name)
            }
        }
        try cluster.publish("update")
        #expect(cluster.takePushes(.update).filter { !$0.hasPrefix("id-") } == tokens(0..<8))
        #expect(try cluster.report()?.tokenCount == 8)
    }

    @Test func oneUsersCardIsEnded() throws {
        try start()
        try cluster.addTokens(0..<40)
        #expect(try cluster.ask(#""cards","action":"end","activity":"match","user":"u7""#) == #"{"devices":1}"#)
        #expect(cluster.takePushes(.end) == tokens([7]))
        #expect(try cluster.report()?.funnel?.targeted == 40)
    }

    @Test func aGuestThatSignsInIsNotStartedAgain() throws {
        func lines(_ user: (Int) -> String) -> [String] {
            (0..<40).map {
                #"{\#(user($0))"device":"g\#($0)","topics":["t"],"start_token":"\#(SplitCluster.token($0, "bb"))"}"#
            }
        }
        try cluster.ask(#""devices","action":"update""#, lines: lines { _ in "" })
        try cluster.publish("start", toTopic)
        #expect(cluster.split != nil && cluster.takePushes(.start).count == 40)
        try cluster.ask(#""devices","action":"update""#, lines: lines { #""user":"u\#($0)","# })
        cluster.moveAll()
        #expect(cluster.takePushes(.start).isEmpty)
    }

    @Test func theTokenLimitCountsAllParts() throws {
        let limited: SplitCluster = try SplitCluster { $0.tokensPerActivityMax = 30 }
        try limited.addTokens(0..<20)
        try limited.addTokens(20..<30)
        #expect(limited.split != nil)
        limited.wait(milliseconds: 2_000)
        #expect(try limited.addTokens(30..<40).hasPrefix(#"{"accepted":0"#))
    }

    @Test func theListShowsOneActivityAndForgettingLeavesNoRows() throws {
        try start()
        try cluster.addTokens(0..<40)
        let shards: [UInt16] = cluster.split?.shards ?? []
        let page: String = try cluster.ask(#""activities""#)
        #expect(page.split(separator: #""activity":"match""#).count == 2 && page.contains(#""token_count":40"#))
        #expect(cluster.node.rowCount(of: cluster.key, shards) > 40)
        #expect(try cluster.ask(#""forget","activity":"match""#) == "registered")
        #expect(cluster.split == nil && cluster.node.rowCount(of: cluster.key, shards) == 0)
    }

    @Test(arguments: [false, true]) func aScheduledEndGivesWay(toReplacement: Bool) throws {
        try start()
        try cluster.addTokens(0..<40)
        try cluster.publish("end", #","not_before_ms":\#(cluster.node.wallMilliseconds + 3_600_000)"#)
        #expect(try cluster.report().map { $0.state == "live" && $0.endsAtMilliseconds != nil } == true)
        cluster.moveAll()
        #expect(cluster.takePushes(.end).isEmpty)
        let fields: String = toReplacement ? #","replace":true,"user":"u7""# : ""
        #expect(try cluster.publish(toReplacement ? "start" : "end", fields) == "ack")
        #expect(cluster.node.pushes.count { $0.item.event == .start } == (toReplacement ? 1 : 0))
        #expect(cluster.takePushes(.end) == tokens(0..<40) + ["id-1", "id-2", "id-3", "id-4"])
    }

    @Test(arguments: [false, true]) func anActivityThatIsOverIsForgottenWithItsPartitions(isCancelled: Bool) throws {
        let brief: SplitCluster = try SplitCluster {
            ($0.activityKeepMilliseconds, $0.lifecycles[0]) = (10_000, LifecycleOptions(endAfterIdleSeconds: 28_800))
        }
        try brief.addFollowers(0..<40)
        let later: String = isCancelled ? #","not_before_ms":\#(brief.node.wallMilliseconds + 3_600_000)"# : ""
        try brief.publish("start", toTopic + later)
        let shards: [UInt16] = try #require(brief.split?.shards)
        _ = try isCancelled ? brief.ask(#""schedule","action":"cancel","activity":"match""#) : brief.publish("end")
        brief.wait(milliseconds: 25_000)
        #expect(brief.split == nil && brief.node.rowCount(of: brief.key, shards) == 0)
    }

    @Test func anUnusedActivityIsForgottenWithItsPartitions() throws {
        let brief: SplitCluster = try SplitCluster { $0.activityKeepMilliseconds = 10_000 }
        try brief.addTokens(0..<20)
        try brief.addTokens(20..<40)
        let shards: [UInt16] = try #require(brief.split?.shards)
        brief.wait(milliseconds: 40_000)
        #expect(brief.split == nil && brief.node.rowCount(of: brief.key, shards) == 0)
    }
}
