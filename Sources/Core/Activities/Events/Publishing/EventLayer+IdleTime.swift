import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
import Wire

/// A card that the app starts gets a whole idle time, however long its activity has been silent.
extension EventLayer {
    /// Call it when the app has registered a card of its own for `instance`.
    package func noteAppCard(of instance: UInt32, in keyState: KeyState, context: OwnerContext) {
        guard instance == keyState.instance, context.featureLevel.supports(.idleTimes) else { return }
        guard keyState.stem.isOfPartition else { return restartIdleTime(of: keyState, at: context.now.wall) }
        // Only the activity itself has the timer.
        keyState.share?.appCardAt = context.now.wall
        keys.splits.noteCounts(of: keyState)
    }

    /// The key's timer needs no change: when it fires, it finds the later end.
    package func restartIdleTime(of keyState: KeyState, at time: WallTime) {
        if keyState.restartIdleTime(at: time) { writer.touchRecord(keyState) }
    }
}
