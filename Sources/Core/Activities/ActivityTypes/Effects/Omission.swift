/// What an acknowledged request will not show on the phones, although its caller may expect it to.
package enum Omission: Hashable, Sendable {
    /// The end has no state, and the key has none to give it.
    case stateOfEnd
}
