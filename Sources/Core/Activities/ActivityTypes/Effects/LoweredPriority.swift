/// Who gets an update at priority 5, although its producer asked for 10.
package enum LoweredPriority: Hashable, Sendable {
    /// The key has used its `priority_10_per_hour`.
    case forAll
    /// Some devices have used theirs, which is smaller without frequent updates and includes their repeats.
    case forSomeDevices
}
