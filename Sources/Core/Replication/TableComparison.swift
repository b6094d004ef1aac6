import Wire

/// Compares a whole transfer with a table piece by piece. The last piece then has to apply only the difference: to
/// replace a million rows in one turn would keep the node from answering for seconds.
struct TableComparison {
    private let watermark: ShardVersion
    /// Whether the transfer has named the row at each position of the table.
    private var isNamed: [Bool]

    init(_ table: ShardTable) {
        watermark = table.watermark
        isNamed = [Bool](repeating: false, count: table.rows.count)
    }

    /// Whether the table is still the one that the comparison began with. The other functions require that.
    func holds(for table: ShardTable) -> Bool { table.watermark == watermark && table.rows.count == isNamed.count }

    /// Returns the rows of a piece that have to be put into the table. A table that is not valid vouches for none.
    mutating func differing(_ rows: [ShardRow], from table: ShardTable) -> [ShardRow] {
        rows.filter { row in
            guard let position = table.position(named: row.content) else { return true }
            // The later of two rows of one name counts, so it has to replace the earlier one in any case.
            let isRepeated = isNamed[position]
            isNamed[position] = true
            let own = table.rows[position]
            return isRepeated || !table.isValid || own.version != row.version || own.content != row.content
        }
    }

    /// The rows of the table that no piece has named.
    func surplus(in table: ShardTable) -> [ShardTable.Row] {
        isNamed.indices.filter { !isNamed[$0] }.map { table.rows[$0] }
    }
}
