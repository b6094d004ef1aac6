import Wire

/// The leader's view of another member's replication progress.
///
/// While probing or streaming, `matched` is below `next`. Only `matched` counts towards a commit, since `next` advances
/// optimistically while streaming. `matched` decreases only when the member rejects an append (see `rejected`).
/// `inflight` is empty unless the mode is `streaming`, and `snapshot` is set exactly while the mode is `snapshot`.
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
    var matched: UInt64 = 0
    /// The index of the next entry to send.
    var next: UInt64
    /// Whether an append is awaiting its response in `probing` mode.
    var isProbed = false
    /// The last index of each unacknowledged message with entries.
    var inflight: [UInt64] = []
    /// The highest commit index that was sent to the member.
    var committedSent: UInt64 = 0
    /// When the leader sent the newest append that the member has responded to; nil if there is none in this term.
    var heardAt: Int64?
    /// The snapshot that is being sent. It stays the same when a newer one is made meanwhile.
    var snapshot: ConsensusSnapshot?
    /// How many bytes of the snapshot the member has received.
    var snapshotOffset = 0
    var chunkSentAt: Int64 = 0

    init(next: UInt64) { self.next = next }

    mutating func heard(_ sentAt: Int64) { heardAt = max(heardAt ?? sentAt, sentAt) }

    /// Records that the member's log matches the leader's up to `index`.
    mutating func agreed(upTo index: UInt64) {
        matched = max(matched, index)
        inflight.removeAll { $0 <= matched }
        switch mode {
        case .snapshot:
            guard matched >= snapshot?.index ?? 0 else { return }
            snapshot = nil
            next = matched + 1
            mode = .streaming
        case .probing:
            isProbed = false
            mode = .streaming
            next = max(next, matched + 1)
        case .streaming:
            next = max(next, matched + 1)
        }
    }

    /// Returns to probing after the member rejected an append. `hint` is the index up to which the logs may match, and
    /// `round` the time at which that append was sent.
    ///
    /// A hint below `matched` is usually stale, and is ignored unless it answers the latest append. It may then be
    /// true, because a restarted member does not know how far its log was confirmed, or has lost its last entries.
    mutating func rejected(hint: UInt64, round: Int64) {
        guard hint >= matched || round >= heardAt ?? round else { return }
        matched = min(matched, hint)
        guard mode != .snapshot, hint + 1 < next else { return }
        mode = .probing
        isProbed = false
        inflight = []
        next = hint + 1
    }
}
