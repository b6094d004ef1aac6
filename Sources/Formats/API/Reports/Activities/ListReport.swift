/// A node's response to a `names` query.
package protocol ListReport: TypedReport {
    /// The list that the query selected. A node of release 0.3 ignores that, and responds with all its keys.
    var list: String? { get }
    /// How many entries the node has, listed or not.
    var total: Int64? { get }
    /// False if the node stopped early, because it had too much to scan.
    var isWhole: Bool { get }
}
