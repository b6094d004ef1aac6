package import ActivityTypes
package import Wire

/// Names of one app whose devices have lacked the newest state for too long.
package struct LateStates: Hashable, Sendable {
    /// Index of the app.
    package var app: UInt16
    /// How many names are late.
    package var names = 0
    /// How many of the late names are channels, whose followers all lack the state.
    package var channels = 0
    /// How many destinations wait for these names, at least one for each.
    package var destinations = 0
    /// How many of the late names still wait for their turn under the budgets.
    package var waiting = 0
    /// How long the longest-waiting name has been late, in milliseconds.
    package var milliseconds: Int64 = 0
    /// The name that has waited longest.
    package var example: Key
    /// The latest reason why a state of `example` was deferred or refused; empty if there is none.
    package var reason = ""
    /// What `example` waits for now.
    package var delay = Delay.answer
}
