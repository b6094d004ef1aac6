import CarillonActivityTypes
package import CarillonPrimitives

/// When a key was last used, which decides when it is forgotten.
package struct Lifetime: Sendable {
    /// The time of the last event or registration.
    private enum Use {
        case here(BootTime)
        /// As loaded from a row.
        case stored(WallTime)
    }

    private var lastUse = Use.stored(.distantPast)
    /// Whether an age check is scheduled in `Retention.aging`.
    package var isWatched = false

    package var wasUsedHere: Bool { if case .here = lastUse { true } else { false } }

    /// How long ago the key had its last event or registration, here or elsewhere.
    package func idleMilliseconds(now: Moment) -> Int64 {
        switch lastUse {
        case .here(let time): max(0, now.boot - time)
        case .stored(let time): now.age(ofStored: time)
        }
    }

    /// Records an event or a registration as the key's last use. For a scheduled event, the time of use is `notBefore`.
    mutating func noteUse(now: Moment, notBefore: WallTime?) {
        let wait = max(0, (notBefore ?? .zero).bounded - now.wall)
        lastUse = .here(now.boot + wait)
    }

    /// Records a time of use that was loaded from a row.
    mutating func noteUse(stored time: WallTime) {
        if case .stored(let known) = lastUse { lastUse = .stored(max(known, time)) }
    }
}

/// Tracks when an owner last asked the coordinator to delete a key's ended channel.
package struct ChannelDeletion: Sendable {
    /// The least time between two requests to delete the channel, in milliseconds. They must be rare, because the key's
    /// events are refused while one is under way, and the coordinator may turn it down.
    private static let intervalMilliseconds: Int64 = 3_600_000
    /// For how long after a request the coordinator is assumed to be deleting the channel.
    private static let underWayMilliseconds: Int64 = 10_000

    /// When the coordinator was last asked.
    private var requestedAt: BootTime?

    /// Records that the coordinator is asked to delete the channel. Returns false, and records nothing, if the last
    /// request was within `intervalMilliseconds`.
    mutating func request(now: Moment) -> Bool {
        if let last = requestedAt, now.boot - last < Self.intervalMilliseconds { return false }
        requestedAt = now.boot
        return true
    }

    /// Whether the coordinator may be about to delete the key's channel. A new instance would be deleted with it.
    package func isUnderWay(now: Moment) -> Bool {
        requestedAt.map { now.boot - $0 < Self.underWayMilliseconds } ?? false
    }
}
