import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonPrimitives
import CarillonReplication
import Testing
import Wire

/// An owner that keeps a shard in its next epoch.
@Suite struct RenewalTests {
    private let hand = ShardSetTests()
    private let sets: [ShardSet]
    private var shard: UInt16 { hand.shard }
    private var owner: ShardSet { sets[0] }

    init() {
        sets = [hand.set(0), hand.set(1), hand.set(2), hand.set(3)]
        _ = hand.placed(sets, hand.entry(1, [0, 1, 2]))
    }

    private func place(_ entry: ShardEntry, keepsServing: Bool = true) -> [ShardEffect] {
        hand.turn(owner, batch: 10) { $0.place(shard, entry: entry, keepsServing: keepsServing, batch: 10, now: 0) }
    }

    private func tick(batch: UInt64, now: Int64 = 0) -> [ShardEffect] {
        hand.turn(owner, batch: batch) { $0.tick(batch: batch, now: BootTime(milliseconds: now)) }
    }

    @Test func writesWaitForTheEpochAndAreCommittedInIt() {
        var effects = place(hand.entry(2, [0, 1, 3], former: [0, 1, 2]))
        effects += hand.turn(owner, batch: 11) { $0.write([hand.write(1, [7])], batch: 11, now: 0) }
        effects = hand.settle(sets, [(0, effects)], batch: 12)
        #expect(effects.contains(.renewed(shard: shard)) && !effects.contains(.deactivated(shard: shard)))
        #expect(owner.rows(of: shard).isEmpty)
        let written = tick(batch: 13)
        #expect(!written.contains { if case .committed = $0 { true } else { false } })
        #expect(hand.settle(sets, [(0, written)], batch: 13).contains(.committed(shard: shard, upTo: 13)))
        #expect(sets[1].rows(of: shard).map(\.value) == [[7]])
    }

    @Test func theNewEpochCommitsWhatTheOldOneHadNot() {
        _ = hand.turn(owner, batch: 10) { $0.write([hand.write(1, [7])], batch: 10, now: 0) }
        _ = hand.settle(sets, [(0, place(hand.entry(2, [0, 1, 2])))], batch: 12)
        #expect(tick(batch: 13).contains(.committed(shard: shard, upTo: 12)))
        #expect(sets[1].rows(of: shard).map(\.value) == [[7]])
    }

    @Test(arguments: [(3, [0, 1, 2]), (2, [1, 0, 2]), (2, [0])] as [(UInt64, [Int])])
    func aSkippedEpochAnotherOwnerOrFewerReplicasRestartTheShard(epoch: UInt64, replicas: [Int]) {
        #expect(place(hand.entry(epoch, replicas, former: [0, 1, 2])).contains(.deactivated(shard: shard)))
    }

    @Test func aShardThatIsBeingHandedOffRestarts() {
        #expect(place(hand.entry(2, [0, 1, 2]), keepsServing: false).contains(.deactivated(shard: shard)))
    }

    @Test func aRenewalThatTakesTooLongEndsAsAFailover() {
        var effects = place(hand.entry(2, [0, 1, 2]))
        effects += hand.turn(owner, batch: 11) { $0.write([hand.write(1, [7])], batch: 11, now: 0) }
        let limit = ShardSettings().renewalMilliseconds
        #expect(!tick(batch: 12, now: limit - 1).contains(.deactivated(shard: shard)))
        #expect(tick(batch: 12, now: limit).contains(.deactivated(shard: shard)))
        #expect(hand.settle(sets, [(0, effects)], batch: 13).contains(.activated(shard: shard, epoch: 2)))
        #expect(owner.rows(of: shard).isEmpty)
    }

    @Test func waitingWritesSurviveAnotherChangeOfEpoch() {
        _ = place(hand.entry(2, [0, 1, 2]))
        _ = hand.turn(owner, batch: 10) { $0.write([hand.write(1, [7])], batch: 10, now: 0) }
        _ = hand.settle(sets, [(0, place(hand.entry(3, [0, 1, 2])))], batch: 12)
        #expect(hand.settle(sets, [(0, tick(batch: 13))], batch: 13).contains(.committed(shard: shard, upTo: 13)))
        #expect(sets[1].rows(of: shard).map(\.value) == [[7]])
    }

    @Test func anotherChangeOfEpochDoesNotExtendARenewal() {
        _ = place(hand.entry(2, [0, 1, 2]))
        let limit = ShardSettings().renewalMilliseconds
        _ = hand.turn(owner, batch: 11) {
            $0.place(
                shard, entry: hand.entry(3, [0, 1, 2]), keepsServing: true, batch: 11,
                now: BootTime(milliseconds: limit - 1))
        }
        #expect(tick(batch: 12, now: limit).contains(.deactivated(shard: shard)))
    }

    @Test func aRenewalThatHoldsTooMuchIsAbandoned() {
        _ = place(hand.entry(2, [0, 1, 2]))
        let large = hand.write(1, [UInt8](repeating: 7, count: ShardSettings().renewalBytesMax))
        _ = hand.turn(owner, batch: 11) { $0.write([large], batch: 11, now: 0) }
        #expect(tick(batch: 12).contains(.deactivated(shard: shard)))
    }

    @Test func droppedWritesOfTheRegistryAreUndoneInMemory() {
        let registry = Shard.registry
        _ = hand.placed(sets, hand.entry(1, [0, 1, 2]), of: registry)
        let effects = hand.turn(owner, batch: 10) {
            $0.place(registry, entry: hand.entry(2, [0, 1, 2]), keepsServing: true, batch: 10, now: 0)
            $0.write([ShardWrite(shard: registry, kind: 1, key: [1], value: [7])], batch: 10, now: 0)
            $0.release([registry])
        }
        let undone = ShardEffect.registryChanged([ShardRow(kind: 1, key: [1], version: .zero, value: nil)])
        #expect(effects.suffix(2) == [.deactivated(shard: registry), undone])
    }

    @Test func aReleaseEndsARenewal() {
        _ = place(hand.entry(2, [0, 1, 2]))
        #expect(hand.turn(owner, batch: 11) { $0.release([shard]) }.contains(.deactivated(shard: shard)))
    }
}
