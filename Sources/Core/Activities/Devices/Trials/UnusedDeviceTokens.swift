import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives

/// Finds the device tokens and profiles that are long unused, a piece of the registry per turn. It searches when the
/// registry is adopted and then once a day, since a node may own the registry for longer than tokens are kept.
struct UnusedDeviceTokens {
    typealias Unused = (tokens: [Destination], profile: DeviceName?)

    /// What is found is checked again after this time, by when a wrong clock has been corrected or has cost the node
    /// its lease.
    private static let secondLookMilliseconds: Int64 = 600_000
    private static let searchMilliseconds: Int64 = 86_400_000

    private let keepMilliseconds: Int64
    /// Slots of devices.
    private var found: [Int] = []
    /// How many slots the search has left to check.
    private var left = 0
    /// When `found` is checked again, and when the next search begins, in milliseconds since boot.
    private var lookAt: Int64 = 0
    private var searchAt: Int64 = 0

    init(keepMilliseconds: Int64) { self.keepMilliseconds = keepMilliseconds }

    mutating func beginSearch(of table: DeviceTable, now: Moment) {
        (found, left, searchAt) = ([], table.slotCount, now.bootMilliseconds + Self.searchMilliseconds)
    }

    /// Whether a search is under way or due, or has found something.
    func hasWork(now: Moment) -> Bool { left > 0 || !found.isEmpty || searchAt <= now.bootMilliseconds }

    /// Checks the next piece of the table.
    mutating func search(_ table: DeviceTable, atMost count: Int, now: Moment) {
        if left == 0, searchAt <= now.bootMilliseconds, found.isEmpty { beginSearch(of: table, now: now) }
        guard left > 0 else { return }
        let end = min(left, table.slotCount)
        left = max(0, end - count)
        let old = (left..<end).filter { unused(at: $0, of: table, now: now) != nil }
        guard !old.isEmpty else { return }
        found += old
        lookAt = now.bootMilliseconds + Self.secondLookMilliseconds
    }

    /// Returns what is still unused at its second look.
    mutating func takeDue(of table: DeviceTable, atMost count: Int, now: Moment) -> [Unused] {
        guard !found.isEmpty, lookAt <= now.bootMilliseconds else { return [] }
        var (due, left): ([Unused], Int) = ([], count)
        while left > 0, let slot = found.popLast() {
            left -= 1
            guard let unused = unused(at: slot, of: table, now: now) else { continue }
            due.append(unused)
            left -= (unused.profile.map(table.topicCount) ?? 0) / Effort.topicsPerDevice
        }
        return due.reversed()
    }

    /// A profile stays for as long as its device has a token in use.
    private func unused(at slot: Int, of table: DeviceTable, now: Moment) -> Unused? {
        func isOld(_ milliseconds: Int64) -> Bool { now.age(ofStored: milliseconds) >= keepMilliseconds }
        let tokens = table.tokens(at: slot)
        let old = tokens.filter { isOld($0.registeredAtMilliseconds) }.map(\.destination)
        if old.count == tokens.count, let profile = table.profileWithoutTopics(at: slot),
            isOld(profile.updatedAtMilliseconds)
        {
            return (old, table.name(at: slot))
        }
        return old.isEmpty ? nil : (old, nil)
    }
}
