/// What an acknowledged request will not show on the phones, although its caller may expect it to.
package enum Omission: Hashable, Sendable {
    /// The end has no state, and the key has none to give it.
    case stateOfEnd
    /// The call has changed the cards, but its alert counts as a repeat.
    case repeatedAlert
    /// The run had ended already, with another state or dismissal.
    case changedEnd
    /// The `end` is for a name that has had neither a run nor a card.
    case noRun
    /// The start counts as a retry of one that was cancelled, or replaced by another schedule.
    case cancelledStart
    /// The call asks for a later start, but the run's cards have been started.
    case laterStart
    /// A channel has the activity's name, but the run has not named it.
    case namesakeChannel
}
