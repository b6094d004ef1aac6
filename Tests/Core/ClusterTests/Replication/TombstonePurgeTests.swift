import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// How far an owner drops tombstones.
@Suite struct TombstonePurgeTests {
    private let shard = HeldShard(number: 5, sizes: ReplicaSizes())

    private func fill(tombstones: UInt64, live: UInt64 = 0) {
        shard.entry = ShardEntry(epoch: 1)
        for count in 1...(tombstones + live) {
            let row = RowContent(kind: 1, key: Array("\(count)".utf8), value: [1])
            shard.table.put(count <= tombstones ? row.tombstone : row, version: .at(1, count))
            (shard.table.watermark, shard.committed) = (.at(1, count), count)
        }
    }

    private func due(at now: Int64) -> ShardVersion {
        shard.purgeDue(now: BootTime(milliseconds: now), keepMilliseconds: 100)
    }

    @Test(arguments: [(15, 9, 3), (16, 9, 9), (16, 2, 3), (2_001, 2_001, 2_000)] as [(UInt64, UInt64, UInt64)])
    func aWriteDropsStoredTombstonesInGroups(tombstones: UInt64, stored: UInt64, purge: UInt64) {
        fill(tombstones: tombstones)
        (shard.ownDurable, shard.table.purge) = (stored, .at(1, 3))
        #expect(shard.purgeWithWrite(mutant: nil) == .at(1, purge))
    }

    @Test func earlierEpochsKeepTheirsUntilThisOneIsStoredEverywhere() {
        fill(tombstones: 16)
        shard.table.watermark = .at(2, 1)
        #expect(shard.purgeWithWrite(mutant: nil) == .zero)
    }

    @Test(arguments: [(64, 0, false), (65, 64, true), (65, 65, false)] as [(UInt64, UInt64, Bool)])
    func manyGoEarlyOnceTheyOutnumberLiveRows(tombstones: UInt64, live: UInt64, isEarly: Bool) {
        fill(tombstones: tombstones, live: live)
        #expect([0, 1].map(due) == [.zero, isEarly ? shard.table.watermark : .zero])
    }

    @Test(
        arguments: [(2, 65, .unknown), (1, 64, .unknown), (1, 65, .syncing)] as [(UInt64, UInt64, ShardMember.State)])
    func noneGoEarlyBeforeTheirCommitOrDuringATransfer(epoch: UInt64, committed: UInt64, state: ShardMember.State) {
        fill(tombstones: 65)
        let member = ShardMember(ShardPeer(node: ShardDriver.id(1), stream: 0))
        (shard.entry.epoch, shard.committed, shard.members, member.state) = (epoch, committed, [member], state)
        #expect([0, 99, 100].map(due) == [.zero, .zero, .at(1, 65)])
    }

    @Test func thoseBeyondTheLimitStayDue() {
        fill(tombstones: 2_001)
        #expect([0, 100].map(due) == [.zero, .at(1, 2_000)])
        #expect(shard.table.drop(upTo: .at(1, 2_000)).count == 2_000)
        #expect(due(at: 101) == .at(1, 2_001))
    }

    @Test func aLimitThatAllowsNoProgressIsIgnored() {
        fill(tombstones: 2_001)
        shard.table.purge = .at(1, 2_000)
        #expect([0, 100].map(due) == [.zero, .at(1, 2_001)])
    }
}
