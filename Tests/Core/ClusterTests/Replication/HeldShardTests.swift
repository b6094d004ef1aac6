import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// When a node trusts its table, and what it forgets when it stops being the owner.
@Suite struct HeldShardTests {
    private let shard = HeldShard(number: 5, sizes: ReplicaSizes())
    private let me = ShardDriver.id(0)
    private let other = ShardDriver.id(1)

    private func placed(_ validity: ShardTable.Validity, on replicas: [NodeID], former: [NodeID] = [])
        -> ShardTable.Validity
    {
        shard.entry = ShardEntry(epoch: 2, replicas: replicas, former: former)
        shard.table.validity = validity
        shard.trustFreshTable(me: me)
        shard.trustOnlyReplica(me: me)
        return shard.table.validity
    }

    @Test(arguments: [.spoilt, .distrusted] as [ShardTable.Validity])
    func aDamagedTableIsTrustedOnlyIfNoOtherNodeHasTheShard(damage: ShardTable.Validity) {
        #expect(placed(damage, on: [me]) == .valid)
        #expect(placed(damage, on: [me], former: [me]) == .valid)
        #expect(placed(damage, on: [me, other]) == damage)
        #expect(placed(damage, on: [me], former: [me, other]) == damage)
        #expect(placed(damage, on: [me], former: [ShardEntry.givenUp, other]) == .spoilt)
    }

    @Test func partOfATransferIsNeverTrusted() { #expect(placed(.invalid, on: [me]) == .invalid) }

    @Test func anUnusedTableIsTrustedOnlyOnTheFirstReplicas() {
        #expect(placed(.fresh, on: [other, me]) == .valid)
        #expect(placed(.fresh, on: [other]) == .fresh)
        #expect(placed(.fresh, on: [me], former: [other]) == .fresh)
    }

    @Test func theWaitBeforeTombstonesAreDroppedBeginsAnewWithEachOwnership() {
        func due(at now: BootTime) -> ShardVersion { shard.purgeDue(now: now, keepMilliseconds: 100) }
        shard.table.watermark = .at(1, 5)
        #expect(due(at: 0) == .zero)
        shard.stepDown(to: nil)
        shard.table.watermark = .at(3, 1)
        #expect(due(at: 100) == .zero)
        shard.table.watermark = .at(3, 2)
        #expect([199, 200, 299, 300].map(due) == [.zero, .at(3, 1), .zero, .at(3, 2)])
    }

    @Test func aSecondLossMustBeAcceptedAndAdoptedAgain() {
        let survivor = ShardMember(ShardPeer(node: other, stream: 0))
        survivor.isFormer = true
        shard.entry = ShardEntry(epoch: 2, replicas: [me], former: [ShardEntry.givenUp, other])
        (shard.members, shard.acceptsLoss, shard.isAdopted) = ([survivor], true, true)
        #expect(shard.hasReadEnough(me: me, mutant: nil) && shard.mayBeConfirmed)
        shard.stepDown(to: nil)
        shard.members = [survivor]
        #expect(!shard.hasReadEnough(me: me, mutant: nil) && !shard.mayBeConfirmed)
    }
}
