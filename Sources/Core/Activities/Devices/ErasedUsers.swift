import CarillonActivityTypes
package import CarillonPrimitives
import Wire

/// A copy of the recent erasures that another thread can consult. Like the registry, it holds only keyed hashes.
package struct ErasedUsers: Sendable {
    private let times: LargeMap<DeviceName, SignOut>
    private let seed: (UInt64, UInt64)
    private let apps: [String: UInt16]

    init(times: LargeMap<DeviceName, SignOut>, seed: (UInt64, UInt64), apps: [String]) {
        self.times = times
        self.seed = seed
        self.apps = Dictionary(apps.enumerated().map { ($1, UInt16($0)) }) { first, _ in first }
    }

    /// When the user was erased; nil if not within the last day.
    package func time(ofUser user: String, app: String) -> WallTime? {
        guard !user.isEmpty, let index = apps[app] else { return nil }
        let name = DeviceName(app: index, user: Array(user.utf8), device: [])
        return times[Erasures.pseudonym(of: name, seed: seed)]?.stopsUpTo
    }

    /// A keyed hash of an activity's name, which is the same on all nodes.
    package func pseudonym(ofActivity name: String, app: String) -> String {
        String(SipHash.hash(ArraySlice("\(app)/\(name)".utf8), seed: (~seed.0, seed.1)), radix: 36)
    }
}
