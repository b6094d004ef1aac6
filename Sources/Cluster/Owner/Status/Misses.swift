import Delivery

/// A state that was refused or has expired, and so will not reach its devices.
struct Miss: Sendable {
    var sequence: UInt64
    var outcome: EventOutcome
    /// In milliseconds since 1970.
    var at: Int64
    /// APNs took it for other devices. That is not stored, so a new owner does not know of it.
    var isPartial = false
}

/// The names whose last state has reached nobody or not everybody, so that the status need not scan all names.
///
/// Both tables are usually empty. The methods that every event calls check that first, which saves them a hash.
struct Misses {
    /// How long a miss counts as recent. It needs a time limit, because no later event clears a refused end.
    private static let recentMilliseconds: Int64 = 900_000
    /// Most misses that one question looks at.
    private static let lookMax = 20_000

    /// Activities whose last state found no token.
    private(set) var tokenless: Set<Name> = []
    private var byName: [Name: Miss] = [:]
    /// The name that was added last.
    private var latest: Name?

    var count: Int { byName.count }

    subscript(name: Name) -> Miss? { byName[name] }

    /// The names whose miss is recent, in no order.
    func recent(now: Moment) -> [Name] {
        let since = now.wallMilliseconds - Self.recentMilliseconds
        let found = byName.prefix(Self.lookMax).filter { $0.value.at > since }.map(\.key)
        // Very many old ones must not hide the latest.
        guard found.isEmpty, let latest, let miss = byName[latest], miss.at > since else { return found }
        return [latest]
    }

    mutating func add(_ miss: Miss, of name: Name) { (byName[name], latest) = (miss, name) }

    mutating func backdate(_ name: Name, to milliseconds: Int64) { byName[name]?.at = milliseconds }

    /// Follows an event that has got a new version.
    mutating func renumber(_ former: UInt64, to sequence: UInt64, of name: Name) {
        if !byName.isEmpty, byName[name]?.sequence == former { byName[name]?.sequence = sequence }
    }

    /// Drops the name's miss, unless it is of a later version than `sequence`.
    mutating func clear(_ name: Name, upTo sequence: UInt64) {
        guard !byName.isEmpty, let miss = byName[name], miss.sequence <= sequence else { return }
        // Delivering the same state to a new token does not help the devices that missed it.
        if miss.isPartial, miss.sequence == sequence { return }
        byName[name] = nil
    }

    mutating func markTokenless(_ name: Name) {
        clear(name, upTo: .max)
        tokenless.insert(name)
    }

    mutating func unmarkTokenless(_ name: Name) {
        if !tokenless.isEmpty { tokenless.remove(name) }
    }

    mutating func remove(_ name: Name) {
        byName[name] = nil
        tokenless.remove(name)
    }
}
