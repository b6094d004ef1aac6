import CarillonActivityTypes
package import CarillonPrimitives

/// The activities whose calls have been refused for five minutes (`CallHistory.isLockedOut`).
package final class Lockouts {
    private static let checksPerSweep: Int = 1_024
    private static let sweepMilliseconds: Int64 = 50

    private var keyStates = LargeMap<KeyState, Void>()
    private var cursor: Int = 0
    private var sweepAt: BootTime = .distantPast

    package var count: Int { keyStates.count }

    package func sample(atMost limit: Int) -> [KeyState] { (0..<min(limit, count)).map { keyStates.entry(at: $0).key } }

    package func review(_ keyState: KeyState, now: Moment) {
        if keyState.isUsed, keyState.calls?.isLockedOut(now: now.wall) == true {
            keyStates.updateValue((), forKey: keyState)
        } else {
            keyStates.removeValue(forKey: keyState)
        }
    }

    /// Drops some of those whose calls have stopped, or that have moved away.
    package func sweep(now: Moment) {
        guard count > 0, now.boot >= sweepAt else { return }
        sweepAt = now.boot + Self.sweepMilliseconds
        // Go backwards, because the last entry takes the place of a removed one.
        for _ in 0..<min(count, Self.checksPerSweep) {
            cursor = (cursor == 0 ? count : min(cursor, count)) - 1
            review(keyStates.entry(at: cursor).key, now: now)
        }
    }
}
