import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// A shard's rows, their totals and their history.
@Suite struct ShardTableTests {
    private var table = ShardTable()

    private func row(_ key: UInt8) -> RowContent { RowContent(kind: 1, key: [key], value: [1]) }

    @Test mutating func onlyAVersionInTheUnpurgedHistoryCanCatchUp() {
        #expect(table.extends(.zero))
        table.watermark = .at(4, 3)
        #expect(!table.extends(.zero))
        (table.base, table.purge) = (.at(2, 7), .at(2, 5))
        let versions: [ShardVersion] = [.at(2, 4), .at(2, 5), .at(2, 7), .at(2, 8), .at(3, 1), .at(4, 3), .at(4, 4)]
        #expect(versions.filter(table.extends) == [.at(2, 5), .at(2, 7), .at(4, 3)])
    }

    @Test mutating func totalsDependOnlyOnThePresentRows() {
        for content in [row(1).tombstone, row(2).tombstone] { table.put(content, version: .at(1, 1)) }
        table.remove(named: row(1))
        table.put(row(2), version: .at(1, 2))
        var other = ShardTable()
        other.put(row(2), version: .at(1, 2))
        #expect(table.hash == other.hash && table.byteCount == other.byteCount && table.tombstoneCount == 0)
    }

    @Test func theHashCoversKindKeyEpochAndCount() {
        var hashes: Set<UInt64> = []
        for content in [row(1), row(7), RowContent(kind: 2, key: [1], value: [1])] {
            for version: ShardVersion in [.at(1, 1), .at(1, 2), .at(2, 1)] {
                var single = ShardTable()
                single.put(content, version: version)
                hashes.insert(single.hash)
            }
        }
        #expect(hashes.count == 9)
    }

    @Test mutating func aPurgeSparesRowsThatWereWrittenAgain() {
        for key: UInt8 in 1...3 { table.put(row(key).tombstone, version: .at(1, 1)) }
        table.put(row(1), version: .at(1, 1))
        table.put(row(2).tombstone, version: .at(1, 2))
        #expect(table.drop(upTo: .at(1, 1)) == [row(3).tombstone])
        #expect(table.drop(upTo: .at(1, 2)) == [row(2).tombstone])
    }

    @Test mutating func repeatedDeletionsOfOneRowDoNotAccumulate() {
        for count: UInt64 in 1...2_001 { table.put(row(1).tombstone, version: .at(1, count)) }
        #expect(table.purgeLimit == nil)
        #expect(table.drop(upTo: .at(2, 1)) == [row(1).tombstone])
    }

    @Test mutating func loadedTombstonesAreDroppedInOrder() {
        for key: UInt8 in [1, 3, 2] { table.load(ShardRow(row(key).tombstone, version: .at(1, key == 1 ? 2 : 1))) }
        table.finishLoading()
        #expect(table.drop(upTo: .at(1, 1)) == [row(2).tombstone, row(3).tombstone])
    }

    @Test mutating func anEmptiedTableKeepsItsVersionsAndValidity() {
        table.put(row(1), version: .at(2, 1))
        (table.watermark, table.base, table.purge, table.validity) = (.at(2, 1), .at(1, 5), .at(1, 2), .distrusted)
        _ = table.removeAll()
        #expect([table.watermark, table.base, table.purge] == [.at(2, 1), .at(1, 5), .at(1, 2)])
        #expect(table.validity == .distrusted && table.row(named: row(1)) == nil)
    }
}
