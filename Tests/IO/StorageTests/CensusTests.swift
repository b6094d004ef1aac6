import Codes
import Testing

@testable import CarillonStorage

/// Counting what a store would load.
@Suite struct CensusTests {
    /// Writes each key of kind 1 twice, and removes those of kind 2. An entry has 17 bytes besides its key and value.
    private func fill(_ commit: ([StoreBatch]) throws -> Void, count: Int) throws {
        let keys: [[UInt8]] = (0..<count).map { [UInt8($0 >> 8), UInt8($0 & 255)] }
        let first = keys.flatMap { [RawWrite(kind: 1, key: $0, value: [0]), RawWrite(kind: 2, key: $0, value: [0])] }
        let second = keys.flatMap {
            [RawWrite(kind: 1, key: $0, value: [1, 2]), RawWrite(kind: 2, key: $0, value: nil)]
        }
        try commit([StoreBatch(number: 1, writes: first), StoreBatch(number: 2, writes: second)])
    }

    @Test func aSampleCountsEachKeyOnce() throws {
        let database = try Database(path: ":memory:")
        try DatabaseSchema.prepare(database, StoreSettings())
        let log = try BatchLog(database, sliceBytes: 10_000)
        try fill(log.commit, count: 8_000)
        #expect(try log.census().kinds == [1: .init(rows: 8_000, bytes: 8_000 * 21)])
        let sampled = try log.census(sampleBytes: log.bytes / 3)
        let tally = try #require(sampled.kinds[1])
        // One key in four has a standard deviation of 155 rows.
        #expect((6_500...9_500).contains(tally.rows) && tally.bytes == 21 * tally.rows && sampled.kinds[2] == nil)
    }

    @Test func aCheckAndAStartCountTheSame() throws {
        let scratch = Scratch()
        try fill({ try StoreFile(directory: scratch.data, settings: StoreSettings()).commit($0) }, count: 10)
        var checked: StoreCensus?
        #expect(Store.obstacle(directory: scratch.data, settings: StoreSettings(), name: nil) { checked = $0 } == nil)
        let store = try Store.open(directory: scratch.data)
        defer { store.stop() }
        #expect(try store.census() == checked && checked?.kinds[1]?.rows == 10)
        #expect(try store.contents().count == 10)
    }
}
