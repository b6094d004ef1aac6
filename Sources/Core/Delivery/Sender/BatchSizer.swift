/// Decides how many requests each `Outlet` (group of lanes) may send in one call of `Sender.dispatch`.
struct BatchSizer {
    /// The number of requests in a normal dispatch. So few stay in the CPU's cache until they are written, and put no
    /// more requests in flight than APNs' latency calls for.
    private static let usualSize: Int = 1_024
    /// A dispatch may send one request for every this many offers since the previous one, up to `largestSize`, so that
    /// a high rate of offers leaves time for sending.
    private static let offersPerRequest: Int = 4
    private static let largestSize: Int = 4_096
    /// If at least this many offers for huge audiences (`PushItem.isHuge`) arrived since the previous dispatch, only
    /// `sizeInFlood` requests leave, because the offers still to come may replace what waits in the lanes.
    private static let floodMin: Int = 8_192
    private static let sizeInFlood: Int = 256

    private var last: (offers: Int, hugeOffers: Int) = (0, 0)

    /// Returns the most requests that the next dispatch may send. The arguments are the `LaneTable`'s running totals.
    mutating func nextSize(offers: Int, hugeOffers: Int) -> Int {
        defer { last = (offers, hugeOffers) }
        guard hugeOffers - last.hugeOffers < Self.floodMin else { return Self.sizeInFlood }
        return min(max((offers - last.offers) / Self.offersPerRequest, Self.usualSize), Self.largestSize)
    }
}
