import CoreTypes
import Wire

/// The rows that the owner's present turn writes. Records and outcomes are encoded only when the batch is closed, so a
/// name that changes many times in a turn costs one row.
struct OpenBatch {
    private(set) var number: UInt64 = 1
    /// When the outcomes get a batch of their own if no other row has come, in milliseconds since boot.
    private(set) var settlementsAt = Int64.max
    private var writes: [ShardWrite] = []
    private var records: [Name] = []
    private var settlements: [Name] = []

    mutating func raiseNumber(to least: UInt64) { number = max(number, least) }

    mutating func write(_ shard: UInt16, _ row: RowContent) { writes.append(ShardWrite(shard: shard, row)) }

    mutating func addRecord(of name: Name) {
        guard !name.recordIsDirty else { return }
        name.recordIsDirty = true
        records.append(name)
    }

    /// `deadline` is in milliseconds since boot.
    mutating func addSettlement(of name: Name, by deadline: Int64) {
        settlementsAt = min(settlementsAt, deadline)
        guard !name.settlementIsDirty else { return }
        name.settlementIsDirty = true
        settlements.append(name)
    }

    mutating func hurrySettlements(now: Int64) {
        if !settlements.isEmpty { settlementsAt = min(settlementsAt, now) }
    }

    /// Drops the rows of shards that have moved away, whose names are no longer in use.
    mutating func drop(shards: Set<UInt16>) {
        writes.removeAll { shards.contains($0.shard) }
        records.removeAll { !$0.isUsed }
        settlements.removeAll { !$0.isUsed }
    }

    /// Returns the rows and opens the next batch; nil if nothing has to be written yet.
    mutating func close(now: Int64) -> (number: UInt64, writes: [ShardWrite])? {
        guard !writes.isEmpty || !records.isEmpty || settlementsAt <= now else { return nil }
        settlementsAt = .max
        encodeNames()
        guard !writes.isEmpty else { return nil }
        defer { (number, writes) = (number + 1, []) }
        return (number, writes)
    }

    private mutating func encodeNames() {
        // Settlements go first, while `recordIsDirty` still shows which can be skipped: a record's row includes them.
        for name in settlements {
            name.settlementIsDirty = false
            guard name.isUsed, !name.recordIsDirty else { continue }
            write(
                name.shard, name.row(.settlement, SmallRows.encodeSettlement(name.recent, beyond: name.newest?.record)))
        }
        for name in records {
            name.recordIsDirty = false
            if let row = name.moveIntoRow() { write(name.shard, row) }
        }
        records.removeAll(keepingCapacity: true)
        settlements.removeAll(keepingCapacity: true)
    }
}
