import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// Shard numbers that do not exist.
@Suite struct UnknownShardTests {
    private let owner = ShardDriver().lead()
    private let unknown = Shard.registry + 1

    @Test func everyMessageThatNamesOneIsCounted() {
        var piece = ShardDriver.piece(0)
        piece.shard = unknown
        let messages: [ReplicationMessage] = [
            .promise([PromiseRequest(shard: unknown, epoch: 1)]),
            .promised([PromiseResponse(shard: unknown, epoch: 1, watermark: .zero, isValid: true)]),
            .copies(
                stream: 1, sections: [ReplicationSection(shard: unknown, version: .at(1, 1), previous: .zero, rows: [])]
            ),
            .copied(
                stream: owner.stream(to: 1), refused: [SectionRefusal(shard: unknown, watermark: .zero, promised: 1)]),
            .rows(piece),
            .rowsWanted([RowsRequest(shard: unknown, epoch: 1, watermark: .zero)]),
            .digests([ShardDigest(shard: unknown, watermark: .zero, count: 0, hash: 0)]),
        ]
        for message in messages {
            let before = owner.set.counters.unknownShards
            owner.receive(message)
            #expect(owner.set.counters.unknownShards == before + 1, "\(message)")
        }
        #expect(owner.role == .owner(.active))
    }

    @Test func queriesFindNothing() {
        let set = owner.set
        #expect(set.role(unknown) == .none && set.opened(unknown) == nil && set.rows(of: unknown).isEmpty)
        #expect([set.epoch(unknown), set.promised(unknown)] == [0, 0])
        #expect([set.watermark(unknown), set.purged(unknown), set.committed(unknown)] == [.zero, .zero, .zero])
        #expect(!set.isActive(unknown) && !set.isAfterLoss(unknown) && !set.isRenewing(unknown))
        #expect(!set.isValid(unknown) && !set.isInSync(unknown, ShardDriver.id(1)))
        #expect(set.row(unknown, named: RowContent(kind: 1, key: [1], value: nil)) == nil)
    }
}
