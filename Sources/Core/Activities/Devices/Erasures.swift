import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// The recent erasures of the cluster. Each is stored like a sign-out, but under a keyed hash of the user's ID, or
/// of the device ID that the user had as a guest.
package struct Erasures {
    /// For how long an erasure or other change that a failover has taken back is expected to be requested again.
    package static let retryMilliseconds: Int64 = 120_000

    private var times: SignOuts = SignOuts()
    /// The times of the latest erasures in former copies of the registry. One that was never acknowledged can be
    /// missing from `times`, although it has already removed the records of its user's cards.
    private var formerTimes: [DeviceName: Int64] = [:]
    /// Grows whenever an erasure is added, loaded or expired.
    package private(set) var revision: Int = 0

    package var count: Int { times.all.count }

    static func pseudonym(of name: DeviceName, seed: (UInt64, UInt64)) -> DeviceName {
        var hash: UInt64 =
            name.user.isEmpty
            ? SipHash.hash(name.device[...], seed: (seed.0, ~seed.1)) : SipHash.hash(name.user[...], seed: seed)
        return DeviceName(app: name.app, user: Coder.encode(capacity: 8) { $0.field(&hash) }, device: [])
    }

    /// When the user with this pseudonym was erased, in milliseconds since 1970; nil if not recently.
    func time(of pseudonym: DeviceName) -> Int64? { times.all[pseudonym]?.stopsUpTo }

    mutating func set(_ erasure: SignOut?, of pseudonym: DeviceName) {
        if times.all[pseudonym] != erasure { revision += 1 }
        times.set(erasure, of: pseudonym)
        _ = times.takeNew()
    }

    /// Whether something that was stored at `time` is covered by an erasure that may still be under way.
    func mayCover(_ pseudonym: @autoclosure () -> DeviceName, since time: Int64, now: Moment) -> Bool {
        guard !formerTimes.isEmpty, let erasedAt = formerTimes[pseudonym()] else { return false }
        return time <= erasedAt && Self.isRecent(erasedAt, now)
    }

    /// Removes an erasure whose row has gone, because it has expired or a failover has taken it back.
    mutating func remove(_ pseudonym: DeviceName, now: Moment) {
        if let time = time(of: pseudonym) { remember([(pseudonym, time)], now: now) }
        set(nil, of: pseudonym)
    }

    mutating func removeAll(now: Moment) {
        remember(times.all.all.map { ($0.key, $0.value.stopsUpTo) }, now: now)
        times = SignOuts()
    }

    private mutating func remember(_ removed: [(pseudonym: DeviceName, time: Int64)], now: Moment) {
        if !formerTimes.values.contains(where: { Self.isRecent($0, now) }) { formerTimes = [:] }
        for (pseudonym, time) in removed where Self.isRecent(time, now) { formerTimes[pseudonym] = time }
    }

    private static func isRecent(_ time: Int64, _ now: Moment) -> Bool {
        abs(now.wallMilliseconds - time) < retryMilliseconds
    }

    mutating func findExpired(after milliseconds: Int64, atMost count: Int, now: Moment) -> [DeviceName] {
        times.findExpired(after: milliseconds, atMost: count, now: now)
    }
}
