import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// Which pieces of a transfer a replica takes, and when they reach its table.
@Suite struct RowsArrivalTests {
    private let shard = ShardDriver.shard

    private func rows(_ number: UInt32, isLast: Bool = false, to: ShardVersion = .at(1, 5)) -> ReplicationMessage {
        .rows(ShardDriver.piece(number, isLast: isLast, to: to))
    }

    private func taken(_ piece: UInt32) -> ReplicationMessage {
        .rowsTaken(shard: shard, epoch: 1, piece: piece, to: .at(1, 5))
    }

    /// Three rows have arrived, and only the first is in the table.
    private func mergingReplica() -> ShardDriver {
        let replica = ShardDriver { $0.rowsMergedPerTurn = 1 }.follow()
        replica.tick(at: 0)
        for number in 0...2 as ClosedRange<UInt32> { replica.receive(rows(number, isLast: number == 2)) }
        #expect(replica.keys == [0] && replica.watermark == .zero && replica.set.nextDeadline == .distantPast)
        return replica
    }

    @Test func rowsAreHeldBackUntilTheLastPiece() {
        let replica = ShardDriver().follow()
        #expect(replica.receive(rows(0)).effects == [.send(taken(0), to: ShardDriver.id(1))])
        #expect(replica.keys.isEmpty && replica.set.stagedBytes > 0)
        #expect(
            replica.receive(rows(1, isLast: true)).effects.last == .sendAfterStored(taken(1), to: ShardDriver.id(1)))
        #expect(replica.keys == [0, 1] && replica.watermark == .at(1, 5) && replica.set.stagedBytes == 0)
    }

    @Test(
        arguments: [
            (ShardDriver.piece(1), 1), (ShardDriver.piece(20), 1), (ShardDriver.piece(0, epoch: 2), 1),
            (ShardDriver.piece(0), 2),
        ] as [(RowsPiece, UInt64)])
    func aPieceWithoutABeginningOrFromAnotherOwnerIsDropped(piece: RowsPiece, sender: UInt64) {
        let replica = ShardDriver().follow()
        #expect(replica.receive(.rows(piece), from: sender).effects.isEmpty)
        #expect(replica.set.counters.chunksDropped == 1)
    }

    @Test(arguments: [ShardDriver.piece(2), ShardDriver.piece(1, to: .at(1, 6)), ShardDriver.piece(1, from: .zero)])
    func aPieceThatDoesNotFollowEndsAShortTransfer(piece: RowsPiece) {
        let replica = ShardDriver().follow()
        replica.receive(rows(0))
        #expect(replica.receive(.rows(piece)).effects.isEmpty)
        #expect(replica.set.counters.chunksDropped == 1 && replica.set.stagedBytes == 0)
        #expect(replica.receive(rows(1, isLast: true)).effects.isEmpty)
    }

    @Test func aLongTransferOutlivesRepeatedAndStrayPieces() {
        let replica = ShardDriver { $0.longTransferChunks = 1 }.follow()
        replica.receive(rows(0))
        for _ in 0..<2 { #expect(replica.receive(rows(1)).messages() == [taken(1)]) }
        for stray in [rows(3), rows(2, to: .at(1, 6))] { #expect(replica.receive(stray).effects.isEmpty) }
        for _ in 0..<2 { #expect(replica.receive(rows(2, isLast: true)).messages() == [taken(2)]) }
        #expect(replica.keys == [0, 1, 2] && replica.set.counters.chunksDropped == 4)
    }

    @Test func aTransferThatNeedsTooMuchMemoryIsDropped() {
        let replica = ShardDriver { $0.stagedBytesMax = 50 }.follow()
        for _ in 0..<2 { #expect(replica.receive(rows(0)).messages() == [taken(0)]) }
        #expect(replica.receive(rows(1)).effects.isEmpty)
        #expect(replica.set.counters.chunksDropped == 1 && replica.set.stagedBytes == 0)
    }

    @Test func heldRowsAreFreedWhenTheirTransferCannotEnd() {
        var tooNew = ShardDriver.piece(1)
        tooNew.rows = [ShardRow(kind: 250, key: [1], version: .at(1, 5), value: [1])]
        let events: [(ShardDriver) -> Void] = [
            { $0.receive(.digests([]), generation: 2) },
            { $0.receive(.promise([PromiseRequest(shard: shard, epoch: 2)]), from: 2) },
            { $0.place(epoch: 2, [0, 1, 2]) },
            { $0.place(epoch: 2, [1, 2]) },
            { $0.receive(.rows(tooNew)) },
        ]
        for (index, event) in events.enumerated() {
            let replica = ShardDriver().follow()
            replica.receive(rows(0))
            event(replica)
            #expect(replica.set.stagedBytes == 0 && replica.set.arrivals.isEmpty, "event \(index)")
        }
    }

    @Test func newerRowsThatDoNotBeginAtTheWatermarkAreRefused() {
        let replica = ShardDriver().follow()
        #expect(replica.receive(.rows(ShardDriver.piece(0, from: .at(1, 2)))).refused == [shard])
    }

    @Test(arguments: [(ShardTable.Validity.spoilt, ShardTable.Validity.invalid), (.distrusted, .distrusted)])
    func aDamagedTableIsReplacedAsPiecesArrive(before: ShardTable.Validity, meanwhile: ShardTable.Validity) {
        let replica = ShardDriver().follow()
        let held = replica.set.shards[Int(shard)]
        held.table.put(RowContent(kind: 1, key: [9], value: [1]), version: .at(1, 2))
        held.table.validity = before
        replica.receive(rows(0))
        #expect(replica.keys == [0] && held.table.validity == meanwhile)
        replica.receive(rows(1, isLast: true))
        #expect(replica.keys == [0, 1] && replica.set.isValid(shard))
    }

    @Test func theNextTransferBuildsOnOneThatIsBeingMerged() {
        let replica = mergingReplica()
        let next = ShardDriver.piece(0, isLast: true, from: .at(1, 5), to: .at(1, 6))
        #expect(replica.receive(.rows(next)).refused.isEmpty)
        #expect(replica.keys == [0, 1, 2] && replica.watermark == .at(1, 6))
    }

    @Test func aRepeatedPieceKeepsTheSenderWaitingForTheMerge() {
        let replica = mergingReplica()
        #expect(replica.receive(rows(2, isLast: true)).messages() == [taken(1)])
        #expect(replica.tick(at: 1).messages().isEmpty)
        #expect(replica.tick(at: 2).messages() == [taken(2)])
    }

    @Test func whateverUsesTheTableFinishesTheMergeFirst() {
        let section = ReplicationSection(shard: shard, version: .at(1, 6), previous: .at(1, 5), rows: [])
        let events: [(ShardDriver) -> Void] = [
            { $0.receive(.copies(stream: 1, sections: [section])) },
            { $0.receive(.promise([PromiseRequest(shard: shard, epoch: 2)])) },
            { $0.receive(.rowsWanted([RowsRequest(shard: shard, epoch: 1, watermark: .zero)])) },
            { $0.receive(.digests([$0.set.digest(shard)])) },
            { $0.receive(.digests([]), generation: 2) },
            { $0.place(epoch: 2, [2, 0, 1]) },
        ]
        for (index, event) in events.enumerated() {
            let replica = mergingReplica()
            event(replica)
            #expect(replica.keys == [0, 1, 2] && replica.watermark >= .at(1, 5), "event \(index)")
        }
    }
}
