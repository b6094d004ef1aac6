import Wire

/// An owner's view of another node's replication progress for one shard.
///
/// A member moves from `unknown` to `answered`, through `syncing` if it lacks rows, and then to `streaming`. It returns
/// to `unknown` when a message is lost, it refuses a change or it restarts. Changes are queued for it only while it is
/// `streaming`. `matched` counts towards a commit only if `isReplica` is true, and refers to the current epoch, because
/// each epoch begins with new members.
final class ShardMember {
    enum State: Sendable {
        /// The member must be asked for its watermark.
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
    var state = State.unknown
    /// Whether the member has promised this epoch.
    var hasPromised = false
    /// The watermark that the member reported.
    var watermark = ShardVersion.zero
    var isValid = false
    /// Whether the member's table must be replaced although its watermark fits.
    var needsWhole = false
    /// The count of the last change of this epoch that is durable on the member; 0: none.
    var matched: UInt64 = 0
    /// The number of the first `copies` message since streaming began. Refusals of earlier messages are ignored.
    var since: UInt64 = 0
    /// The serial of the member's newest `RowsJob`; older jobs are skipped.
    var job: UInt64 = 0
    /// The end version of the last transfer that had several pieces. See `RowsTransfer.hasLookalike`.
    var piecedTo: ShardVersion?
    /// Whether the member was reported to the coordinator as in sync.
    var isReported = false

    init(_ peer: ShardPeer) { self.peer = peer }

    var isInStep: Bool { state == .streaming && matched > 0 }
    /// False for a former replica, which is only read.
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

    /// From here on every change is queued for the member.
    func beginStreaming() {
        state = .streaming
        since = peer.stream + 1
    }
}

extension [ShardMember] {
    /// The in-sync replica that is likely to acknowledge first. Ties go the same way for all shards, so that a turn's
    /// changes make one message.
    func promptestReplica(now: Int64) -> ShardMember? {
        var best: (member: ShardMember, wait: Int64)?
        for member in self where member.isReplica && member.isInStep {
            let wait = member.peer.expectedWait(now: now)
            if let best, (best.wait, best.member.peer.node) < (wait, member.peer.node) { continue }
            best = (member, wait)
        }
        return best?.member
    }

    /// The highest change count that is durable on `needed` replicas. The owner counts with `own`.
    func durable(on needed: Int, own: UInt64) -> UInt64 {
        func isOnEnough(_ change: UInt64) -> Bool {
            count { $0.isReplica && $0.matched >= change } + (own >= change ? 1 : 0) >= needed
        }
        return reduce(isOnEnough(own) ? own : 0) { $1.matched > $0 && isOnEnough($1.matched) ? $1.matched : $0 }
    }

    /// The highest change count that is durable on the owner and on every replica and learner.
    func durableOnAll(own: UInt64) -> UInt64 {
        reduce(own) { lowest, member in
            guard member.getsChanges else { return lowest }
            return Swift.min(lowest, member.state == .streaming ? member.matched : 0)
        }
    }
}
