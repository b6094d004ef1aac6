package import CarillonPrimitives
package import Wire

/// Rejects implausibly high terms and indexes from other nodes. Both only grow and are stored on every disk, so one
/// frame with a value near the maximum would prevent all future elections. See Docs/Internals/Cluster.md.
extension Consensus {
    /// The shortest plausible time between two elections, in milliseconds.
    private static let electionMillisecondsMin: UInt64 = 100
    /// A term up to this far above the current one is always accepted, so that a node whose clock is stuck at 1970 can
    /// still follow.
    private static let termLeapMax: UInt64 = 1_000
    /// A log index up to this far beyond the local log is always accepted, so that a node whose clock is stuck at 1970
    /// can still follow.
    private static let indexLeapMax: UInt64 = 1 << 32

    /// Whether a term is plausible: back-to-back elections since 1970 could have reached it, or it is at most
    /// `termLeapMax` above the current one.
    package func isPlausible(term: UInt64, wallMilliseconds: WallTime) -> Bool {
        let counted = UInt64(max(.zero, wallMilliseconds).milliseconds) / Self.electionMillisecondsMin
        return term <= max(counted, hardState.term + Self.termLeapMax)
    }

    /// Whether the message's term and log indexes are plausible, assuming at most one entry per millisecond since 1970.
    package func isPlausible(_ message: ConsensusMessage, wallMilliseconds: WallTime) -> Bool {
        guard isPlausible(term: message.term, wallMilliseconds: wallMilliseconds) else { return false }
        let highest = max(UInt64(max(.zero, wallMilliseconds).milliseconds), log.lastIndex + Self.indexLeapMax)
        switch message {
        case .append(_, let previousIndex, _, _, let commitIndex, _): return max(previousIndex, commitIndex) <= highest
        case .snapshot(_, let index, _, _, _, _, _): return index <= highest
        case .voteRequest, .vote, .appended, .snapshotTaken, .transfer: return true
        }
    }
}
