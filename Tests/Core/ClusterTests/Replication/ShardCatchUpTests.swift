import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// Which rows a node sends to a member that is behind, or to a new owner.
@Suite struct ShardCatchUpTests {
    private let shard = ShardDriver.shard

    /// Node 1 has acknowledged version 1.2 and refused 1.3. The owner's disk has neither.
    private func refusedOwner(chunkBytes: Int = 1_000) -> ShardDriver {
        let owner = ShardDriver { $0.chunkBytes = chunkBytes }.lead()
        owner.write(1)
        owner.acknowledge()
        owner.write(2)
        owner.refuse()
        return owner
    }

    private func taken(_ piece: UInt32 = 0, epoch: UInt64 = 1, to: ShardVersion = .at(1, 3)) -> ReplicationMessage {
        .rowsTaken(shard: shard, epoch: epoch, piece: piece, to: to)
    }

    private func digests(_ watermark: ShardVersion) -> ReplicationMessage {
        .digests([ShardDigest(shard: shard, watermark: watermark, count: 9, hash: 9)])
    }

    @Test func aReplicaThatIsBehindGetsOnlyNewerRows() {
        let owner = refusedOwner()
        let pieces = owner.report(.at(1, 2)).pieces
        #expect(pieces.map(\.isWhole) == [false] && pieces.flatMap(\.rows).map(\.content.key) == [[2]])
        owner.store()
        for other in [taken(1), taken(epoch: 2), taken(to: .at(1, 2))] { owner.receive(other) }
        #expect(owner.committed == .at(1, 2))
        owner.receive(taken())
        #expect(owner.committed == .at(1, 3))
    }

    @Test(arguments: [(ShardVersion.zero, true), (.at(1, 9), true), (.at(1, 3), false)])
    func aReplicaThatNeedsTheWholeShardDoesNotCountUntilItHasIt(watermark: ShardVersion, isValid: Bool) {
        let owner = refusedOwner()
        #expect(owner.report(watermark, isValid: isValid).pieces.map(\.isWhole) == [true])
        owner.store()
        #expect(owner.committed == .at(1, 1) && !owner.isInSync(1))
        owner.receive(taken())
        #expect(owner.committed == .at(1, 3) && owner.isInSync(1))
    }

    @Test func changesDuringATransferFollowIt() {
        let owner = refusedOwner(chunkBytes: 60)
        #expect(owner.report(.zero).pieces.count == 2)
        #expect(owner.write(3).messages().isEmpty)
        #expect(owner.receive(taken(0)).messages().isEmpty)
        #expect(owner.receive(taken(1)).pieces.isEmpty)
        owner.acknowledge()
        owner.store()
        #expect(owner.committed == .at(1, 4))
    }

    @Test(arguments: [60, 1_000]) func aDifferingDigestBringsTheWholeShardOnce(chunkBytes: Int) {
        let owner = refusedOwner(chunkBytes: chunkBytes)
        owner.report(.at(1, 3))
        let turn = owner.receive(digests(.at(1, 3)))
        #expect(turn.pieces.first?.isWhole == true && turn.pieces.flatMap(\.rows).count == 2)
        #expect(turn.effects.contains(.notice(.digestsDiffer(shard: shard, member: ShardDriver.id(1)))))
        #expect(owner.set.counters.digestsDiffered == 1)
        for piece in turn.pieces { owner.receive(taken(piece.piece)) }
        owner.write(3)
        owner.refuse()
        #expect(owner.report(.at(1, 3)).pieces.map(\.isWhole) == [false])
    }

    @Test func anOwnerIgnoresDigestsOfOtherEpochsAndOfMembersThatAreBehind() {
        #expect(refusedOwner().receive(digests(.at(1, 3))).effects.isEmpty)
        #expect(ShardDriver().lead().receive(digests(.at(2, 1))).effects.isEmpty)
    }

    @Test func aReplicaReturnsOnlyDigestsThatDifferAtItsOwnVersion() {
        let replica = ShardDriver().follow()
        replica.receive(.rows(ShardDriver.piece(0, isLast: true)))
        let own = replica.set.digest(shard)
        var (otherCount, otherHash) = (own, own)
        otherCount.count += 1
        otherHash.hash ^= 1
        #expect(replica.receive(.digests([own, otherCount, otherHash])).messages() == [.digests([own, own])])
        #expect(replica.set.counters.digestsDiffered == 2)
        #expect(replica.receive(digests(.at(1, 6))).effects.isEmpty)
        replica.receive(.promise([PromiseRequest(shard: shard, epoch: 2)]))
        #expect(replica.receive(.digests([otherHash])).effects.isEmpty)
    }

    @Test func onlyAValidReplicaSendsRowsAndOnlyInThePromisedEpoch() {
        let replica = ShardDriver().follow()
        replica.receive(.rows(ShardDriver.piece(0, isLast: true)))
        func areWhole(_ node: ShardDriver, epoch: UInt64 = 1, after version: ShardVersion) -> [Bool] {
            let request = RowsRequest(shard: shard, epoch: epoch, watermark: version)
            return node.receive(.rowsWanted([request, request])).pieces.map(\.isWhole)
        }
        #expect(areWhole(replica, after: .at(1, 2)) == [false])
        #expect(areWhole(replica, after: .at(1, 9)) == [true])
        #expect(areWhole(replica, epoch: 2, after: .zero).isEmpty)
        #expect(areWhole(ShardDriver().lead(), after: .zero).isEmpty)
        replica.set.shards[Int(shard)].table.validity = .spoilt
        #expect(areWhole(replica, after: .zero).isEmpty)
    }
}
