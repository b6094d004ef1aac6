import CarillonClockLiterals
import Testing
import Wire

@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// Which reports about a shard the coordinator believes, and for how long.
@Suite struct ShardFactsTests {
    private let ids = (1...4).map(CoordinatorDriver.id)
    private var state = ClusterState()
    private var facts = ShardFacts()

    /// Shard 0 and the registry have an owner, another replica and a learner. The fourth member has no part.
    init() {
        let members = ids.map {
            Member(id: $0, incarnation: Incarnation(generation: 1), name: "n\($0.high)", control: "c", data: "d")
        }
        let entry = ShardEntry(epoch: 2, replicas: [ids[0], ids[1]], learners: [ids[2]], former: [])
        let shards = [0, Shard.registry].map { PlacedShard(shard: $0, entry: entry) }
        _ = state.apply(ClusterCommand.encode(members.map(ClusterCommand.enroll) + [.place(shards)]))
        facts.follow(state.placement, now: 10)
    }

    private mutating func report(epoch: UInt64 = 2, from node: NodeID) {
        let items = [Progress.ShardEpoch(shard: 0, epoch: epoch)]
        let synced = ids.dropFirst().map { Progress.ShardMember(shard: 0, epoch: epoch, member: $0) }
        let progress = Progress(active: items, synced: synced, released: items)
        facts.record(progress, from: node, placement: state.placement, now: 20)
        facts.takeWaiting(items, from: node, placement: state.placement, now: 20)
    }

    @Test mutating func onlyTheOwnerInTheCurrentEpochIsBelieved() {
        report(from: ids[1])
        report(epoch: 1, from: ids[0])
        #expect(facts.rows[0] == ShardFacts.Row(epoch: 2, since: 10))
        report(from: ids[0])
        let row = facts.rows[0]
        #expect(row.isActive && row.isReleased && row.synced == [ids[1], ids[2]] && row.waitingAt == 20)
    }

    @Test mutating func onlyNewFactsMakeAScanDue() {
        let before = facts.version
        for _ in 0..<2 {
            report(from: ids[0])
            #expect(facts.version == before + 4)
        }
    }

    @Test mutating func aNewEpochStartsWithoutFacts() {
        report(from: ids[0])
        let waits = [30, 50].map { facts.ask(ownerOf: 0, now: $0) }
        #expect(waits == [0, 20])
        _ = state.apply(ClusterCommand.encode([.generation(ids[0], 2)]))
        facts.follow(state.placement, now: 60)
        #expect(facts.rows[0] == ShardFacts.Row(epoch: state.placement[0].epoch, since: 60))
    }

    @Test mutating func onlyTheRegistrysFollowersCopyIt() {
        report(from: ids[1])
        #expect(!facts.copiesRegistry(ids[1], since: 0))
        let items = [Shard.registry, .max].map { Progress.ShardEpoch(shard: $0, epoch: 2) }
        for node in ids { facts.takeWaiting(items, from: node, placement: state.placement, now: 30) }
        #expect(ids.map { facts.copiesRegistry($0, since: 29) } == [false, true, true, false])
        #expect(!facts.copiesRegistry(ids[1], since: 30))
    }
}
