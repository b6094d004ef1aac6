import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Tracks whether the cluster has removed this node, whether the node expected that, and whether it may rejoin.
final class Removal {
    private enum State: Equatable {
        case member
        case removed
        /// The node has since joined with another data directory. See `FormerVolumes`.
        case replaced
        /// It is replaced, and peers have reported its successor as running throughout this time.
        case contested(ClosedRange<BootTime>)
        /// The successor has run beside this process. Taking its place as soon as it restarts would let a retired host
        /// displace the one in service, so this process stays out.
        case duplicate
    }

    /// How long the successor must run beside this process. One that has just died counts as alive for a few seconds.
    private static let duplicateMilliseconds: Int64 = 15_000
    /// Reports that are further apart do not show that the successor ran in between.
    private static let gapMilliseconds: Int64 = 10_000

    private let outbox: Outbox
    private var state: State = .member
    /// Whether the cluster has removed this node, during a drain or otherwise.
    private(set) var hasLeft: Bool = false
    private var isDraining: Bool = false

    init(_ outbox: Outbox) {
        self.outbox = outbox
    }

    /// Whether the cluster removed this node while it was not draining. The node learns that from peers' refusals,
    /// since its own log may end before the removal.
    var isRemoved: Bool { state != .member }

    /// What keeps this node from rejoining by itself; nil unless it was replaced.
    var obstacle: FormerVolume.Obstacle? {
        switch state {
        case .member, .removed: nil
        case .replaced, .contested: .shardsUnserved
        case .duplicate: .successorRuns
        }
    }

    func noteDrain() { isDraining = true }

    /// Records that the cluster has removed this node. Logs it once, unless the node is draining and about to stop
    /// anyway.
    func noteOwnRemoval() {
        hasLeft = true
        guard state != .removed, state != .duplicate, !isDraining else { return }
        state = .removed
        outbox.emit(.clusterNotice(.removed))
    }

    /// Handles a refusal which says that this node was replaced. Returns whether to set the directory aside and rejoin.
    func receiveReplacement(_ reason: RefusalReason, now: BootTime) -> Bool {
        hasLeft = true
        guard state != .duplicate, !isDraining else { return false }
        if obstacle == nil {
            state = .replaced
            outbox.emit(.clusterNotice(.replaced))
        }
        if reason == .successorRuns { contest(now: now) }
        return reason == .dispensable
    }

    private func contest(now: BootTime) {
        var since: BootTime = now
        if case .contested(let span) = state, now - span.upperBound <= Self.gapMilliseconds {
            since = min(span.lowerBound, now)
        }
        state = now - since >= Self.duplicateMilliseconds ? .duplicate : .contested(since...now)
    }
}

extension RefusalReason {
    /// Whether the refused node runs on a data directory that a later one has replaced.
    var isReplacement: Bool { self == .replaced || self == .successorRuns || self == .dispensable }
}
