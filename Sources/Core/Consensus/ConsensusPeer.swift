import CarillonPrimitives
import Wire

/// The leader's view of another member's replication progress.
///
/// While probing or streaming, `matchIndex` is below `nextIndex`. Only `matchIndex` counts towards a commit, since
/// `nextIndex` advances optimistically while streaming. `matchIndex` decreases only when the member rejects an append
/// (see `rejected`). `inflight` is empty unless the mode is `streaming`, and `snapshot` is set exactly while the mode
/// is `snapshot`.
struct ConsensusPeer: Hashable, Sendable {
    /// How the leader replicates to the member.
    enum Mode: UInt8, Hashable, Sendable {
        /// The last matching index is unknown, so one message is sent at a time.
        case probing
        /// Messages are sent without waiting for each response.
        case streaming
        /// The member needs a snapshot first.
        case snapshot
    }

    var mode = Mode.probing
    /// The index up to which the member has stored the log durably.
    var matchIndex: UInt64 = 0
    /// The index of the next entry to send.
    var nextIndex: UInt64
    /// Whether an append is awaiting its response in `probing` mode.
    var isProbed = false
    /// The last index of each unacknowledged message with entries.
    var inflight: [UInt64] = []
    /// The highest commit index that was sent to the member.
    var commitIndexSent: UInt64 = 0
    /// When the leader sent the newest append that the member has responded to; nil if there is none in this term.
    var heardAt: BootTime?
    /// The same for the newest append that it has accepted, and up to which index that showed its log to match.
    var acceptedAt: BootTime = .distantPast
    var acceptedIndex: UInt64 = 0
    /// The snapshot that is being sent. It stays the same when a newer one is made meanwhile.
    var snapshot: ConsensusSnapshot?
    /// How many bytes of the snapshot the member has received.
    var snapshotOffset = 0
    var chunkSentAt: BootTime = .zero

    init(nextIndex: UInt64) { self.nextIndex = nextIndex }

    mutating func noteReceived(_ sentAt: BootTime) { heardAt = max(heardAt ?? sentAt, sentAt) }

    /// Records that the member's log matches the leader's up to `index`.
    mutating func agreed(upTo index: UInt64) {
        matchIndex = max(matchIndex, index)
        inflight.removeAll { $0 <= matchIndex }
        switch mode {
        case .snapshot:
            guard matchIndex >= snapshot?.index ?? 0 else { return }
            snapshot = nil
            nextIndex = matchIndex + 1
            mode = .streaming
        case .probing:
            isProbed = false
            mode = .streaming
            nextIndex = max(nextIndex, matchIndex + 1)
        case .streaming:
            nextIndex = max(nextIndex, matchIndex + 1)
        }
    }

    /// Returns to probing after the member rejected an append. `hint` is the index up to which the logs may match, and
    /// `round` the time at which that append was sent.
    ///
    /// A hint below `matchIndex` is usually stale, and is ignored unless it answers the latest append. It may then be
    /// true, because a restarted member does not know how far its log was confirmed, or has lost its last entries.
    mutating func rejected(hint: UInt64, round: BootTime) {
        guard hint >= matchIndex || round >= heardAt ?? round else { return }
        matchIndex = min(matchIndex, hint)
        guard mode != .snapshot, hint + 1 < nextIndex else { return }
        mode = .probing
        isProbed = false
        inflight = []
        nextIndex = hint + 1
    }
}
