import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives

/// Finds the device tokens and profiles that have long been unused, scanning a piece of the device registry in each
/// turn. A scan begins when this node adopts the registry and then once a day, since a node may own it for longer than
/// tokens are kept.
struct UnusedDeviceTokens {
    typealias Unused = (tokens: [Destination], profile: DeviceName?)

    /// The delay before devices that seem unused are checked again and removed. By then, a wrong clock has been
    /// corrected or has cost the node its lease.
    private static let recheckMilliseconds: Int64 = 600_000
    private static let searchMilliseconds: Int64 = 86_400_000

    private let keepMilliseconds: Int64
    /// The `DeviceTable` slots of the devices that seemed unused, and await their second check.
    private var found: [Int] = []
    /// How many slots the search has left to check.
    private var left = 0
    /// When `found` is checked again, and when the next search begins.
    private var pollAt: BootTime = .zero
    private var searchAt: BootTime = .zero

    init(keepMilliseconds: Int64) { self.keepMilliseconds = keepMilliseconds }

    mutating func beginSearch(of table: DeviceTable, now: Moment) {
        found = []
        left = table.slotCount
        searchAt = now.boot + Self.searchMilliseconds
    }

    /// Whether a search is under way or due, or has found something.
    func hasWork(now: Moment) -> Bool { left > 0 || !found.isEmpty || searchAt <= now.boot }

    /// Scans up to `count` more slots of the table, and adds devices with an unused token or profile to `found`. Begins
    /// a new scan if one is due.
    mutating func search(_ table: DeviceTable, atMost count: Int, now: Moment) {
        if left == 0, searchAt <= now.boot, found.isEmpty { beginSearch(of: table, now: now) }
        guard left > 0 else { return }
        let end = min(left, table.slotCount)
        left = max(0, end - count)
        let old = (left..<end).filter { unused(at: $0, of: table, now: now) != nil }
        guard !old.isEmpty else { return }
        found += old
        pollAt = now.boot + Self.recheckMilliseconds
    }

    /// Once `pollAt` has passed, checks up to `count` devices of `found` again, and returns their tokens and profiles
    /// that are still unused.
    mutating func takeDue(of table: DeviceTable, atMost count: Int, now: Moment) -> [Unused] {
        guard !found.isEmpty, pollAt <= now.boot else { return [] }
        var due: [Unused] = []
        var left: Int = count
        while left > 0, let slot = found.popLast() {
            left -= 1
            guard let unused = unused(at: slot, of: table, now: now) else { continue }
            due.append(unused)
            left -= (unused.profile.map(table.topicCount) ?? 0) / WorkMeter.topicsPerDevice
        }
        return due.reversed()
    }

    /// The device's tokens that are older than `keepMilliseconds`, and its name if its profile is that old too and no
    /// token remains. Nil if there is nothing to remove.
    private func unused(at slot: Int, of table: DeviceTable, now: Moment) -> Unused? {
        func isOld(_ milliseconds: WallTime) -> Bool { now.age(ofStored: milliseconds) >= keepMilliseconds }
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
