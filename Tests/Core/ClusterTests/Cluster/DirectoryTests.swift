import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoreTypes

/// Data directories that come back from a backup, and rows that a disk has spoilt.
@Suite struct DirectoryTests {
    private func whole() -> NodeNet {
        var net = NodeNet(["n1", "n2", "n3"], markMilliseconds: 1_000)
        let isWhole = net.until(60_000) { $0.isWhole }
        #expect(isWhole)
        return net
    }

    @Test func anOldCopyIsTreatedAsALostDisk() throws {
        var net = whole()
        let old = net.nodes["n2"]!.disk
        let id = net.nodes["n2"]!.core.identity?.id
        // The copy was made while it ran, and the run has marked its directory since.
        net.advance(3_000)
        net.kill("n2")
        net.advance(10_000)
        net.nodes["n2"]!.disk = old
        net.start("n2")
        #expect(net.until(30_000) { $0.begunAnew == 1 && $0.isWhole })
        #expect(net.nodes["n2"]!.core.identity?.id != id)
    }

    /// The peers ignore a run whose generation is below that of the lost one.
    @Test func anOldCopyIsFoundOutAfterARunWhoseClockWasAhead() {
        var net = whole()
        let old = net.nodes["n2"]!.disk
        net.clocksSet["n2"] = 3_600_000
        net.start("n2")
        net.advance(1_000)
        net.clocksSet["n2"] = 0
        #expect(net.until(20_000) { $0.maySend("n2") })
        let id = net.nodes["n2"]!.core.id
        net.start("n2", from: old)
        #expect(net.until(60_000) { $0.nodes["n2"]!.core.id != id && $0.maySend("n2") })
    }

    /// The copy passes the check, and lacks entries that the coordinator has seen it confirm.
    @Test func aCopyThatIsYoungerThanTheLastMarkCatchesUp() throws {
        var net = NodeNet(["n1", "n2", "n3"], markMilliseconds: 600_000)
        #expect(net.until(30_000) { $0.isWhole })
        net.advance(2_000)
        let leader = try #require(net.up.first { net.nodes[$0]!.core.isLeader })
        let follower = try #require(net.up.first { $0 != leader })
        let young = net.nodes[follower]!.disk
        net.give(leader, .channel(.create(origin: 1, app: 0, key: CoreDriver.channel(), policy: .none)))
        net.advance(500)
        net.start(follower, from: young)
        #expect(net.until(20_000) { $0.maySend(follower) })
        #expect(net.begunAnew == 0 && net.nodes[leader]!.core.isLeader)
    }

