import Codes
import Loops
import Testing
import Wire

@testable import CarillonDeviceCSV
@testable import CarillonImport

/// The memory of a CSV import, and what it says when memory runs out.
@Suite struct LargeImportTests {
    private func record(user: Int, tokens: Int) -> CSVRecord {
        var device = DeviceRegistration(user: "u\(user)", device: "d", startToken: PushToken("a\(100_000 + tokens)0"))
        device.ordinaryToken = PushToken("b\(100_000 + tokens)0")
        return CSVRecord(device: device)
    }

    /// 13,000 rows come just after the hash tables have doubled, when they are emptiest. How many have doubled depends
    /// on the process's hash seed. If all have, a row takes 172 bytes.
    @Test(arguments: [1, 2]) func aRowWithTwoTokensTakesLessThan175Bytes(usersPerToken: Int) throws {
        var conflicts = CSVConflicts()
        let rows = 0..<13_000
        for row in rows { conflicts.add(record(user: row, tokens: row / usersPerToken), line: row + 2) }
        #expect((96 * rows.count..<175 * rows.count).contains(conflicts.byteCount))
        for row in stride(from: 0, to: rows.count, by: 50) {
            conflicts.add(record(user: -1 - row, tokens: row / usersPerToken), line: 20_000 + row)
            var late = record(user: -1 - row, tokens: row / usersPerToken)
            let fault = #expect(throws: Fault.self) { try conflicts.resolve(&late, line: 20_000 + row) }
            #expect(fault?.detail.hasPrefix("line \(row + 2) has the same token") == true)
        }
    }

    /// The rows are skipped, so the reader never returns to its caller.
    private func read(rows: Int, usedMebibytes: Int?) throws {
        var text = Array(("start_token,active\n" + String(repeating: "a1,0\n", count: rows)).utf8)
        let lines = CSVLines { exchange(&text, with: []) }
        var memory = ImportMemory { usedMebibytes.map { GroupMemory(used: $0 << 20, limit: 256 << 20) } }
        let reader = try CSVDeviceReader(lines, mapping: [:], kind: nil) { line throws(Fault) in
            try memory.admit(line: line)
        }
        #expect(try reader.next() == nil && reader.skipped == [.optedOut: rows])
    }

    @Test func itStopsBeforeTheContainerIsFull() {
        let fault = #expect(throws: Fault.self) { try read(rows: 1_500, usedMebibytes: 240) }
        #expect(fault?.code.exit == .temporary && fault?.description.contains("--url") == true)
        #expect(fault?.detail.contains("line 1001") == true && fault?.detail.contains("240 of 256 MiB") == true)
    }

    /// A full node of 256 MiB uses 208.
    @Test func aFullNodeASmallFileOrNoLimitDoNotStopIt() throws {
        try read(rows: 1_000, usedMebibytes: 220)
        try read(rows: 10, usedMebibytes: 250)
        try read(rows: 1_000, usedMebibytes: nil)
    }

    @Test func aFullClusterIsReportedOnceForEachCause() {
        var refusals = CapacityRefusals()
        let limit = Fault(.overloaded, "the cluster has reached its limit of 9 device tokens")
        let faults = [(70, limit), (3, Fault(.badField))] + (40..<1_240).reversed().map { ($0, Fault(.memoryLimit)) }
        let named: [Int] = faults.filter { !refusals.count(line: $0.0, $0.1) }.map(\.0)
        #expect(named == [3])
        #expect(
            refusals.messages.map { $0.prefix { $0 != "(" } } == [
                "1,200 rows were refused, the first at line 40: the cluster is short of memory ",
                "1 row was refused, at line 70: the cluster has reached its limit of 9 device tokens ",
            ])
    }
}
