import Delivery
import Wire

/// This node's state for one shard: its table, its promise and, on the owner, the progress of replication.
struct HeldShard: Sendable {
    /// A change that is not committed yet, with the batch that it was written in.
    struct Uncommitted: Sendable {
        var count: UInt64
        var batch: UInt64
    }

    var entry = ShardEntry()
    var table = ShardTable()
    /// The highest epoch that was promised; lower ones are refused.
    var promised: UInt64 = 0

    // While this node is the owner.

    /// nil while another node is the owner.
    var stage: ShardStage?
    /// The other nodes in the placement entry: replicas, learners and former replicas.
    var members: [ShardMember] = []
    /// The count of the last change of this epoch that is durable on this node.
    var ownDurable: UInt64 = 0
    /// The count of the last change of this epoch that is durable on W replicas.
    var committed: UInt64 = 0
    var uncommitted = FIFO<Uncommitted>()
    /// The index of the peer that a take-over fetches rows from, and when the fetch last made progress.
    var source: Int?
    var sourceSince: Int64 = 0
    /// The watermark and the time at which tombstones were first seen.
    var tombstonesSince: (version: ShardVersion, time: Int64)?
    /// An operator has accepted the loss of the copies that cannot be read.
    var acceptsLoss = false
    /// The epoch may begin without some committed changes, because an operator has accepted their loss.
    var isPartial = false
    /// Whether to keep telling the coordinator that this node will not serve the shard in this epoch.
    var isGivenUp = false
    /// Whether the shard is queued in `ShardSet.toCheck`.
    var isToCheck = false
    var isToEvaluate = false
    /// The index of this shard's section in the current write; valid while `sectionTurn` equals `ShardSet.serial`.
    var section = 0
    var sectionTurn: UInt64 = 0
    /// Equals `ShardSet.serial` if the acknowledgement being processed refuses this shard.
    var refusalTurn: UInt64 = 0

    // Frequent queries are inlined, because a call would copy the whole shard out of `ShardSet.shards`.

    @inline(__always) var epoch: UInt64 { entry.epoch }
    /// Whether this node leads the shard, or is about to.
    @inline(__always) var isLeading: Bool { stage != nil && stage != .closed }
    @inline(__always) var isOpen: Bool { stage == .opening || stage == .active }

    /// Remembers a change's batch until it is committed. At `limit`, the change replaces the newest entry.
    mutating func note(count: UInt64, batch: UInt64, limit: Int) {
        let change = Uncommitted(count: count, batch: batch)
        if uncommitted.count >= limit { uncommitted.replaceLast(change) } else { uncommitted.append(change) }
    }

    /// Raises `committed` to the last change that is durable on enough replicas.
    mutating func advanceCommitted(copiesNeeded: Int) {
        committed = max(committed, members.durable(on: copiesNeeded, own: ownDurable))
    }

    /// The latest batch whose changes are all committed now; nil when none is.
    mutating func takeCommitted() -> UInt64? {
        var batch: UInt64?
        while let next = uncommitted.first, next.count <= committed {
            batch = next.batch
            uncommitted.removeFirst()
        }
        // A turn may make two changes of a shard, one of them without rows: its batch waits for both.
        if let last = batch, uncommitted.first?.batch == last { return last - 1 }
        return batch
    }

    /// Clears the state that only an owner keeps.
    mutating func stepDown(to stage: ShardStage?) {
        self.stage = stage
        members = []
        ownDurable = 0
        committed = 0
        uncommitted = FIFO()
        source = nil
        acceptsLoss = false
        isPartial = false
        isGivenUp = false
        tombstonesSince = nil
    }
}

/// What an owner knows of another member of its shard.
struct ShardMember: Sendable {
    enum State: Sendable {
        /// The member must be asked for its watermark.
        case unknown
        /// The member has reported its watermark; nothing is sent to it yet.
        case answered
        /// The rows that the member lacks are queued or in transit.
        case syncing
        /// It gets each change as it is made.
        case streaming
    }

    /// Index of the peer.
    let peer: Int
    var isReplica = false
    var isLearner = false
    var isFormer = false
    var state = State.unknown
    /// Whether it has promised this epoch.
    var hasPromised = false
    /// The watermark that the member reported.
    var watermark = ShardVersion.zero
    var isValid = false
    /// Its table must be replaced although its watermark fits.
    var needsWhole = false
    /// The count of the last change of this epoch that is durable on the member; 0: none.
    var matched: UInt64 = 0
    /// The number of the first `copies` message since streaming began. Refusals of earlier messages are ignored.
    var since: UInt64 = 0
    /// The serial of the member's newest `RowsJob`; older jobs are skipped.
    var job: UInt64 = 0
    /// Whether it was reported as in step.
    var isReported = false

    var isInStep: Bool { state == .streaming && matched > 0 }
    /// False for a former replica, which is only read.
    var getsCopies: Bool { isReplica || isLearner }
    /// Whether a take-over may fetch rows from the member.
    var isSource: Bool { hasPromised && isValid && (isReplica || isFormer) }

    mutating func notePromise(_ answer: PromiseAnswer) {
        hasPromised = true
        watermark = answer.watermark
        isValid = answer.isValid
        state = .answered
    }

    mutating func noteDurable(upTo count: UInt64) { matched = max(matched, count) }

    /// Stops streaming to the member until it has reported its watermark again.
    mutating func forgetWatermark() {
        state = .unknown
        isReported = false
    }
}

extension [ShardMember] {
    /// The index of the member with this peer index.
    func place(of peer: Int) -> Int? { firstIndex { $0.peer == peer } }

    /// The highest change count that is durable on `needed` replicas (1 or 2). The owner counts with `own`.
    func durable(on needed: Int, own: UInt64) -> UInt64 {
        guard needed > 1 else { return own }
        var first = own
        var second: UInt64 = 0
        for member in self where member.isReplica {
            if member.matched > first {
                second = first
                first = member.matched
            } else if member.matched > second {
                second = member.matched
            }
        }
        return second
    }

    /// The highest change count that is durable on the owner and on every replica and learner.
    func durableOnAll(own: UInt64) -> UInt64 {
        reduce(own) { lowest, member in
            guard member.getsCopies else { return lowest }
            return Swift.min(lowest, member.state == .streaming ? member.matched : 0)
        }
    }
}
