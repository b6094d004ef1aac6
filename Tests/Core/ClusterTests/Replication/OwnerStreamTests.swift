import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// What an owner concludes from a replica's acknowledgments, refusals and silence.
@Suite struct OwnerStreamTests {
    private let owner = ShardDriver().lead()
    private let shard = ShardDriver.shard

    @Test func aRefusedChangeIsNotCommittedUntilTheReplicaReportsIt() {
        owner.write(1)
        owner.store()
        #expect(owner.refuse().asked == [shard])
        #expect(owner.committed == .at(1, 1) && !owner.isInSync(1))
        #expect(owner.report(.at(1, 2)).pieces.isEmpty)
        #expect(owner.committed == .at(1, 2) && owner.isInSync(1))
    }

    @Test func theRefusalOfAnotherShardHoldsNothingUp() {
        owner.write(1)
        owner.store()
        let refusal = SectionRefusal(shard: shard + 1, watermark: .zero, promised: 9)
        owner.receive(.copied(stream: owner.stream(to: 1), refused: [refusal]))
        #expect(owner.committed == .at(1, 2))
    }

    @Test func aRefusalBeginsOneNewStream() {
        owner.write(1)
        owner.refuse()
        owner.report(.at(1, 2))
        for count in 1...3 as ClosedRange<UInt64> {
            owner.write(2)
            #expect(owner.stream(to: 1) == 2 << 32 + count)
            owner.acknowledge()
        }
        owner.store()
        #expect(owner.committed == .at(1, 5))
    }

    @Test func aRefusalFromBeforeTheReplicaCaughtUpIsIgnored() {
        owner.write(1)
        owner.write(2)
        owner.refuse(stream: owner.stream(to: 1) - 1)
        owner.report(.at(1, 3))
        #expect(owner.refuse().asked.isEmpty && owner.isInSync(1))
    }

    @Test func aRefusalThatNamesALaterEpochClosesTheShard() {
        owner.write(1)
        let turn = owner.refuse(promised: 2)
        #expect(turn.effects.contains(.deactivated(shard: shard)))
        #expect(turn.reports.flatMap(\.released) == [Progress.ShardEpoch(shard: shard, epoch: 1)])
        #expect(owner.role == .owner(.closed) && owner.set.counters.fenced == 1)
        #expect(owner.committed == .zero && owner.set.opened(shard) == nil && !owner.isInSync(1))
        #expect(owner.set.closedCount == 1 && owner.set.activeCount == 0)
        #expect(owner.write(2).effects.isEmpty && owner.set.counters.writesDropped == 1)
    }

    @Test func anAcknowledgmentCoversOnlyTheMessagesUpToIt() {
        for key in 1...3 as ClosedRange<UInt8> { owner.write(key) }
        owner.store()
        owner.receive(.copied(stream: owner.stream(to: 1) - 1, refused: []))
        #expect(owner.committed == .at(1, 3))
    }

    @Test(arguments: [0, 1 << 32 + 9] as [UInt64])
    func anAcknowledgmentOfAnEarlierStreamOrAnUnsentMessageIsIgnored(stream: UInt64) {
        owner.write(1)
        owner.store()
        owner.receive(.copied(stream: stream, refused: []))
        #expect(owner.committed == .at(1, 1) && owner.isInSync(1))
    }

    @Test func theStreamContinuesAboveALaterOneThatThePeerKnows() {
        owner.receive(.copied(stream: 7 << 32 + 3, refused: []))
        #expect(owner.tick(at: 200).asked == [shard])
        owner.report(.at(1, 1))
        owner.write(1)
        #expect(owner.stream(to: 1) == 8 << 32 + 1)
    }

    @Test func afterAGapTheReplicaIsAskedAgain() {
        owner.tick(at: 200)
        owner.write(1)
        owner.receive(.copied(stream: 1 << 32, refused: []))
        #expect(owner.set.counters.streamsLost == 1 && !owner.isInSync(1))
        #expect(owner.tick(at: 400).asked == [shard])
    }

    @Test func aSilentReplicaIsProbedEachSecondAndThenGivenUp() {
        owner.write(1)
        let probes = stride(from: Int64(0), to: 5_000, by: 200).filter { !owner.tick(at: $0).messages().isEmpty }
        #expect(probes == [1_000, 2_000, 3_000, 4_000] && owner.isInSync(1))
        owner.tick(at: 5_000)
        #expect(owner.set.counters.streamsLost == 1 && !owner.isInSync(1))
    }

    @Test func aRestartedReplicaMustReportAgainAndItsEarlierRunIsIgnored() {
        owner.tick(at: 200)
        owner.write(1)
        owner.acknowledge()
        owner.receive(.digests([]), generation: 2)
        owner.store()
        #expect(owner.tick(at: 201).asked == [shard])
        owner.report(.at(1, 2))
        #expect(owner.committed == .at(1, 1) && owner.set.counters.staleMessages == 1)
    }

    @Test func aLearnerDoesNotCompleteTheQuorum() {
        let owner = ShardDriver().lead(learners: [2])
        owner.write(1)
        owner.store()
        owner.acknowledge(from: 2)
        #expect(owner.committed == .at(1, 1))
    }

    @Test func aRemovedPeerIsFreed() {
        owner.receive(.digests([]), from: 3)
        let isFreed = { [weak peer = owner.set.peers.last] in peer == nil }
        owner.tick(at: 0)
        #expect(!isFreed())
        owner.set.removed = [ShardDriver.id(3)]
        owner.tick(at: 1_000)
        #expect(isFreed())
    }
}
