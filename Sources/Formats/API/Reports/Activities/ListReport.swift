/// A node's response to a `names` query.
package protocol ListReport: TypedReport {
    /// The list that the query selected.
    var list: String? { get }
    /// How many entries the node has, listed or not.
    var total: Int64? { get }
    /// False if the node stopped early, because it had too much to scan.
    var isWhole: Bool { get }
}
