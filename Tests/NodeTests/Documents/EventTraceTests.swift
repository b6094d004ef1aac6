import Cluster
import LiveActivity
import Telemetry
import Testing
import Wire

@testable import Node

@Suite struct EventTraceTests {
    @Test func anEventIsFollowedFromStageToStage() throws {
        var trace = EventTrace()
        trace.note([1], .ingest, at: 10, "from scores")
        trace.note([2], .ingest, at: 11, "")
        trace.note([1], .settle, at: 12, "apns_accepted")
        #expect(trace.notes(of: [1]).map(\.stage) == [.ingest, .settle])
        #expect(trace.notes(of: [3]).isEmpty)
        let bytes = trace.document(of: [1], node: "n1")
        let document = try JSONValue(parsing: bytes.span)
        #expect(document["node"]?.string == "n1")
        #expect(document["stages"]?[1]?["stage"]?.string == "Settle")
        #expect(document["stages"]?[1]?["at_ms"]?.integer == 12)
    }

    @Test func onlyTheFirstAcknowledgementEndsReplicate() {
        var trace = EventTrace()
        for isRepeated in [false, true] {
            let ack = Acknowledgement(
                eventID: [1], version: Version(epoch: 1, sequence: 1), instance: 1, copies: 2, isRepeated: isRepeated,
                outcome: .accepted)
            trace.note(ack, at: 10)
        }
        #expect(trace.notes(of: [1]).map(\.text.description) == ["on 2 disks"])
    }

    @Test func oldNotesMakeRoom() {
        var trace = EventTrace(capacity: 3)
        for number in 1...5 { trace.note([UInt8(number)], .route, at: Int64(number), "") }
        #expect(trace.overwritten == 2)
        #expect((1...5).map { trace.notes(of: [UInt8($0)]).count } == [0, 0, 1, 1, 1])
        trace.note([4], .settle, at: 6, "")
        #expect(trace.notes(of: [4]).map(\.stage) == [.route, .settle], "in the order of time")
    }

    /// A producer that lost the answer sends an event again, perhaps minutes later: it came the first time.
    @Test func anEventThatIsSentAgainCameTheFirstTime() throws {
        var trace = EventTrace()
        trace.note([1], .ingest, at: 1_000, "from scores")
        trace.note([1], .route, at: 1_001, "owned here")
        trace.note([1], .settle, at: 1_050, .settled(.apnsAccepted))
        trace.note([1], .ingest, at: 61_000, "from scores")
        trace.note([1], .route, at: 61_001, "owned here")
        let mark = try #require(trace.notes(of: [1]).first?.mark)
        #expect(trace.times(of: [mark])[mark]?.first == 1_000 && trace.times(of: [mark])[mark]?.settled == 1_050)
        let times = trace.stageTimes(ofLast: 100)
        #expect(times.map(\.stage) == [.ingest, .route, .settle])
        #expect(times.allSatisfy { ($0.times.counts.last?.upTo ?? 0) < 1_000_000_000 })
    }

    @Test func shardsAreListedWithTheKeyThatWasAskedFor() throws {
        let rows = (0..<3).map {
            ShardsDocument.Row(shard: $0, epoch: 7, owner: "n2", replicas: ["n2", "n1"], state: .copy)
        }
        let bytes = ShardsDocument(node: "n1", seedIsKnown: true, rows: rows, stuck: nil).bytes(keyShard: 2)
        let document = try JSONValue(parsing: bytes.span)
        #expect(document["shards"]?.array?.count == 3)
        #expect(document["key"]?["shard"]?.integer == 2)
        #expect(document["key"]?["replicas"]?[1]?.string == "n1")
        #expect(document["shards"]?[0]?["state"]?.string == "copy")
        #expect(document["stuck"] == nil, "only the coordinator knows")
    }

    @Test func stuckShardsThatMissTheSameCopiesAreListedTogether() throws {
        let (here, away) = (NodeID(high: 1, low: 1), NodeID(high: 2, low: 2))
        func stuck(_ shard: UInt16, _ living: [NodeID], _ missing: [NodeID]) -> StuckShard {
            StuckShard(shard: shard, replicas: living + missing, living: living, missing: missing)
        }
        let all = [stuck(3, [here], [away]), stuck(5, [], [here, away]), stuck(4096, [here], [away])]
        let groups = StuckGroup.groups(all) { $0 == here ? "n1" : "n2 (removed)" }
        let bytes = ShardsDocument(node: "n1", seedIsKnown: true, rows: [], stuck: groups).bytes(keyShard: nil)
        let document = try JSONValue(parsing: bytes.span)
        #expect(document["stuck"]?[0]?["shards"]?.array?.map(\.integer) == [3, 4096])
        #expect(document["stuck"]?[0]?["living"]?[0]?.string == "n1")
        #expect(document["stuck"]?[0]?["missing"]?[0]?.string == "n2 (removed)")
        #expect(document["stuck"]?[1]?["shards"]?.array?.map(\.integer) == [5])
        #expect(document["stuck"]?[1]?["missing"]?.array?.count == 2)
    }

    @Test func dispatchHasAMomentOfItsOwn() throws {
        var trace = EventTrace()
        trace.note(mark: EventID.mark(of: [1]), TraceStage.admitted, at: 10)
        let mark = try #require(trace.notes(of: [1]).first?.mark)
        trace.noteDispatch(mark: mark, at: 40)
        #expect(trace.notes(of: [1]).map(\.atMilliseconds) == [10, 40])
    }
}
