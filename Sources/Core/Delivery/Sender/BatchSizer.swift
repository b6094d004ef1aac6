/// Decides how many requests of an outlet leave in one dispatch.
struct BatchSizer {
    /// A small batch stays in the CPU's cache until it is written, and puts no more requests in flight than APNs'
    /// latency calls for.
    private static let usualSize: Int = 1_024
    /// Batches grow with the offers, so that frequent updates of many audiences leave time for sending.
    private static let offersPerRequest: Int = 4
    private static let largestSize: Int = 4_096
    /// While this many offers of a huge audience arrive between two dispatches, few requests leave. The offers still to
    /// come may replace what waits in the lanes. Smaller audiences are faster if sending begins at once.
    private static let floodMin: Int = 8_192
    private static let sizeInFlood: Int = 256

    private var last: (offers: Int, hugeOffers: Int) = (0, 0)

    /// Takes the totals since the start, and returns the size for the next dispatch.
    mutating func nextSize(offers: Int, hugeOffers: Int) -> Int {
        defer { last = (offers, hugeOffers) }
        guard hugeOffers - last.hugeOffers < Self.floodMin else { return Self.sizeInFlood }
        return min(max((offers - last.offers) / Self.offersPerRequest, Self.usualSize), Self.largestSize)
    }
}
