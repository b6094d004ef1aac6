/// Checks for message storms (I25). Two nodes that reply to each other's replies never stop, and every further message
/// starts another such loop.
struct ChatterChecks {
    /// Far more control messages than a correct node sends in a second.
    private static let perSecondMax = 5_000

    private var second: Int64 = 0
    private var counts: [Int: Int] = [:]

    mutating func sent(by node: Int, at time: Int64) -> Checks.Problem? {
        if time / 1000 != second {
            second = time / 1000
            counts = [:]
        }
        counts[node, default: 0] += 1
        guard counts[node] == Self.perSecondMax else { return nil }
        return (.nodesFallSilent, "it has sent \(Self.perSecondMax) control messages within a second")
    }
}
