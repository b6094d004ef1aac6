internal import CarillonCluster
internal import CarillonGateway
import CarillonOwner
import CarillonPrimitives
internal import Loops

/// Lets the core thread sleep after a turn for as long as `TurnSpacing` says.
struct TurnPacer {
    private var spacing: TurnSpacing
    private var requestCount: UInt64 = 0
    private var registryBatch: UInt64 = 0

    init(gatherMilliseconds: Int) { spacing = TurnSpacing(gatherMilliseconds: Int64(gatherMilliseconds)) }

    /// `hasWork` says that the turn has left work for the next, which then follows at once.
    mutating func rest(after start: Moment, _ counters: GatewayCounters, _ core: NodeCore, hasWork: () -> Bool) {
        let (count, batch): (UInt64, UInt64) = (counters.messages + counters.forwardsTaken, core.owner.registryBatch)
        let interval: Int64 = spacing.interval(
            after: Int(count - requestCount), flushingNodes: batch == registryBatch ? 0 : core.present.count,
            now: start.wallMilliseconds)
        (requestCount, registryBatch) = (count, batch)
        guard interval > 0, !hasWork() else { return }
        Clock.sleep(milliseconds: start.bootMilliseconds + interval - Clock.bootMilliseconds())
    }
}
