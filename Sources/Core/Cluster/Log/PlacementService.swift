import CarillonActivityTypes
import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonPrimitives
import Codes
import Wire

/// Serves admins' requests about draining, weights and rebalancing (`PlacementRequest`) on the coordinator. A change is
/// confirmed once it is committed. Changes run one at a time, so that two drains cannot each count on the other's node.
final class PlacementService {
    private let membership: Membership
    private let log: ClusterLog
    private let outbox: Outbox
    private var pending: (origin: UInt64, request: PlacementRequest, index: UInt64)?

    init(_ membership: Membership, _ log: ClusterLog, _ outbox: Outbox) {
        self.membership = membership
        self.log = log
        self.outbox = outbox
    }

    func handle(_ request: PlacementRequest, origin: UInt64, _ coordinator: Coordinator, now: Moment) {
        do throws(Fault) {
            guard !log.isBelowFloor, log.hasQuorum(now: now) else {
                throw Fault(.noCoordinator)
            }
            guard request.isReadOnly || pending == nil else {
                throw Fault(.overloaded, "Another change of the placement is being committed")
            }
            let commands = try coordinator.commands(for: request, state: log.state, view: membership.rows, now: now)
            let payload = ClusterCommand.encode(commands)
            if request.isDryRun || commands.isEmpty {
                var state = log.state
                _ = state.apply(payload)
                return reply(to: origin, request, state, coordinator, now: now)
            }
            guard let index = log.consensus?.propose(payload, now: now.boot) else {
                throw Fault(.noCoordinator)
            }
            pending = (origin, request, index)
        } catch {
            outbox.emit(.reply(origin: origin, .refused(error, retryMilliseconds: error.code.retryable ? 100 : nil)))
        }
    }

    /// Replies to the admin if the pending placement change has been applied. Call it only in the Raft term in which
    /// the change was proposed.
    func confirm(_ coordinator: Coordinator, now: Moment) {
        guard let pending, pending.index <= log.stateIndex else { return }
        self.pending = nil
        reply(to: pending.origin, pending.request, log.state, coordinator, now: now)
    }

    /// Tells the caller of a pending change to repeat it with the next coordinator.
    func stepDown() {
        if let pending = pending.take() { outbox.emit(ChannelController.moved(pending.origin)) }
    }

    private func reply(
        to origin: UInt64, _ request: PlacementRequest, _ state: ClusterState, _ coordinator: Coordinator, now: Moment
    ) {
        guard !request.action.isAboutApp else {
            return outbox.emit(.reply(origin: origin, .appPause(state.pause(of: request.app))))
        }
        var report = coordinator.report(state: state, view: membership.rows, voters: log.voters, now: now)
        report.isDryRun = request.isDryRun
        outbox.emit(.reply(origin: origin, .placement(report)))
    }
}
