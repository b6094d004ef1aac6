import CarillonPrimitives
import Wire

/// An owner's view of another node's replication progress for one shard.
///
/// A member moves from `unknown` to `answered`, through `syncing` if it lacks rows, and then to `streaming`. It returns
/// to `unknown` when a message is lost, it refuses a change or it restarts. Changes are queued for it only while it is
/// `streaming`. `matched` counts towards a commit only if `isReplica` is true, and refers to the current epoch, because
/// each epoch begins with new members.
final class ShardMember {
    enum State: Sendable {
        /// The member must be asked for its watermark, the version up to which its replica is complete.
        case unknown
        /// The member has reported its watermark; nothing is sent to it yet.
        case answered
        /// The rows that the member lacks are queued or in transit.
        case syncing
        /// The member gets every change, in order.
        case streaming
    }

    let peer: ShardPeer
    var isReplica = false
    var isLearner = false
    var isFormer = false
    var state = State.unknown {
        didSet { backlog = nil }
    }
    /// The changes since the running transfer began.
    var backlog: ChangeBacklog?
    /// Whether the member has promised this owner to refuse the shard's changes from earlier epochs.
    var hasPromised = false
    /// The version up to which the member's replica was complete when it last reported or finished a transfer.
    var watermark = ShardVersion.zero
    var isValid = false
    /// Whether the member must be sent the whole shard whatever its watermark is, because its digest differed.
    var needsWhole = false
    /// The `ShardVersion.count` of the last change in this epoch that is durable on the member; 0 if there is none.
    var matched: UInt64 = 0
    /// The number of the first `copies` message since streaming began. Refusals of earlier messages are ignored.
    var since: UInt64 = 0
    /// The serial of the member's newest `RowsJob`; older jobs are skipped.
    var job: UInt64 = 0
    /// The version at which the member's last transfer of several chunks ended. See `RowsTransfer.hasLookalike`.
    var chunkedTo: ShardVersion?
    /// Whether the member was reported to the coordinator as in sync.
    var isReported = false

    init(_ peer: ShardPeer) { self.peer = peer }

    var isInSync: Bool { state == .streaming && matched > 0 }
    /// Whether the member is sent the shard's changes. A node that is only a former replica is just read in a failover.
    var getsChanges: Bool { isReplica || isLearner }
    /// Whether a failover may fetch rows from the member.
    var isSource: Bool { hasPromised && isValid && (isReplica || isFormer) }

    func notePromise(_ response: PromiseResponse) {
        hasPromised = true
        watermark = response.watermark
        isValid = response.isValid
        state = .answered
    }

    func noteDurable(upTo count: UInt64) { matched = max(matched, count) }

    /// Stops streaming to the member until it has reported its watermark again.
    func forgetWatermark() {
        state = .unknown
        isReported = false
        peer.mayBeUnknown = true
    }

    /// Switches the member to `streaming`, so that every further change is queued for it.
    func beginStreaming() {
        state = .streaming
        since = peer.stream + 1
    }
}

extension [ShardMember] {
    /// The in-sync replica that is likely to acknowledge first, or nil. Ties go to the lowest node ID for all shards,
    /// so that a turn's changes fit into one message.
    func promptestReplica(now: BootTime) -> ShardMember? {
        var best: (member: ShardMember, wait: Int64)?
        for member in self where member.isReplica && member.isInSync {
            let wait = member.peer.expectedWait(now: now)
            if let best, (best.wait, best.member.peer.node) < (wait, member.peer.node) { continue }
            best = (member, wait)
        }
        return best?.member
    }

    /// The highest `ShardVersion.count` that is durable on `needed` replicas. The owner is one of them, and `own` is
    /// the count that it has stored.
    func durable(on needed: Int, own: UInt64) -> UInt64 {
        func isOnEnough(_ change: UInt64) -> Bool {
            count { $0.isReplica && $0.matched >= change } + (own >= change ? 1 : 0) >= needed
        }
        return reduce(isOnEnough(own) ? own : 0) { $1.matched > $0 && isOnEnough($1.matched) ? $1.matched : $0 }
    }

    /// The highest `ShardVersion.count` that is durable on the owner (`own`) and on every replica and learner. It is 0
    /// while any of them is not streaming.
    func durableOnAll(own: UInt64) -> UInt64 {
        reduce(own) { lowest, member in
            guard member.getsChanges else { return lowest }
            return Swift.min(lowest, member.state == .streaming ? member.matched : 0)
        }
    }
}
