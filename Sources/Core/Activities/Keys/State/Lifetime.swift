import CarillonActivityTypes
package import CarillonPrimitives

/// When a key was last used, which decides when it is forgotten.
package struct Lifetime: Sendable {
    /// The time of the last event or registration, in milliseconds. It counts from boot if `wasUsedHere`, and otherwise
    /// from 1970, as loaded from a row.
    private var usedAt = Int64.min
    package private(set) var wasUsedHere = false
    /// Whether an age check is scheduled in `Retention.aging`.
    package var isWatched = false

    /// How long ago the key had its last event or registration, here or elsewhere.
    package func idleMilliseconds(now: Moment) -> Int64 {
        wasUsedHere ? max(0, now.bootMilliseconds - usedAt) : now.age(ofStored: usedAt)
    }

    /// Records an event or a registration as the key's last use. For a scheduled event, the time of use is `notBefore`.
    mutating func noteUse(now: Moment, notBefore: Int64?) {
        let wait = max(0, Moment.bounded(milliseconds: notBefore ?? 0) - now.wallMilliseconds)
        usedAt = now.bootMilliseconds + wait
        wasUsedHere = true
    }

    /// Records a time of use that was loaded from a row.
    mutating func noteUse(stored milliseconds: Int64) {
        if !wasUsedHere { usedAt = max(usedAt, milliseconds) }
    }
}

/// Tracks when an owner last asked the coordinator to delete a key's ended channel.
package struct ChannelDeletion: Sendable {
    /// The least time between two requests to delete the channel, in milliseconds. They must be rare, because the key's
    /// events are refused while one is under way, and the coordinator may turn it down.
    private static let intervalMilliseconds: Int64 = 3_600_000
    /// For how long after a request the coordinator is assumed to be deleting the channel.
    private static let underWayMilliseconds: Int64 = 10_000

    /// When the coordinator was last asked, in milliseconds since boot.
    private var requestedAt: Int64?

    /// Records that the coordinator is asked to delete the channel. Returns false, and records nothing, if the last
    /// request was within `intervalMilliseconds`.
    mutating func request(now: Moment) -> Bool {
        if let last = requestedAt, now.bootMilliseconds - last < Self.intervalMilliseconds { return false }
        requestedAt = now.bootMilliseconds
        return true
    }

    /// Whether the coordinator may be about to delete the key's channel. A new instance would be deleted with it.
    package func isUnderWay(now: Moment) -> Bool {
        requestedAt.map { now.bootMilliseconds - $0 < Self.underWayMilliseconds } ?? false
    }
}
