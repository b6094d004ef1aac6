import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonCluster
@testable import CarillonCoreTypes

/// What the core gives to a store that may hang and fail, and what is on disk at each moment.
@Suite struct DiskTests {
    private struct Batch {
        let number: UInt64
        let writes: [StoreWrite]
        let isRetry: Bool
    }

    /// The rule of the store: after a failure it takes nothing before a retry.
    private struct Store {
        var queue: [Batch] = []
        var kept: [UInt8] = []
        private var isBroken = false

        mutating func handle(_ effects: [NodeEffect]) {
            for case .store(let number, let writes, let isRetry) in effects {
                queue.append(Batch(number: number, writes: writes, isRetry: isRetry))
            }
        }

        /// Ends the transaction of the first so many batches.
        mutating func commit(_ count: Int, fails: Bool = false) {
            for batch in queue.prefix(count) {
                if batch.isRetry { isBroken = false }
                if fails { isBroken = true }
                if !isBroken { kept += batch.writes.compactMap(\.key.first) }
            }
            queue.removeFirst(count)
        }

        /// Whether no row is there without those that were written before it.
        var hasNoHole: Bool { Set(kept) == Set(0..<UInt8(Set(kept).count)) }
    }

    private var disk = Disk(retryMilliseconds: 200, hangMilliseconds: 1_000)
    private var store = Store()
    private var now: BootTime = 0

    /// A turn in which one row is written.
    private mutating func turn(_ row: UInt8? = nil) -> [NodeEffect] {
        disk.retry(now: now)
        _ = disk.check(now: now)
        if let row { disk.write([StoreWrite(kind: .record, key: [row], value: [])]) }
        var effects: [NodeEffect] = []
        disk.close(into: &effects)
        store.handle(effects)
        return effects
    }

    private mutating func pass(_ milliseconds: Int64) {
        for _ in 0..<milliseconds / 100 {
            now += 100
            _ = turn()
        }
    }

    private mutating func stored(_ batch: UInt64) {
        var effects: [NodeEffect] = []
        _ = disk.stored(upTo: batch, now: now, into: &effects)
    }

    /// The first batch hangs, the others wait in the store, and more waits here.
    private mutating func hang() {
        for row in 0..<3 { _ = turn(UInt8(row)) }
        pass(2_000)
        #expect(disk.isHanging)
        #expect(turn(3).isEmpty, "it waits")
    }

    @Test mutating func aVeryLargeBatchHangsLater() {
        disk.write(Array(repeating: StoreWrite(kind: .record, key: [0], value: []), count: 50_000))
        pass(3_900)
        #expect(!disk.isHanging)
        pass(300)
        #expect(disk.isHanging)
    }

    @Test mutating func nothingWaitsForABatchWhoseNumberWasSkipped() {
        _ = turn(0)
        stored(1)
        disk.open(batch: 5)
        var effects: [NodeEffect] = []
        disk.after(.drained, into: &effects)
        #expect(effects.count == 1)
    }

    @Test mutating func whatWaitedBehindASlowBatchIsNoRetry() {
        hang()
        store.commit(1)
        stored(1)
        _ = turn(4)
        store.commit(2, fails: true)
        store.commit(store.queue.count)
        #expect(store.hasNoHole, "the process may end here: \(store.kept)")
        _ = disk.failed(2, now: now)
        pass(1_000)
        store.commit(store.queue.count)
        #expect(store.hasNoHole && Set(store.kept).count == 5, "\(store.kept)")
    }

    @Test mutating func whatWaitedGoesAtOnceWhenTheSlowBatchIsThere() {
        hang()
        store.commit(3)
        stored(3)
        _ = turn()
        store.commit(store.queue.count)
        #expect(store.kept == [0, 1, 2, 3])
    }

    /// The store had no room for the last batch, and those before it are still to fail.
    @Test mutating func aRetryWaitsForWhatIsUnderWay() {
        for row in 0..<3 { _ = turn(UInt8(row)) }
        store.queue.removeLast()
        _ = disk.failed(3, now: now)
        pass(500)
        #expect(store.queue.count == 2 && disk.nextDeadline.map { $0 > now } == true, "it does not ask for a turn")
        store.commit(2, fails: true)
        _ = disk.failed(1, now: now)
        pass(1_000)
        #expect(store.queue.map(\.isRetry) == [true])
        store.commit(1)
        #expect(Set(store.kept) == [0, 1, 2])
    }
}
