import CarillonActivityTypes
import CarillonDelivery
package import CarillonKeys
import CarillonRows

/// The keys that had an event, a start or a timer due while their app was paused. They cost nothing until the resume.
package final class PausedKeys {
    /// No set is empty.
    private var byApp: [UInt16: KeySet] = [:]

    private let context: OwnerContext

    init(context: OwnerContext) { self.context = context }

    package func add(_ keyState: KeyState) {
        if keyState.isUsed { byApp[keyState.account.app, default: KeySet()].insert(keyState) }
    }

    package func remove(_ keyState: KeyState) {
        let app: UInt16 = keyState.account.app
        byApp[app]?.remove(keyState)
        if byApp[app]?.keyStates.isEmpty == true { byApp[app] = nil }
    }

    /// One of the keys whose app has been resumed.
    package var nextResumed: KeyState? {
        guard !byApp.isEmpty else { return nil }
        return byApp.keys.filter { !context.pauses.isPaused($0) }.min().flatMap { byApp[$0]?.keyStates.last }
    }
}
