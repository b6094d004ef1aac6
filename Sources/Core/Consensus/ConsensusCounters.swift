/// What consensus counts, from the start of the process.
package struct ConsensusCounters: Hashable, Sendable {
    /// Elections in which this node was a candidate; pre-votes are not counted.
    package var elections: UInt64 = 0
    /// Elections that this node won.
    package var electionsWon: UInt64 = 0
    /// Times that this node resigned as leader because too few voters responded.
    package var quorumsLost: UInt64 = 0
    /// Votes that this node granted to other candidates.
    package var votesGiven: UInt64 = 0
    /// Vote requests that were refused because this node leads, or had just started or heard from a leader.
    package var votesIgnored: UInt64 = 0
    /// Commands that this node appended as leader.
    package var proposed: UInt64 = 0
    /// Proposals that were refused: not the leader, too large, or too much uncommitted.
    package var proposalsRefused: UInt64 = 0
    /// Entries committed.
    package var committed: UInt64 = 0
    /// Entries that were truncated because they conflicted with another leader's.
    package var truncated: UInt64 = 0
    /// Appends that this node rejected because the preceding entry did not match its log.
    package var appendsRejected: UInt64 = 0
    /// Entries that were dropped because too many were uncommitted.
    package var entriesOverflown: UInt64 = 0
    /// Snapshots installed from a leader.
    package var snapshotsInstalled: UInt64 = 0
    /// Snapshots that were refused for their size.
    package var snapshotsOverflown: UInt64 = 0
    /// Messages that were ignored because they break the protocol.
    package var illegal: UInt64 = 0
    /// Responses from nodes that this node does not track as a voter or learner.
    package var fromStrangers: UInt64 = 0
    /// Messages that were ignored because their term, election or snapshot transfer was over.
    package var outdated: UInt64 = 0

    /// Creates counters at zero.
    package init() {}
}