    @Test func onlyWhoMayLeadCanTellANodeThatItWasRemoved() throws {
        var net = whole()
        let core = net.nodes["n1"]!.core
        let (record, bootstrapConfig) = (try #require(core.identity), try #require(core.bootstrapConfig))
        let header = MeshHeader(
            cluster: bootstrapConfig.cluster, sender: NodeID(high: 7, low: 7), generation: 1, target: record.id,
            targetGeneration: record.generation)
        net.give("n1", .control(.membership(.refused(code: .removed, detail: "")), header))
        net.advance(100)
        let isRemoved = core.isRemoved
        #expect(!isRemoved)
    }

    @Test func theNewestDirectoryIsKept() throws {
        var net = whole()
        let ids = ["n1", "n2", "n3"].map { net.nodes[$0]!.core.identity?.id }
        net.advance(5_000)
        net.kill("n2")
        net.advance(10_000)
        net.start("n2")
        #expect(net.until(30_000) { $0.isWhole })
        for name in ["n1", "n2", "n3"] { net.kill(name) }
        for name in ["n1", "n2", "n3"] { net.start(name) }
        #expect(net.until(30_000) { $0.isWhole })
        #expect(["n1", "n2", "n3"].map { net.nodes[$0]!.core.identity?.id } == ids && net.begunAnew == 0)
    }

    @Test func whereAllAreRestoredNothingOldIsSent() throws {
        var net = NodeNet(["n1"])
        #expect(net.until(10_000) { $0.isWhole })
        try net.publish(at: "n1", origin: 1)
        net.advance(2_000)
        let old = net.nodes["n1"]!.disk
        net.kill("n1")
        net.nodes["n1"]!.disk = old
        net.restored = ["n1"]
        net.offers = []
        net.start("n1")
        #expect(net.until(10_000) { $0.isWhole })
        net.advance(5_000)
        #expect(net.offers.isEmpty)
        #expect(net.begunAnew == 0)
    }

    /// Publishes two events, of which the second waits for the name's next turn. Returns their owner.
    private func leaveAnEventUnsent(_ net: inout NodeNet) throws -> String {
        let key = try #require(Key(app: "cricket", kind: .activity, name: "order/1"))
        let owner = try #require(net.owner(of: key))
        let token = Destination(kind: .token, app: 0, address: Array("ab".utf8))
        net.give(
            owner,
            .request(
                .register(RegisterInput(origin: 1, key: key, instance: nil, destination: token, user: [], device: []))))
        for (origin, id) in [(2, "a"), (3, "b")] as [(UInt64, String)] {
            net.give(owner, NodeNet.event(origin, key, id))
            net.advance(200)
        }
        #expect(net.offers.count == 1)
        net.offers = []
        return owner
    }

    private func startRestored(_ names: Set<String>, _ net: inout NodeNet) {
        net.restored = names
        for name in names.sorted() { net.kill(name) }
        for name in names.sorted() { net.start(name) }
    }

    @Test(arguments: [false, true]) func aRestoredStartSendsOnlyWhatRunningPeersHaveSeen(restartsAll: Bool) throws {
        var net = whole()
        let owner = try leaveAnEventUnsent(&net)
        startRestored(restartsAll ? ["n1", "n2", "n3"] : [owner], &net)
        #expect(net.until(30_000) { $0.isWhole })
        net.advance(5_000)
        #expect(net.offers.isEmpty == restartsAll)
    }

    @Test func aRestoredStartUnderASlowClockSendsNothingOfTheBackup() throws {
        var net = whole()
        let owner = try leaveAnEventUnsent(&net)
        net.clocksSet[owner] = -3_600_000
        startRestored(["n1", "n2", "n3"], &net)
        net.clocksSet = [:]
        #expect(net.until(30_000) { $0.isWhole })
        net.advance(5_000)
        #expect(net.offers.isEmpty)
    }

    @Test func aRestoredStartUnderFastClocksRetiresNothingNewer() throws {
        var net = whole()
        net.clocksSet = ["n1": 3_600_000, "n2": 3_600_000, "n3": 3_600_000]
        startRestored(["n1", "n2", "n3"], &net)
        #expect(net.until(30_000) { $0.isWhole })
        net.clocksSet = [:]
        net.advance(5_000)
        let owner = try leaveAnEventUnsent(&net)
        net.kill(owner)
        #expect(net.until(30_000) { !$0.offers.isEmpty })
    }

    @Test func aSpoiltRowCostsTheReplicaAndNotTheNode() throws {
        var net = whole()
        try net.publish(at: "n1", origin: 1)
        net.advance(1_000)
        net.kill("n2")
        net.advance(10_000)
        let row = try #require(net.nodes["n2"]!.disk.keys.first { $0.kind == .record })
        let write = try #require(net.nodes["n2"]!.disk[row])
        var value = try #require(write.value)
        value[value.count / 2] ^= 1
        net.nodes["n2"]!.disk[row] = StoreWrite(kind: write.kind, key: write.key, value: value)
        net.start("n2", mayHaveFaults: true)
        let shard = UInt16(write.key[0]) << 8 | UInt16(write.key[1])
        let counts = net.nodes["n2"]!.core.isValid(shard)
        #expect(!counts)
        #expect(net.until(30_000) { $0.isWhole && $0.nodes["n2"]!.core.isValid(shard) })
        #expect(net.nodes["n2"]!.disk[row]?.value != value)
    }

    @Test func aNodeThatKnowsBetterAndComesLateIsNamedAndKeepsItsData() throws {
        var net = whole()
        let old = ["n1", "n2"].map { ($0, net.nodes[$0]!.disk) }
        net.advance(3_000)
        for name in net.up { net.kill(name) }
        for (name, disk) in old { net.start(name, from: disk) }
        #expect(net.until(30_000) { $0.maySend("n1") && $0.maySend("n2") })
        net.start("n3")
        net.advance(5_000)
        let witnesses = net.nodes["n1"]!.core.witnessesOfOldDirectory(now: net.now)
        let (id, takesPart) = (net.nodes["n3"]!.core.id, net.nodes["n3"]!.core.run!.directory.takesPart)
        #expect(witnesses.first == id && !takesPart && net.begunAnew == 0)
        for (name, _) in old { net.start(name) }
        #expect(net.until(10_000) { $0.begunAnew == 1 }, "its history is put aside, and never mixed into theirs")
    }

    @Test func aFrozenNodeThatKnowsBetterIsNamedAndKeepsItsDataToo() throws {
        var net = whole()
        let old = ["n1", "n2"].map { ($0, net.nodes[$0]!.disk) }
        net.advance(3_000)
        net.freeze("n3", true)
        for (name, disk) in old { net.start(name, from: disk) }
        #expect(net.until(30_000) { $0.maySend("n1") && $0.maySend("n2") })
        net.freeze("n3", false)
        net.advance(8_000)
        let isKeptWaiting = net.nodes["n3"]!.core.isKeptWaiting
        #expect(isKeptWaiting && net.begunAnew == 0 && !net.maySend("n3") && net.maySend("n1"))
    }

    /// Either peer may be the first to answer the late node.
    @Test(arguments: [("n1", "n2"), ("n2", "n1")])
    func aPeerThatIsMerelyBehindDoesNotOverruleOneThatKnowsOfTwoHistories(restored: String, behind: String) throws {
        // The copy is younger than the usual time between two marks.
        var net = NodeNet(["n1", "n2", "n3"], markMilliseconds: 600_000)
        #expect(net.until(30_000) { net in net.up.allSatisfy { net.maySend($0) } })
        net.advance(2_000)
        net.kill(behind)
        let old = net.nodes[restored]!.disk
        net.advance(15_000)
        for name in net.up { net.kill(name) }
        net.start(restored, from: old)
        net.start(behind)
        #expect(net.until(30_000) { $0.maySend("n1") && $0.maySend("n2") })
        net.start("n3")
        net.advance(5_000)
        let witnesses = net.nodes[restored]!.core.witnessesOfOldDirectory(now: net.now)
        let isKeptWaiting = net.nodes["n3"]!.core.isKeptWaiting
        #expect(witnesses.count == 1 && isKeptWaiting && net.begunAnew == 0)
    }

    @Test func aCopyFromBeforeTheNodeJoinedIsOldToo() throws {
        var net = NodeNet(["n1", "n2", "n3"], markMilliseconds: 1_000)
        let old = net.nodes["n2"]!.disk
        #expect(old.keys.map(\.kind) == [.node])
        net.advance(4_000)
        net.start("n2", from: old)
        #expect(net.until(10_000) { $0.begunAnew == 1 })
    }

    @Test(arguments: [3_600_000, 400 * 86_400_000] as [Int64], [false, true])
    func aBackupFromBeforeARunWithItsClockAheadRejoins(lead: Int64, isRestored: Bool) throws {
        var net = NodeNet(["n1", "n2", "n3"], markMilliseconds: 1_000, placedOnly: [0, Shard.registry])
        #expect(net.until(20_000) { $0.up.allSatisfy($0.maySend) })
        let old = net.nodes["n2"]!.disk
        net.clocksSet["n2"] = lead
        net.start("n2")
        net.advance(4_000)
        (net.clocksSet["n2"], net.restored) = (nil, isRestored ? ["n2"] : [])
        net.start("n2", from: old)
        #expect(net.until(60_000) { $0.maySend("n2") })
    }

    @Test func aDistrustedDirectoryGivesWayOnlyToAClusterThatRuns() {
        let ids = ConsensusDriver.names
        var check = DirectoryCheck(
            kept: Incarnation(generation: 7), isRestored: false, voters: VoterSet(voters: ids), me: ids[0], now: 0)
        check.distrust()
        let byOneThatWaits = check.receive(Incarnation(generation: 7), .unconfirmed, from: ids[1])
        let byOneThatNeverKnewIt = check.receive(Incarnation(generation: 0), .confirmed, from: ids[2])
        #expect(!byOneThatWaits && byOneThatNeverKnewIt && !check.isDone)
    }
}
