internal import Codes

/// Divides registrations into requests that a slow node finishes well within its lease.
///
/// A node renews no lease while it works on a request. An unoptimized one on a busy machine can lose its lease over
/// the client's usual batch of 1,000, and again over each retry.
enum RegistrationBatches {
    private static let sizes: ClosedRange<Int> = 25...1000
    private static let quickMilliseconds: Int64 = 100
    private static let slowMilliseconds: Int64 = 300

    /// Passes all items to `send` in order. Batches start small, and grow while the responses are quick.
    static func send<Item>(_ items: [Item], clock: () -> Int64, _ send: ([Item]) throws(Fault) -> Void) throws(Fault) {
        var rest: ArraySlice<Item> = items[...]
        var size: Int = sizes.lowerBound
        while !rest.isEmpty {
            let began: Int64 = clock()
            try send(Array(rest.prefix(size)))
            rest = rest.dropFirst(size)
            let took: Int64 = clock() - began
            if took < quickMilliseconds { size = min(size * 2, sizes.upperBound) }
            if took > slowMilliseconds { size = max(size / 2, sizes.lowerBound) }
        }
    }
}
