package import CarillonCluster
package import CarillonPrimitives

/// Decides when a node that has just started begins to read requests. It leaves them queued until it can serve, which
/// spares callers a retry. The wait is limited, so that operators can query a node that cannot join its cluster.
package struct StartGate: Sendable {
    /// How long after starting a node reads requests even if it cannot serve yet.
    static let waitMillisecondsMax: Int64 = 3_000

    private let startedAtMilliseconds: BootTime
    /// Whether the node has begun to read requests. The gate never closes again.
    package private(set) var isOpen = false

    /// Makes a closed gate for a node that started at this time.
    package init(startedAtMilliseconds: BootTime) { self.startedAtMilliseconds = startedAtMilliseconds }

    /// Opens the gate if the node can serve or has waited `waitMillisecondsMax`, and returns whether it is open.
    package mutating func opens(_ core: NodeCore, now: Moment) -> Bool {
        if isOpen { return true }
        isOpen = core.isServing(now: now) || now.boot - startedAtMilliseconds > Self.waitMillisecondsMax
        return isOpen
    }
}
