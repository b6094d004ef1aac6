/// The permission that a request needs. Each request needs exactly one, and each role has a set of them. The
/// configuration separately limits which apps and names a producer may use.
public enum Right: Hashable, Sendable, CaseIterable {
    /// The right to open and keep a session, and to send a batch, whose requests are then authorized one by one.
    case speak
    /// To read the cluster's status and queues. This changes nothing and reveals no complete token; payloads need a
    /// separate permission.
    case inspect
    /// To publish, register and query, and to create and delete channels.
    case publish
    /// To accept data loss, remove or drain nodes, reload settings, export and import, and adopt or repair APNs
    /// channels.
    case administer
}
