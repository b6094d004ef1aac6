package import CarillonActivityTypes
import CarillonDelivery
package import CarillonPrimitives
import LiveActivity
import Wire

/// When a key was used, and who has ended it.
extension KeyState {
    static let replacedEndID: [UInt8] = Array("carillon-replaced".utf8)

    /// Records that the key is used now, which postpones forgetting it. If `notBefore` (by default that of the newest
    /// record) is in the future, the idle time counts from then.
    package func noteUse(now: Moment, notBefore: WallTime?) {
        lifetime.noteUse(now: now, notBefore: notBefore ?? newest?.record.notBeforeMilliseconds)
    }

    package func noteUse(stored milliseconds: WallTime) { lifetime.noteUse(stored: milliseconds) }

    package func markAgeWatched() { lifetime.isWatched = true }

    /// Records a request to delete the key's channel. Returns false if it is too early for another one.
    package func requestDeletion(now: Moment) -> Bool { deletion.request(now: now) }

    /// Builds the end that dismisses the newest instance's cards at once, before `start` replaces that instance.
    package func makeEnd(replacedBy start: PublishInput, now: Moment) -> PublishInput {
        let shown: StoredEvent? = current.flatMap { $0.isDue(now: now) && !$0.isExpired(now: now) ? $0 : nil }
        let payload = DismissalPayload(state: shown.map { Array($0.record.payload) }, nowSeconds: now.wallSeconds)
        return PublishInput(
            ownEnd: Self.replacedEndID, payload: payload.bytes, layout: payload.layout, producer: start.producer,
            app: account.app, key: key)
    }

    /// Whether the newest event is an end that a producer has published or planned, and not Carillon or an admin.
    package var hasBackendsEnd: Bool { hasEnded && !wasEndedForIdleness && newest?.isAdminEnd == false }

    /// The detail of the fault for an event that comes after the end. It explains an automatic end, and is empty for
    /// any other.
    var endedDetail: String {
        if wasEndedByTimeline { return "instance \(instance) was ended by its timeline" }
        guard wasEndedForIdleness else { return "" }
        let cause: String = "instance \(instance) has ended, because it had no event within end_after_idle_s"
        return isChannel ? cause + "; `begin` or `carillon channel reset` lets events in again" : cause
    }
}
