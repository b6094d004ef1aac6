package import ActivityTypes
package import Keys
package import Primitives

/// A state that was refused or has expired, and so will not reach its devices.
package struct Miss: Sendable {
    var sequence: UInt64
    package var outcome: EventOutcome
    /// In milliseconds since 1970.
    var at: Int64
    /// APNs took it for other devices. That is not stored, so a new owner does not know of it.
    package var isPartial = false
}

/// The names whose last state has reached nobody or not everybody, so that the status need not scan all names.
package struct Misses {
    /// How long a miss counts as recent. It needs a time limit, because no later event clears a refused end.
    private static let recentMilliseconds: Int64 = 900_000
    /// Most misses that one question looks at.
    private static let lookMax = 20_000

    /// Activities whose last state found no token.
    package private(set) var tokenless = NameSet()
    private var byName = LargeMap<Name, Miss>()
    /// The name that was added last.
    private var latest: Name?

    var count: Int { byName.count }

    package subscript(name: Name) -> Miss? { byName[name] }

    /// The names whose miss is recent, in no order.
    package func recent(now: Moment) -> [Name] {
        let since = now.wallMilliseconds - Self.recentMilliseconds
        let found = byName.sample(Self.lookMax).filter { $0.value.at > since }.map(\.key)
        // Very many old ones must not hide the latest.
        guard found.isEmpty, let latest, let miss = byName[latest], miss.at > since else { return found }
        return [latest]
    }

    mutating func add(_ miss: Miss, of name: Name) {
        byName.updateValue(miss, forKey: name)
        latest = name
    }

    mutating func backdate(_ name: Name, to milliseconds: Int64) { byName.change(name) { $0.at = milliseconds } }

    /// Follows an event that has got a new version.
    mutating func renumber(_ former: UInt64, to sequence: UInt64, of name: Name) {
        if byName[name]?.sequence == former { byName.change(name) { $0.sequence = sequence } }
    }

    /// Drops the name's miss, unless it is of a later version than `sequence`.
    mutating func clear(_ name: Name, upTo sequence: UInt64) {
        guard let miss = byName[name], miss.sequence <= sequence else { return }
        // Delivering the same state to a new token does not help the devices that missed it.
        if miss.isPartial, miss.sequence == sequence { return }
        byName.removeValue(forKey: name)
    }

    mutating func markTokenless(_ name: Name) {
        clear(name, upTo: .max)
        tokenless.insert(name)
    }

    mutating func unmarkTokenless(_ name: Name) { tokenless.remove(name) }

    mutating func remove(_ name: Name) {
        byName.removeValue(forKey: name)
        unmarkTokenless(name)
    }
}
