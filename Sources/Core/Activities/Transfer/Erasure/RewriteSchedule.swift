package import CarillonPrimitives

/// Decides when a node rewrites its database to get rid of erased bytes.
///
/// A node cannot see when the other owners have deleted a user's rows and dropped the tombstones. So it rewrites at
/// every interval until that must have happened, even with a replica offline.
package struct RewriteSchedule: Sendable {
    private let interval: Int64
    private let tombstoneKeep: Int64
    private var revision: Int = 0
    private var nextAt: BootTime = .distantFuture
    private var repeatUntil: BootTime = .zero

    package init(intervalMilliseconds: Int64, tombstoneKeepMilliseconds: Int64) {
        interval = intervalMilliseconds
        tombstoneKeep = tombstoneKeepMilliseconds
    }

    /// Returns whether to begin a rewrite now. `revision` is `OwnerCore.erasureRevision`.
    package mutating func takeDue(revision: Int, now: BootTime) -> Bool {
        if revision != self.revision {
            self.revision = revision
            nextAt = min(nextAt, now + interval)
            // Allow twice `tombstoneKeep` for the tombstones to go, and five minutes for the owners to find the user's
            // rows.
            repeatUntil = now + 2 * tombstoneKeep + 300_000
        }
        guard nextAt <= now else { return false }
        nextAt = now < repeatUntil ? now + interval : .distantFuture
        return true
    }
}
