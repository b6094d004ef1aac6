import CarillonClockLiterals
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// What a node keeps, stores and gives up when a shard's placement or promise changes.
@Suite struct ShardPlacingTests {
    private let node = ShardDriver()
    private let shard = ShardDriver.shard

    @discardableResult private func promise(_ epoch: UInt64) -> ShardDriver.Turn {
        node.receive(.promise([PromiseRequest(shard: shard, epoch: epoch)]))
    }

    private func place(_ epoch: UInt64, _ replicas: [UInt64], isReplayed: Bool = false) -> ShardDriver.Turn {
        let entry = ShardEntry(epoch: epoch, replicas: replicas.map(ShardDriver.id))
        return node.turn { node.set.place(shard, entry: entry, isReplayed: isReplayed, batch: $0, now: 0) }
    }

    /// The shards of a node that restarts with what these turns have stored.
    private func restarted(after turns: ShardDriver.Turn...) -> ShardSet {
        var disk: [StoreWrite] = []
        for case .store(let writes) in turns.flatMap(\.effects) {
            for write in writes { disk = disk.filter { $0.kind != write.kind || $0.key != write.key } + [write] }
        }
        var loaded = LoadedShards()
        for row in disk {
            if let value = row.value { _ = loaded.restore(kind: row.kind, key: row.key, value: value) }
        }
        let set = ShardSet(settings: ShardSettings(), me: ShardDriver.id(0), generation: 2, loaded: loaded)
        #expect(set.finishRestore().isEmpty)
        return set
    }

    @Test(
        arguments: [([], [], []), ([1, 0], [], []), ([1], [0], []), ([1], [], [0])] as [([UInt64], [UInt64], [UInt64])])
    func rowsStayWhileTheyMayBeNeeded(replicas: [UInt64], learners: [UInt64], former: [UInt64]) {
        node.follow().receive(.rows(ShardDriver.piece(0, isLast: true)))
        node.place(epoch: 2, replicas, learners: learners, former: former)
        #expect(node.keys == [0])
    }

    @Test func rowsStayIfALaterEpochIsPromised() {
        node.follow().receive(.rows(ShardDriver.piece(0, isLast: true)))
        promise(3)
        node.place(epoch: 2, [1])
        #expect(node.keys == [0])
    }

    @Test(arguments: [2, 3] as [UInt64]) func anUnneededReplicaIsDeletedExceptForItsPromise(epoch: UInt64) {
        let arrival = node.follow().receive(.rows(ShardDriver.piece(0, isLast: true)))
        #expect(restarted(after: arrival).rowCount == 1)
        node.place(epoch: 2, [1], former: [0])
        for set in [restarted(after: arrival, place(epoch, [1])), node.set] {
            #expect(set.rowCount == 0 && set.watermark(shard) == .zero)
            #expect(set.promised(shard) == 1 && !set.isValid(shard))
        }
    }

    @Test func aShardOfOtherNodesStoresNothing() { #expect(place(1, [1, 2]).effects.isEmpty) }

    @Test(arguments: [1, 2] as [UInt64]) func replicasChangeOnlyWithALaterEpoch(epoch: UInt64) {
        node.place(epoch: 2, [1, 0])
        node.place(epoch: epoch, [1, 2])
        #expect(node.role == .replica)
    }

    @Test func anAmendedEntryKeepsProgressAndAsksNewMembers() {
        _ = node.lead()
        let entry = ShardEntry(epoch: 1, replicas: [0, 1].map(ShardDriver.id), learners: [ShardDriver.id(2)])
        let turn = node.turn { node.set.place(shard, entry: entry, batch: $0, now: 0) }
        #expect(turn.messages(to: 2) == [.promise([PromiseRequest(shard: shard, epoch: 1)])])
        #expect(turn.asked.isEmpty && node.isInSync(1))
    }

    @Test(arguments: [false, true]) func aReplayedEntryDoesNotMakeADamagedTableTrusted(isReplayed: Bool) {
        node.set.shards[Int(shard)].table.validity = .distrusted
        _ = place(1, [0], isReplayed: isReplayed)
        #expect(node.role == .owner(isReplayed ? .closed : .opening))
    }

    @Test func promisesSurviveARestart() {
        #expect(restarted(after: place(1, [0, 1])).promised(shard) == 1)
        #expect(restarted(after: promise(2)).promised(shard) == 2)
    }

    @Test func aChangeWithoutRowsSurvivesARestart() {
        node.follow().receive(.rows(ShardDriver.piece(0, isLast: true)))
        promise(2)
        let change = ReplicationSection(shard: shard, version: .at(2, 1), previous: .at(1, 5), rows: [])
        let set = restarted(after: node.receive(.copies(stream: 1 << 32 + 1, sections: [change])))
        #expect(set.watermark(shard) == .at(2, 1) && set.shards[Int(shard)].table.base == .at(1, 5))
    }

    @Test func rowsWithoutAStateRowAreNotTrustedAfterARestart() {
        let set = restarted(after: node.lead().write(1))
        set.place(shard, entry: ShardEntry(epoch: 2, replicas: [1, 0].map(ShardDriver.id)), batch: 1, now: 0)
        #expect(set.watermark(shard) == .at(1, 2) && !set.isValid(shard))
    }

    @Test func anEpochThatIsPromisedToAnotherNodeIsGivenUp() {
        #expect(promise(2).reports.isEmpty)
        #expect(place(2, [0, 1]).reports.flatMap(\.released).map(\.epoch) == [2])
        #expect(node.role == .owner(.closed))
    }

    @Test func anOwnerYieldsOnlyToALaterEpoch() {
        _ = node.lead()
        #expect(promise(1).effects.isEmpty)
        let turn = promise(2)
        #expect(turn.effects.contains(.deactivated(shard: shard)) && node.set.counters.fenced == 1)
        #expect(turn.reports.flatMap(\.released).map(\.epoch) == [1])
        #expect(node.committed == .zero && !node.isInSync(1))
    }

    @Test func aReleaseLeavesAReplicaAlone() {
        node.follow().set.release([shard])
        #expect(node.role == .replica)
    }
}
