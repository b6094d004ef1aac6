import Testing
import Wire

@testable import CarillonReplication

/// The difference between a table and a transfer of the whole shard.
@Suite struct TableComparisonTests {
    private func row(_ key: UInt8, count: UInt64 = 2, value: UInt8 = 1) -> ShardRow {
        ShardRow(kind: 1, key: [key], version: .at(1, count), value: [value])
    }

    private func table(_ validity: ShardTable.Validity) -> ShardTable {
        var table = ShardTable()
        table.validity = validity
        for key in 1...4 as ClosedRange<UInt8> { table.put(row(key).content, version: .at(1, 2)) }
        return table
    }

    @Test func onlyNewChangedAndRepeatedRowsDiffer() {
        let table = table(.valid)
        var comparison = TableComparison(table)
        let changed = [row(2, count: 3), row(3, value: 9), row(5), row(2)]
        #expect(comparison.differing([row(1)] + changed, from: table) == changed)
        #expect(comparison.surplus(in: table).map(\.traveling) == [row(4)])
    }

    @Test func anInvalidTableTakesEveryRowEvenOneThatTheTransferAdded() {
        var table = table(.invalid)
        var comparison = TableComparison(table)
        table.put(row(5).content, version: .at(1, 2))
        #expect(comparison.differing([row(1), row(5)], from: table) == [row(1), row(5)])
        #expect(comparison.surplus(in: table).map(\.traveling) == [row(2), row(3), row(4)])
    }

    @Test(arguments: [.valid, .invalid] as [ShardTable.Validity])
    func itOutlivesNoChangeButTheGrowthOfAnInvalidTable(validity: ShardTable.Validity) {
        let comparison = TableComparison(table(validity))
        var (grown, shrunk, advanced) = (table(validity), table(validity), table(validity))
        grown.put(row(5).content, version: .at(1, 2))
        shrunk.remove(named: row(1).content)
        advanced.watermark = .at(1, 3)
        #expect(
            [table(validity), grown, shrunk, advanced].map(comparison.holds) == [
                true, validity == .invalid, false, false,
            ])
    }
}
