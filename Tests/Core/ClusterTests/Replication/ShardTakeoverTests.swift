import CarillonClockLiterals
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// How a new owner asks, fetches and reports while the other replicas are slow.
@Suite struct ShardTakeoverTests {
    private let owner = ShardDriver { $0.longTransferChunks = 2 }
    private let shard = ShardDriver.shard
    private let placed = Progress.ShardEpoch(shard: ShardDriver.shard, epoch: 2)

    init() { owner.place(epoch: 2, [0, 1, 2]) }

    @Test func aRetryInTheTurnOfTheFirstRequestDoesNotDoubleIt() {
        let turn = owner.turn { batch in
            owner.set.stored(upTo: batch - 1, now: 0)
            owner.set.tick(batch: batch, now: 0)
        }
        #expect(turn.asked == [shard])
    }

    @Test func nobodyIsAskedBeforeTheOwnPromiseIsDurable() {
        owner.set.peerChanged(ShardDriver.id(1), generation: 1, now: 0)
        #expect(owner.tick(at: 0).asked.isEmpty)
        #expect(owner.store().asked == [shard])
    }

    @Test func requestsBackOffUntilThePeerIsReachableAgain() {
        func asked(from start: Int64, to end: Int64) -> [Int64] {
            stride(from: start, to: end, by: 100).filter { !owner.tick(at: $0).asked.isEmpty }
        }
        owner.store()
        #expect(asked(from: 0, to: 8_000) == [200, 400, 800, 1_600, 3_200, 5_200, 7_200])
        owner.set.peerChanged(ShardDriver.id(1), generation: 1, now: 8_000)
        #expect(asked(from: 8_000, to: 9_000) == [8_000, 8_200, 8_600])
    }

    @Test func aReplicaWithoutAValidTableIsAskedAgain() {
        owner.store()
        owner.report(.at(1, 5), isValid: false)
        let turn = owner.tick(at: 200)
        #expect(turn.asked == [shard] && turn.effects.contains(.waiting([placed])))
        owner.report(.zero)
        #expect(owner.role == .owner(.opening) && owner.committed == .zero)
        #expect(owner.tick(at: 900).asked.isEmpty)
    }

    @Test(arguments: [(1, .asking), (2, .opening), (3, .closed)] as [(UInt64, ShardStage)])
    func onlyAPromiseOfTheCurrentEpochCounts(epoch: UInt64, stage: ShardStage) {
        owner.store()
        owner.receive(.promised([PromiseResponse(shard: shard, epoch: epoch, watermark: .zero, isValid: true)]))
        #expect(owner.role == .owner(stage))
    }

    @Test(arguments: [(0, 1_100), (1, 1_500), (2, 3_500)] as [(UInt32, Int64)])
    func aFetchIsGivenUpOnlyWhenItHasStalled(pieces: UInt32, deadline: Int64) {
        owner.store()
        owner.now = 100
        owner.report(.at(1, 5))
        owner.now = 500
        for number in 0..<pieces { owner.receive(.rows(ShardDriver.piece(number, epoch: 2))) }
        owner.tick(at: deadline - 1)
        #expect(owner.role == .owner(.fetching))
        owner.tick(at: deadline)
        #expect(owner.role == .owner(.asking) && owner.set.stagedBytes == 0)
        #expect(owner.tick(at: deadline + 200).asked == [shard])
        owner.report(.zero, from: 2)
        #expect(owner.role == .owner(.opening))
    }

    @Test func theFetchMovesToAReplicaThatIsFurtherAhead() {
        let wanted = ReplicationMessage.rowsWanted([RowsRequest(shard: shard, epoch: 2, watermark: .zero)])
        owner.store()
        #expect(owner.report(.at(1, 5)).messages() == [wanted])
        #expect(owner.report(.at(1, 6), from: 2).messages(to: 2) == [wanted])
        #expect(owner.receive(.rows(ShardDriver.piece(0, isLast: true, epoch: 2))).effects.isEmpty)
        owner.receive(.rows(ShardDriver.piece(0, isLast: true, epoch: 2, to: .at(1, 6))), from: 2)
        #expect(owner.set.opened(shard)?.base == .at(1, 6))
    }

    @Test func aReplicaThatIsNoFurtherAheadDoesNotRestartTheFetch() {
        owner.store()
        owner.report(.at(1, 5))
        #expect(owner.report(.at(1, 5), from: 2).effects.isEmpty)
    }

    @Test func aClosedShardIsReportedEachSecondAfterTheFirst() {
        owner.set.release([shard])
        let released = [0, 999, 1_000, 2_000].map { owner.tick(at: $0).reports.flatMap(\.released) }
        #expect(released == [[], [], [placed], [placed]])
    }

    @Test func reportsAreRepeatedForLearnersAndAllAreRepeatedForANewCoordinator() {
        let owner = ShardDriver().lead(learners: [2])
        let repeated = owner.tick(at: 0).reports
        #expect(repeated.flatMap(\.synced).map(\.member) == [ShardDriver.id(2)] && repeated.flatMap(\.active).isEmpty)
        let all = owner.turn { _ in owner.set.reportAll() }.reports
        #expect(all.flatMap(\.synced).count == 2 && all.flatMap(\.active).map(\.shard) == [shard])
        owner.write(1)
        #expect(owner.acknowledge().reports.isEmpty)
    }
}
