import CarillonActivityTypes
import CarillonCoreTypes
import LiveActivity
import Testing
import Wire

/// The scheduled start of a split activity, when some of its shards lose data.
@Suite struct PartitionRecoveryTests {
    private static let start: String =
        #""publish","activity":"match","id":"e1","topics":["t"],"not_before_ms":1789000020000"#
    private static let payload: String =
        #"{"aps":{"event":"start","attributes-type":"T","attributes":{},"content-state":{},"#
        + #""alert":{"title":"a","body":"b"}}}"#

    private let cluster: SplitCluster
    private let partition: Key

    init() throws {
        cluster = try SplitCluster()
        try cluster.addFollowers(0..<40)
        try cluster.ask(Self.start, lines: [Self.payload])
        partition = cluster.key.with(partitionShard: try #require(cluster.split?.shards.first))
    }

    private func waitForStart() { cluster.wait(milliseconds: 1_789_000_022_000 - cluster.node.wallMilliseconds) }

    private func lost() throws -> String { try cluster.ask(#""activities","status":"lost""#) }

    @Test(arguments: [false, true]) func itReachesEveryFollower(isPartitionEmpty: Bool) throws {
        for key in (cluster.split?.parts ?? []).map({ cluster.key.with(partitionShard: $0) }) {
            cluster.node.move(key, survivors: isPartitionEmpty && key == partition ? [] : cluster.node.rows(of: key))
        }
        waitForStart()
        let started: [String] = cluster.takePushes(.start)
        #expect(started.count == 40 && Set(started).count == 40)
        #expect(try !lost().contains("match"))
    }

    @Test func aStartThatFellDueBeforeThePartitionsHadItIsLost() throws {
        func isOfSplit(_ row: RowContent) -> Bool { row.kind == StoredKind.split.rawValue }
        let start = #""publish","activity":"match","id":"e2","users":["u1"],"not_before_ms":1789000019000"#
        cluster.node.stores = false
        _ = cluster.node.submit(try cluster.request(start, lines: [Self.payload]))
        let unconfirmed = cluster.node.rows(of: cluster.key).filter(isOfSplit)
        cluster.node.stores = true
        try cluster.addFollowers(40..<41)
        waitForStart()
        #expect(try !lost().contains("match"))
        let settled = cluster.node.rows(of: cluster.key).filter { !isOfSplit($0) }
        cluster.node.move(cluster.key, survivors: settled + unconfirmed)
        #expect(try lost().contains(#""status":"lost""#))
    }

    @Test func onePartitionsLossIsTheActivitys() throws {
        let rows: [RowContent] = cluster.node.rows(of: partition)
        waitForStart()
        _ = cluster.takePushes(.start)
        cluster.node.move(partition, survivors: rows)
        cluster.wait(milliseconds: 1_000)
        #expect(try lost().contains(#""status":"lost""#) && cluster.takePushes(.start).isEmpty)
        #expect(try cluster.ask(Self.start, lines: [Self.payload]) == "ack")
        #expect((1..<20).contains(cluster.takePushes(.start).count))
        #expect(try cluster.ask(Self.start, lines: [Self.payload]) == "ack again")
        #expect(try !lost().contains("match"))
    }
}
