package import CarillonActivityTypes
package import Wire

/// A summary of one app's keys whose devices have lacked the newest state for too long.
package struct LateStates: Hashable, Sendable {
    /// The app's index in `OwnerSettings.apps`.
    package var app: UInt16
    /// How many keys are late.
    package var keyCount = 0
    /// How many of the late keys are channels, whose subscribers all lack the state.
    package var channels = 0
    /// How many destinations wait for these keys, at least one for each.
    package var destinations = 0
    /// How many of the late keys still wait for their turn under the budgets.
    package var waiting = 0
    /// How long the longest-waiting key has been late, in milliseconds.
    package var milliseconds: Int64 = 0
    /// The key that has waited longest.
    package var example: Key
    /// The latest reason why a state of `example` was deferred or refused; empty if there is none.
    package var reason = ""
    /// What `example` waits for now.
    package var delay = Delay.response
}
