import CarillonPrimitives
import Wire

/// Compares an incoming transfer of a whole shard with the local table, chunk by chunk. The last chunk then has to
/// apply only the difference. Replacing a million rows in one turn would stall the node for seconds.
struct TableComparison {
    private let watermark: ShardVersion
    /// For each position in the table, whether the transfer has included a row with that kind and key.
    private var isNamed: [Bool]

    init(_ table: ShardTable) {
        watermark = table.watermark
        isNamed = [Bool](repeating: false, count: table.rows.count)
    }

    /// Whether the table is still the one that the comparison began with. The other functions require that.
    /// One that is not valid takes the transfer's rows at once, and so grows.
    func holds(for table: ShardTable) -> Bool {
        table.watermark == watermark
            && (table.isValid ? table.rows.count == isNamed.count : table.rows.count >= isNamed.count)
    }

    /// Returns the rows of a chunk that have to be put into the table. If the table is not valid, that is all of them.
    mutating func differing(_ rows: [ShardRow], from table: ShardTable) -> [ShardRow] {
        rows.filter { row in
            guard let position = table.position(named: row.content), position < isNamed.count else { return true }
            // If the transfer has two rows with one kind and key, the later wins, even if it equals the table's.
            let isRepeated = isNamed[position]
            isNamed[position] = true
            let own = table.rows[position]
            return isRepeated || !table.isValid || own.version != row.version || own.content != row.content
        }
    }

    /// The rows of the table that were in no chunk, and so must be removed.
    func surplus(in table: ShardTable) -> [ShardTable.Row] {
        isNamed.indices.filter { !isNamed[$0] }.map { table.rows[$0] }
    }
}
