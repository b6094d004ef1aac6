import CarillonCluster
import CarillonGateway
import CarillonOwner
import CarillonPrimitives

/// Shows `TurnSpacing` what each turn has done.
struct TurnPacer {
    private var spacing: TurnSpacing
    private var requestCount: UInt64 = 0
    private var registryBatch: UInt64 = 0

    init(_ spacing: TurnSpacing) { self.spacing = spacing }

    /// Records the turn that began at `start`, and returns the milliseconds from then to the earliest next turn.
    mutating func interval(after start: Moment, _ counters: GatewayCounters, _ core: NodeCore) -> Int64 {
        let count: UInt64 = counters.messages + counters.forwardsTaken
        let batch: UInt64 = core.owner.registryBatch
        defer {
            requestCount = count
            registryBatch = batch
        }
        return spacing.interval(
            after: Int(count - requestCount), flushingNodes: batch == registryBatch ? 0 : core.present.count,
            now: start.wall)
    }
}
