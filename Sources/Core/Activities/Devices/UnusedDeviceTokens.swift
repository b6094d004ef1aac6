import Delivery

/// Finds the device tokens that have not been used for long, a piece of the registry per turn. It searches when the
/// registry is adopted and then once a day, since a node may own the registry for longer than tokens are kept.
struct UnusedDeviceTokens {
    /// What is found is checked again after this time, by when a wrong clock has been corrected or has cost the node
    /// its lease.
    private static let secondLookMilliseconds: Int64 = 600_000
    private static let searchMilliseconds: Int64 = 86_400_000

    private let keepMilliseconds: Int64
    private var found: [Destination] = []
    /// How many tokens the search has left to check.
    private var left = 0
    /// When `found` is checked again, and when the next search begins, in milliseconds since boot.
    private var lookAt: Int64 = 0
    private var searchAt: Int64 = 0

    init(keepMilliseconds: Int64) { self.keepMilliseconds = keepMilliseconds }

    mutating func beginSearch(of table: DeviceTable, now: Moment) {
        (found, left, searchAt) = ([], table.count, now.bootMilliseconds + Self.searchMilliseconds)
    }

    /// Whether a search is under way or due, or has found something.
    func hasWork(now: Moment) -> Bool { left > 0 || !found.isEmpty || searchAt <= now.bootMilliseconds }

    /// Checks the next piece of the table.
    mutating func search(_ table: DeviceTable, atMost count: Int, now: Moment) {
        if left == 0, searchAt <= now.bootMilliseconds, found.isEmpty { beginSearch(of: table, now: now) }
        guard left > 0 else { return }
        let end = min(left, table.count)
        left = max(0, end - count)
        let old = table.destinations(at: left..<end) { isUnused($0, now: now) }
        guard !old.isEmpty else { return }
        found += old
        lookAt = now.bootMilliseconds + Self.secondLookMilliseconds
    }

    /// Returns tokens that are still unused at their second look.
    mutating func takeDue(of table: DeviceTable, atMost count: Int, now: Moment) -> [Destination] {
        guard !found.isEmpty, lookAt <= now.bootMilliseconds else { return [] }
        defer { found.removeLast(min(count, found.count)) }
        return found.suffix(count).filter { table.token($0).map { isUnused($0, now: now) } ?? false }
    }

    private func isUnused(_ token: DeviceToken, now: Moment) -> Bool {
        now.age(ofStored: token.registeredAtMilliseconds) >= keepMilliseconds
    }
}
