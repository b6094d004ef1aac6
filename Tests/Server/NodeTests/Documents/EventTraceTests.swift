import CarillonAPI
import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonGateway
import CarillonTelemetry
import LiveActivity
import Testing
import Wire

@testable import CarillonNode

@Suite struct EventTraceTests {
    private static func key(_ name: String) -> Key { Key(app: "shop", kind: .activity, name: name)! }
    private func id(_ number: UInt8) -> TraceID { TraceID([number], Self.key("a")) }

    private func document(_ trace: EventTrace) throws -> JSONValue {
        let bytes = TraceDocument(trace.notesByKey(of: [1]), responses: { _ in [] }, key: { _ in Self.key("adopted") })
            .bytes(node: "n1")
        return try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: ProducerProtocol.documentBytesMax))
    }

    @Test func keysThatShareAnEventIDStayApart() throws {
        var trace = EventTrace()
        trace.record([1], Self.key("a"), .taken(from: "scores"), at: 10)
        trace.record([2], Self.key("a"), .taken(from: "scores"), at: 10)
        trace.record([1], Self.key("b"), .taken(from: "scores"), at: 11)
        trace.record(id(1), .settled(.apnsAccepted), at: 12)
        trace.record(TraceID([1], Self.key("adopted")), .dispatch, at: 13, .dispatched(keyHandle: 1, sequence: 1))
        let steps = try #require(document(trace)["stages"]?.array)
        #expect(steps.map { $0["key"]?.string } == ["a", "a", "b", "adopted"].map { "shop/activity/\($0)" })
        #expect(steps.map { $0["at_ms"]?.integer } == [10, 12, 11, 13])
        let times = try #require(trace.times(of: Self.key("b"))[id(1).event])
        #expect(times.first == 11 && times.settled == nil)
    }

    @Test func widelySharedIDKeepsTheLatestKeys() throws {
        var trace = EventTrace()
        for number in 1...1_600 { trace.record([1], Self.key("\(number)"), .takenFromNode, at: 1) }
        let found = try document(trace)
        #expect(found["omitted_keys"]?.integer == 100)
        #expect(found["stages"]?.array?.last?["key"]?.string == "shop/activity/1600")
    }

    @Test func trafficKeepsEachSpanInBoundedIntervals() {
        var history = TrafficHistory()
        for second: Int64 in 0...1_000 {
            history.sample(at: second * 1_000, lag: { second == 997 ? 40 : 0 }) {
                var totals = TrafficHistory.Totals(events: UInt64(second), pushes: UInt64(second * 3), errors: 7)
                totals.acks = [2_000: 1_000, 9_000: second < 990 ? 0 : 1]
                totals.marks = second == 970 ? [.pause] : []
                return totals
            }
        }
        let short = history.intervals(of: .quarterHour)
        #expect(short.first == TrafficInterval(reported: [95_000, 5, 15, 0, 0, 0, 0, 5_000]))
        #expect(short.last == TrafficInterval(reported: [995_000, 5, 15, 40, 0, 0, 0, 5_000]))
        let day = history.intervals(of: .day)
        #expect(day.count == 3 && day.last == TrafficInterval(reported: [960_000, 40, 120, 40, 0, 9, 0, 40_000, 4]))
    }

    @Test func onlyTheFirstAcknowledgmentEndsReplicate() {
        var trace = EventTrace()
        for isRepeated in [false, true] {
            let ack = Acknowledgment(
                eventID: [1], version: Version(epoch: 1, sequence: 1), instance: 1, replicaCount: 2,
                isRepeated: isRepeated,
                outcome: .accepted)
            trace.record(ack, at: 10)
        }
        #expect(trace.notesByKey(of: [1]).joined().map(\.text.description) == ["stored on 2 replicas"])
    }

    @Test func oldNotesMakeRoom() {
        var trace = EventTrace(capacity: 3)
        for number in 1...5 { trace.record(id(UInt8(number)), .route, at: Int64(number), "") }
        #expect((1...5).map { trace.notesByKey(of: [UInt8($0)]).count } == [0, 0, 1, 1, 1])
        trace.record(id(4), .settle, at: 6, "")
        #expect(trace.notesByKey(of: [4]).joined().map(\.stage) == [.route, .settle], "in the order of time")
    }

    /// A producer that lost the answer sends an event again, perhaps minutes later: it came the first time.
    @Test func anEventThatIsSentAgainCameTheFirstTime() throws {
        var trace = EventTrace()
        trace.record(id(1), .ingest, at: 1_000, "from scores")
        trace.record(id(1), .route, at: 1_001, "owned here")
        trace.record(id(1), .settle, at: 1_050, .settled(.apnsAccepted))
        trace.record(id(1), .ingest, at: 61_000, "from scores")
        trace.record(id(1), .route, at: 61_001, "owned here")
        let known = try #require(trace.times(of: Self.key("a"))[id(1).event])
        #expect(known.first == 1_000 && known.settled == 1_050)
        let times = trace.stageTimes(ofLast: 100, since: 0)
        #expect(times.map(\.stage) == [.ingest, .route, .settle])
        #expect(times.allSatisfy { ($0.times.counts.last?.upTo ?? 0) < 1_000_000_000 })
    }

    @Test func aCallWithoutAnIDIsTimedFromItsArrivalAndForAMinute() {
        var trace = EventTrace()
        trace.record(id(1), .called(Self.key("a"), producer: Array("shop".utf8), waited: 800), at: 1_000)
        trace.record(id(1), .settled(.apnsAccepted), at: 1_700)
        #expect(trace.notesByKey(of: [1]).joined().map(\.atMilliseconds) == [200, 1_000, 1_700])
        #expect(trace.stageTimes(ofLast: 100, since: 1_500).map(\.times.maximum) == [1_500_000_000])
        #expect(trace.stageTimes(ofLast: 100, since: 1_701).isEmpty)
    }

    @Test func shardsAreListedWithTheKeyThatWasAskedFor() throws {
        var report = ShardsReport()
        report.shards = (0..<3).map {
            .init(shard: $0, epoch: 7, owner: "n2", replicas: ["n2", "n1"], state: ReportedShardState.replica.rawValue)
        }
        report.key = report.shards?[2]
        let document: JSONValue = report.json
        #expect(document["shards"]?.array?.count == 3)
        #expect(document["key"]?["shard"]?.integer == 2)
        #expect(document["key"]?["replicas"]?[1]?.string == "n1")
        #expect(document["shards"]?[0]?["state"]?.string == "copy")
        #expect(document["stuck"] == nil, "only the coordinator knows")
    }

    @Test func stuckShardsThatMissTheSameReplicasAreListedTogether() throws {
        let (here, away) = (NodeID(high: 1, low: 1), NodeID(high: 2, low: 2))
        func stuck(_ shard: UInt16, _ living: [NodeID], _ missing: [NodeID]) -> StuckShard {
            StuckShard(shard: shard, replicas: living + missing, living: living, missing: missing)
        }
        let all = [stuck(3, [here], [away]), stuck(5, [], [here, away]), stuck(4096, [here], [away])]
        var report = ShardsReport()
        report.stuck = StuckShards.groups(all) { $0 == here ? "n1" : "n2 (removed)" }
        let document: JSONValue = report.json
        #expect(document["stuck"]?[0]?["shards"]?.array?.map(\.integer) == [3, 4096])
        #expect(document["stuck"]?[0]?["living"]?[0]?.string == "n1")
        #expect(document["stuck"]?[0]?["missing"]?[0]?.string == "n2 (removed)")
        #expect(document["stuck"]?[1]?["shards"]?.array?.map(\.integer) == [5])
        #expect(document["stuck"]?[1]?["missing"]?.array?.count == 2)
    }
}
