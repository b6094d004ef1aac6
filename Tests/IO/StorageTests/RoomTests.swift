import Codes
import Loops
import Testing

@testable import CarillonStorage

/// How the store treats the room on its volume.
@Suite struct RoomTests {
    private let settings = StoreSettings(sliceBytes: 8_000, checkpointPagesWhenIdle: 5, checkpointPagesMax: 10)

    private func batch(_ number: UInt64, bytes: Int) -> [StoreBatch] {
        let write = RawWrite(kind: 1, key: [1], value: [UInt8](repeating: 7, count: bytes))
        return [StoreBatch(number: number, writes: [write])]
    }

    @Test func littleRoomLowersTheThresholdButNeverToWhatWasKept() {
        let settings = StoreSettings()
        #expect(settings.sweepThreshold(sweptBytes: 800 << 20, freeBytes: nil) == 1_600 << 20)
        #expect(settings.sweepThreshold(sweptBytes: 800 << 20, freeBytes: 1 << 30) == 1_600 << 20)
        #expect(settings.sweepThreshold(sweptBytes: 900 << 20, freeBytes: 50 << 20) == 1_200 << 20)
        #expect(settings.sweepThreshold(sweptBytes: 0, freeBytes: 0) == settings.usualLogBytes)
        #expect(StoreSettings(checkpointPagesMax: 4_000).sweepThreshold(sweptBytes: 0, freeBytes: 0) == 8 << 20)
    }

    @Test func aNearlyFullVolumeIsSweptEarlyAndOnce() throws {
        let scratch = Scratch()
        var settings = settings
        settings.idleMilliseconds = 0
        let file = try StoreFile(directory: scratch.data, settings: settings)
        let metrics = Lock(StoreStatistics())
        var writer = StoreWriter(file: file, settings: settings, metrics: metrics) { _, _ in }
        for number in 1...3 as ClosedRange<UInt64> { writer.commit(batch(number, bytes: 100_000)) }
        for (freeBytes, sweeps) in [(1 << 30, 0), (0, 1)] as [(Int64, UInt64)] {
            writer.freeBytes = freeBytes
            for _ in 0..<50 { _ = writer.doMaintenance() }
            let ended = metrics.withLock { $0.sweeps }
            #expect(ended == sweeps)
        }
        #expect(file.batches.bytes < 200_000)
        withExtendedLifetime(scratch) {}
    }

    @Test func aLogThatHasGrownLargeIsCutBack() throws {
        let scratch = Scratch()
        let file = try StoreFile(directory: scratch.data, settings: settings)
        try file.commit(batch(1, bytes: 2 * settings.keptLogBytes))
        try file.checkpoint(truncate: false)
        try file.commit(batch(2, bytes: 1))
        #expect(Scratch.read(scratch.data + "/node.sqlite-wal").count == settings.keptLogBytes)
        withExtendedLifetime(file) {}
    }
}
