import CarillonRandomness
import Codes
import Testing

@testable import CarillonStorage

@Suite struct BatchLogTests {
    private func database() throws -> Database {
        let database = try Database(path: ":memory:")
        try DatabaseSchema.prepare(database, StoreSettings())
        return database
    }

    @Test(arguments: 1...8 as ClosedRange<UInt64>) func noSliceAndNoRestartChangesWhatIsStored(seed: UInt64) throws {
        var generator = SplitMix64(seed: seed)
        func random(_ bound: UInt64) -> UInt8 {
            return UInt8((generator.next() >> 33) % bound)
        }
        let database = try database()
        var log = try BatchLog(database, sliceBytes: 60)
        var expected: [UInt8: [UInt8]] = [:]
        for _ in 0..<600 {
            switch random(20) {
            case 0: log = try BatchLog(database, sliceBytes: 20 + Int(random(120)))
            case 1..<12: try log.sweepSlice()
            default:
                let writes = (0...random(3)).map { _ in
                    RawWrite(kind: 1, key: [random(16)], value: random(3) == 0 ? nil : [random(256)])
                }
                for write in writes { expected[write.key[0]] = write.value }
                try log.commit([StoreBatch(number: 1, writes: writes)])
            }
            var found: [UInt8: [UInt8]] = [:]
            try log.load { entry in found[entry.key[0]] = entry.value.map { Array($0) } }
            try #require(found == expected)
        }
    }

    @Test func nothingIsLeftOfARemovedKeyAfterTwoSweeps() throws {
        let log = try BatchLog(database(), sliceBytes: 1)
        try log.commit([StoreBatch(number: 1, writes: [RawWrite("a", "1"), RawWrite("a", nil)])])
        for _ in 0..<2 {
            #expect(log.bytes > 0)
            repeat { try log.sweepSlice() } while log.isSweeping
        }
        #expect(log.bytes == 0)
    }

    @Test(arguments: [false, true]) func aBatchThatIsMissingFromTheMiddleIsNoticed(afterSweep: Bool) throws {
        let database = try database()
        let log = try BatchLog(database, sliceBytes: 1)
        for key in ["a", "a", "b", "c"] { try log.commit([StoreBatch(number: 1, writes: [RawWrite(key, "1")])]) }
        if afterSweep { repeat { try log.sweepSlice() } while log.isSweeping }
        try database.execute("DELETE FROM batches WHERE number = 3")
        #expect(throws: Fault.self) { try BatchLog(database, sliceBytes: 1) }
    }

    @Test func aDatabaseWithoutTheGapsTableOpensAndGetsOne() throws {
        let database = try database()
        let log = try BatchLog(database, sliceBytes: 1)
        for key in ["a", "a", "b", "c"] { try log.commit([StoreBatch(number: 1, writes: [RawWrite(key, "1")])]) }
        repeat { try log.sweepSlice() } while log.isSweeping
        try database.execute("DROP TABLE gaps")
        #expect(try BatchLog(database, sliceBytes: 1).newest == 4)
        try DatabaseSchema.prepare(database, StoreSettings(layout: 2))
        #expect(try BatchLog(database, sliceBytes: 1).newest == 4)
        try database.execute("DELETE FROM batches WHERE number = 3")
        #expect(throws: Fault.self) { try BatchLog(database, sliceBytes: 1) }
    }

    @Test func everyBitOfAnEntryIsCovered() {
        var batch: [UInt8] = []
        Entry.append(RawWrite("match/7", "home 1, away 0"), to: &batch)
        for bit in 0..<batch.count * 8 {
            var spoilt = batch
            spoilt[bit / 8] ^= 1 << (bit % 8)
            let passes = spoilt.withUnsafeBytes { Entry.all(in: $0)?.first?.isWhole ?? false }
            #expect(!passes, "bit \(bit)")
        }
    }
}
