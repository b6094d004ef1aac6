import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// The recent erasures of the cluster. Each is stored like a sign-out, but under a keyed hash of the user's ID, or
/// of the device ID that the user had as a guest.
package struct Erasures {
    private var times = SignOuts()
    /// Grows whenever an erasure is added, loaded or expired.
    package private(set) var revision: Int = 0

    package var count: Int { times.all.count }

    static func pseudonym(of name: DeviceName, seed: (UInt64, UInt64)) -> DeviceName {
        var hash: UInt64 =
            name.user.isEmpty
            ? SipHash.hash(name.device[...], seed: (seed.0, ~seed.1)) : SipHash.hash(name.user[...], seed: seed)
        return DeviceName(app: name.app, user: Coder.encode(capacity: 8) { $0.field(&hash) }, device: [])
    }

    /// When the user with this pseudonym was erased; nil if not recently.
    func time(of pseudonym: DeviceName) -> WallTime? { times.all[pseudonym]?.stopsUpTo }

    package func copy(seed: (UInt64, UInt64), apps: [String]) -> ErasedUsers {
        ErasedUsers(times: times.all, seed: seed, apps: apps)
    }

    mutating func set(_ erasure: SignOut?, of pseudonym: DeviceName) {
        if times.all[pseudonym] != erasure { revision += 1 }
        times.set(erasure, of: pseudonym)
        _ = times.takeNew()
    }

    /// For an erasure of an app that this node lacks. Its replicas held the user too, so its file must be rewritten.
    mutating func countUnread() { revision += 1 }

    mutating func removeAll() { times = SignOuts() }

    mutating func findExpired(after milliseconds: Int64, atMost count: Int, now: Moment) -> [DeviceName] {
        times.findExpired(after: milliseconds, atMost: count, now: now)
    }
}
