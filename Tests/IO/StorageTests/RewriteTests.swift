import Codes
import Testing

@testable import CarillonStorage

/// Replacing the database with a fresh copy while commits go on.
@Suite struct RewriteTests {
    private let scratch = Scratch()
    private let settings = StoreSettings(sliceBytes: 20_000)

    private func files(contain text: String) -> Bool {
        ["sqlite", "sqlite-wal", "new.sqlite"].contains {
            String(decoding: Scratch.read(scratch.data + "/node." + $0), as: UTF8.self).utf8.contains(text.utf8)
        }
    }

    @Test func deletedBytesGoAndACrashAtAnyStepLosesNothing() throws {
        let file = try StoreFile(directory: scratch.data, settings: settings)
        var expected: [Name: [UInt8]] = [:]
        func write(_ key: String, _ value: String?) throws {
            try file.commit([StoreBatch(number: 1, writes: [RawWrite(key, value)])])
            expected[Name(1, Array(key.utf8))] = value.map { Array($0.utf8) }
        }
        for number in 0..<6 {
            try write("kept\(number)", String(repeating: "x", count: 3_000))
            try write("secret", String(repeating: "secret", count: 500 * number))
        }
        try write("secret", nil)
        #expect(files(contain: "secret"))
        var steps = 0
        repeat {
            try file.rewriteSlice()
            try write("kept\(steps)", steps % 2 == 0 ? nil : "changed")
            steps += 1
            let crashed = Scratch()
            scratch.copyFiles(to: crashed)
            #expect(try Store.open(directory: crashed.data, settings: settings).contents() == expected)
        } while file.isRewriting
        #expect(steps > 3 && file.isInPlace && !files(contain: "secret"))
    }
}
