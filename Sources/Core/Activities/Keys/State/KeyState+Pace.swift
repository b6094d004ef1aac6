internal import CarillonActivityTypes
package import CarillonPrimitives
internal import Wire

/// Holds plain updates back for their call's `min_interval_s`.
///
/// The time is stored with the update, so a next owner and the partitions keep to it too.
extension KeyState {
    /// Up to this many cards, a new one is worth an early push to all.
    private static let liftingTokensMax: Int = 100

    /// Until when a plain update must wait that is accepted now; nil if it may leave at once.
    package func endOfPace(interval: Int64, now: WallTime) -> WallTime? {
        guard interval > 0, let newest, !isAwaitedByNewCard, lateAlert == nil || newest.isSettled || newest.isPaced
        else { return nil }
        let end: WallTime?
        if newest.isReleased {
            end = lastReleaseTime(of: newest) + interval
        } else {
            // An alert leaves in a moment. A plain update passes its place on.
            end = newest.needsProtectedSlot ? now + interval : newest.pacedUntil
        }
        return end.flatMap { $0 > now ? min($0, now + interval) : nil }
    }

    /// Lets the newest update leave at once, because an alert is to ring with it, or a channel has had no state yet.
    package func liftPace() { newest?.pacedUntil = nil }

    /// Call it when a token has joined.
    package func liftPaceForNewCard() { if newest?.isPaced == true, isAwaitedByNewCard { liftPace() } }

    /// Loads the wait of the newest record, if that has no outcome.
    package func resumePace() {
        guard let newest, recent.isPending(newest.sequence), let time = newest.record.lifecycle?.pacedUntil else {
            return
        }
        newest.pacedUntil = WallTime(milliseconds: time)
        liftPaceForNewCard()
    }

    private var isAwaitedByNewCard: Bool {
        subscribers.hasTokensBehind(instance)
            && (lateAlert != nil || subscribers.tokenCount(of: instance) <= Self.liftingTokensMax)
    }

    /// Rows do not say when a record was released, so a loaded one counts from when it could be.
    private func lastReleaseTime(of newest: StoredEvent) -> WallTime {
        let paced: WallTime? = newest.record.lifecycle?.pacedUntil.map(WallTime.init(milliseconds:))
        let released: WallTime? = releasedAtMilliseconds == .distantPast ? paced : releasedAtMilliseconds
        return max(newest.record.acceptedAtMilliseconds, released ?? .distantPast)
    }
}

extension StoredEvent {
    package var isPaced: Bool { pacedUntil != nil && !isReleased }
}
