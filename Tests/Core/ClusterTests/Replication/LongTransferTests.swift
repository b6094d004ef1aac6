import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonPrimitives
import CarillonRandomness
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// A learner copies a registry of many pieces.
@Suite final class LongTransferTests {
    private let helper = ShardSetTests()
    private let ids = ShardSetTests.ids
    private let sets: [ShardSet]
    private var inboxes: [[ReplicationMessage]] = [[], []]
    private var batch: UInt64 = 20
    private var now: BootTime = 0
    private var mostStored = 0
    private var mostApplied = 0
    private var saidItCopies = false
    private var isLearnerWriting: Bool = false

    init() {
        var settings = ShardSetTests.timeless
        (settings.chunkBytes, settings.rowsScannedPerChunk) = (256, 64)
        settings.rowsMergedPerTurn = 20
        sets = (0..<2).map { ShardSetTests().set($0, settings: settings) }
        _ = helper.placed(sets, helper.entry(1, [0]), of: Shard.registry)
        step(writes: (0..<2_000).map { write($0, [1]) })
        place(epoch: 2)
        for _ in 0..<20 { step() }
    }

    private var isCopied: Bool { sets[0].isInSync(Shard.registry, ids[1]) }

    private func write(_ key: UInt64, _ value: [UInt8]?) -> ShardWrite {
        ShardWrite(shard: Shard.registry, kind: 1, key: Array("\(key)".utf8), value: value)
    }

    private func place(epoch: UInt64) {
        let entry = ShardEntry(epoch: epoch, replicas: [ids[0]], learners: [ids[1]])
        for set in sets { set.place(Shard.registry, entry: entry, batch: batch, now: now) }
    }

    /// One turn of each node.
    private func step(writes: [ShardWrite] = [], loses: () -> Bool = { false }) {
        (batch, now) = (batch + 1, now + 100)
        for (node, set) in sets.enumerated() {
            if node == 0 || !isLearnerWriting { set.stored(upTo: batch - 1, now: now) }
            for message in inboxes[node] where !loses() {
                set.handle(message, from: ids[1 - node], generation: 1, batch: batch, now: now)
            }
            set.tick(batch: batch, now: now)
            if node == 0 { set.write(writes, batch: batch, now: now) }
            set.endTurn(batch: batch, now: now)
            let effects = set.takeEffects()
            inboxes[1 - node] = helper.messages(effects, to: 1 - node)
            guard node == 1 else { continue }
            mostStored = max(mostStored, helper.stored(effects).count)
            for case .registryChanged(let rows, _) in effects { mostApplied = max(mostApplied, rows.count) }
            for case .waiting in effects { saidItCopies = true }
        }
    }

    private func expectEqualTables() {
        for _ in 0..<120 { step() }
        #expect(isCopied && sets[0].digest(Shard.registry) == sets[1].digest(Shard.registry))
        #expect(sets[0].counters.digestsDiffered == 0 && sets[1].registryRowsCopied(now: now) == nil)
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>) func itSurvivesAPauseLossesAndContinuingWrites(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        #expect(saidItCopies && (100..<2_000).contains(sets[1].registryRowsCopied(now: now) ?? 0))
        for _ in 0..<100 { step { true } }
        for _ in 0..<1_000 where !isCopied {
            let writes = (0..<10).map { write(random.next() % 2_500, $0 < 2 ? nil : [2]) }
            step(writes: writes) { random.next() % 50 == 0 }
        }
        #expect(isCopied && sets[0].counters.wholeTransfers == 1)
        expectEqualTables()
    }

    @Test func itIsReportedUntilItIsOnDisk() {
        isLearnerWriting = true
        for _ in 0..<500 { step() }
        #expect(sets[0].digest(Shard.registry) == sets[1].digest(Shard.registry))
        saidItCopies = false
        for _ in 0..<10 { step() }
        #expect(saidItCopies && sets[1].registryRowsCopied(now: now) != nil)
        isLearnerWriting = false
        step()
        #expect(sets[1].registryRowsCopied(now: now) == nil)
    }

    @Test func itBeginsAgainSoonIfTheLearnerHasDroppedIt() {
        sets[1].dropArrival(Shard.registry)
        for _ in 0..<80 { step() }
        #expect(sets[0].counters.wholeTransfers == 2)
        expectEqualTables()
    }

    @Test func aNewEpochDoesNotClearWhatHasArrivedInOneTurn() {
        step(writes: (0..<10).map { write($0, nil) })
        place(epoch: 3)
        expectEqualTables()
        #expect(mostStored < 100)
    }

    @Test(arguments: [false, true]) func aLongAbsenceIsAppliedInSlicesAndStoredWhole(isInterrupted: Bool) {
        expectEqualTables()
        step(writes: (0..<2_000).map { write($0, [3]) }) { true }
        for _ in 0..<100 { step { true } }
        for _ in 0..<300 where sets[1].merges.isEmpty { step() }
        #expect(sets[1].merges.count == 1 && sets[1].registryRowsCopied(now: now) == 2_000 && mostStored < 100)
        if isInterrupted { place(epoch: 3) }
        expectEqualTables()
        #expect(mostStored > 2_000 && (mostApplied < 50) != isInterrupted && sets[0].counters.wholeTransfers == 1)
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>) func aSnapshotKeepsItsVersion(seed: UInt64) {
        var (table, random, count) = (ShardTable(), SplitMix64(seed: seed), UInt64(0))
        func change() {
            count += 1
            let row = write(random.next() % 100, [1]).content
            if random.next() % 3 == 0 { return table.remove(named: row) }
            table.put(row, version: ShardVersion(epoch: 1, count: count))
        }
        for _ in 0..<200 { change() }
        let after = ShardVersion(epoch: 1, count: seed * 8)
        let expected = table.rows.filter { $0.version > after }.map(\.traveling)
        let snapshot = table.snapshot(after: after)
        var read: [ShardRow] = []
        while !snapshot.isRead {
            for _ in 0..<5 { change() }
            if random.next() % 30 == 0 { _ = table.removeAll() }
            read += snapshot.read(from: table.rows, bytesMax: 100, positionsMax: 4).rows
        }
        #expect(read == expected)
    }
}
