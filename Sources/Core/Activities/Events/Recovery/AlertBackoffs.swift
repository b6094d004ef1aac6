import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Lets an alert that APNs has put off outlast a crash.
///
/// The key's intent row says that the alert may have been sent. While a token's lane has it parked, an `UnalertedRow`
/// makes an exception for that token, by which the next owner sends the alert. The row is replaced before the token is
/// offered anything again, so a crash can lose the alert only while a retry is on its way, and never repeats it.
struct AlertBackoffs {
    let context: OwnerContext
    let writer: KeyWriter

    /// Call it after a report on the event was applied.
    func storeIfParked(_ report: LaneReport, on alert: StoredEvent, for token: TokenEntry) {
        let keyState: KeyState = token.keyState
        guard report.isParked, !report.isFinal, token.awaits(report.offer), token.isNew(to: alert),
            token.rejection == nil, keyState.mayPassOn(alert)
        else { return }
        if !alert.isStored {
            alert.markStored()
            if alert === keyState.protected { writer.writeProtected(keyState) }
        }
        let epoch: UInt64 = context.shards[keyState.shard].epoch
        let row = UnalertedRow(alert.record, wasServed: token.wasServed, protectedIn: epoch)
        context.buffer.write(keyState, .behind, token.stored.key, row.bytes)
        keyState.setBehind(token, true)
        token.isStoredAsUnalerted = true
    }

    /// Takes back what `storeIfParked` has stored. Returns whether the next offer must wait for this batch.
    @discardableResult func restoreIntent(for subscriber: Subscriber) -> Bool {
        guard subscriber.isStoredAsUnalerted, let token = subscriber as? TokenEntry else { return false }
        token.isStoredAsUnalerted = false
        if token.isBehind { context.buffer.write(token.keyState, .behind, token.stored.key, [1]) }
        return true
    }
}
