import CarillonClockLiterals
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// Which members count when a new owner reads a shard, and when a change is committed.
@Suite struct ShardQuorumTests {
    private let shard = HeldShard(number: 5, sizes: ReplicaSizes())
    private var hasReadEnough: Bool { shard.hasReadEnough(me: ShardDriver.id(0), mutant: nil) }

    /// Of nodes 1 to 4, those that are not listed are learners.
    private func place(_ replicas: [UInt64], former: [UInt64] = [], read: [UInt64] = [1, 2, 3, 4]) {
        shard.entry = ShardEntry(epoch: 2, replicas: replicas.map(ShardDriver.id), former: former.map(ShardDriver.id))
        shard.table.validity = .valid
        shard.members = (1...4).map { (node: UInt64) in
            let member = ShardMember(ShardPeer(node: ShardDriver.id(node), stream: 0))
            (member.isReplica, member.isFormer) = (replicas.contains(node), former.contains(node))
            member.isLearner = !member.isReplica && !member.isFormer
            (member.hasPromised, member.isValid, member.watermark) = (read.contains(node), true, .at(1, node))
            (member.state, member.matched) = (.streaming, node)
            return member
        }
    }

    @Test(
        arguments: [
            ([], [1], true), ([], [3, 4], false), ([0, 3, 4], [1], false), ([0, 3, 4], [3], false),
            ([0, 3, 4], [1, 3], true), ([2, 3, 4], [1, 3], false), ([2, 3, 4], [2, 3], true),
        ] as [([UInt64], [UInt64], Bool)])
    func presentAndFormerReplicasEachNeedAReadQuorum(former: [UInt64], read: [UInt64], isEnough: Bool) {
        place([0, 1, 2], former: former, read: read)
        #expect(hasReadEnough == isEnough)
    }

    @Test(arguments: [false, true]) func aDamagedTableDoesNotCount(isOwn: Bool) {
        place([0, 1, 2], read: [1])
        if isOwn { shard.table.validity = .spoilt } else { shard.members[0].isValid = false }
        #expect(!hasReadEnough)
    }

    @Test func rowsComeFromTheMostAdvancedValidReplicaThatHasPromised() {
        var source: UInt64? { shard.memberAhead(mutant: nil)?.watermark.count }
        place([0, 1, 2], former: [3])
        shard.members.reverse()
        #expect(source == 3)
        shard.members[1].isValid = false
        #expect(source == 2)
        shard.members[2].hasPromised = false
        #expect(source == 1)
        shard.table.watermark = .at(1, 1)
        #expect(source == nil)
        (shard.table.validity, shard.members[3].watermark) = (.spoilt, .zero)
        #expect(source == 0)
    }

    @Test(arguments: [(0, 1), (2, 2), (9, 2)] as [(UInt64, UInt64)])
    func onlyReplicasCommitAndACommitIsNeverTakenBack(own: UInt64, committed: UInt64) {
        place([0, 1, 2], former: [3])
        shard.ownDurable = own
        shard.advanceCommitted(replicasNeeded: 2)
        #expect(shard.committed == committed)
        for member in shard.members { member.matched = 0 }
        shard.advanceCommitted(replicasNeeded: 2)
        #expect(shard.committed == committed)
    }

    @Test func storedEverywhereIncludesLearnersButNotFormerReplicas() {
        place([0, 3], former: [1])
        #expect(shard.members.durableOnAll(own: 9) == 2 && shard.members.durableOnAll(own: 1) == 1)
        shard.members[2].state = .syncing
        #expect(shard.members.durableOnAll(own: 9) == 0)
    }

    @Test func theFastestReplicaInSyncGetsChangesFirst() {
        var first: NodeID? { shard.members.promptestReplica(now: 0)?.peer.node }
        place([0, 2, 3, 4])
        #expect(first == ShardDriver.id(2))
        shard.members[1].peer.noteWait(milliseconds: 5)
        #expect(first == ShardDriver.id(3))
        shard.members[2].matched = 0
        #expect(first == ShardDriver.id(4))
    }

    @Test(arguments: [(9, [10, 19, 20, 30, nil]), (2, [10, nil, nil, 30, nil])] as [(Int, [UInt64?])])
    func aBatchIsCommittedWithItsLastTrackedChange(limit: Int, batches: [UInt64?]) {
        var changes = UncommittedChanges()
        for (count, batch) in [(1, 10), (2, 20), (3, 20), (4, 30)] as [(UInt64, UInt64)] {
            changes.add(count: count, batch: batch, limit: limit)
        }
        let committed: [UInt64?] = (1...5).map { changes.remove(upTo: $0) }
        #expect(committed == batches)
    }
}
