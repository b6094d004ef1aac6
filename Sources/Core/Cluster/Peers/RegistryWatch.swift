import CarillonPrimitives
import Wire

/// Knows up to when this node's copy of the device registry is complete.
///
/// The registry's owner puts its committed version into each response to a probe. Once the copy has reached that
/// version, it has every change that was acknowledged before the probe left.
struct RegistryWatch: Sendable {
    private typealias Response = (askedAt: BootTime, version: ShardVersion)

    /// A copy that was complete at most this long before the registry lost its quorum counts as its last state.
    private static let lastStateMilliseconds: Int64 = 5_000

    /// Nil until the copy has reached the version of a response.
    private(set) var completeUntil: BootTime?
    /// The version up to which the copy's rows are known to be committed.
    private(set) var committed: ShardVersion = .zero
    /// The oldest and the newest response whose version the copy lacks. A copy that is always a little behind still
    /// reaches the oldest.
    private var awaited: [Response] = []

    mutating func receive(_ version: ShardVersion, askedAt: BootTime) {
        awaited = awaited.prefix(1) + [(askedAt, version)]
    }

    mutating func noteCopy(at watermark: ShardVersion) {
        guard let reached = awaited.lastIndex(where: { $0.version <= watermark }) else { return }
        completeUntil = max(completeUntil ?? .distantPast, awaited[reached].askedAt)
        committed = max(committed, awaited[reached].version)
        awaited.removeFirst(reached + 1)
    }

    /// Notes that this node serves the registry, so that its copy is the original.
    mutating func noteServed(now: BootTime) {
        completeUntil = now
        awaited = []
    }

    /// Notes that too few of the registry's replicas are alive to change it. A complete copy then stays complete.
    mutating func noteNoQuorum(now: BootTime) {
        if let completeUntil, now - completeUntil <= Self.lastStateMilliseconds { self.completeUntil = now }
    }
}
