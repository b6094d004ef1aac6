/// What consensus counts, from the start of the process.
package struct ConsensusCounters: Hashable, Sendable {
    /// Elections that this node stood in; trials are not counted.
    package var elections: UInt64 = 0
    /// Elections that it won.
    package var electionsWon: UInt64 = 0
    /// Times it resigned because too few voters answered.
    package var quorumsLost: UInt64 = 0
    /// Votes given to others.
    package var votesGiven: UInt64 = 0
    /// Requests for a vote that came while a leader was known.
    package var votesIgnored: UInt64 = 0
    /// Commands that this node appended as leader.
    package var proposed: UInt64 = 0
    /// Proposals that were refused: not the leader, too large, or too much uncommitted.
    package var proposalsRefused: UInt64 = 0
    /// Entries committed.
    package var committed: UInt64 = 0
    /// Entries that were cut off because another leader's took their place.
    package var truncated: UInt64 = 0
    /// Appends that this node rejected because the preceding entry did not match its log.
    package var appendsRejected: UInt64 = 0
    /// Entries that were not taken because too many wait to be committed.
    package var entriesOverflown: UInt64 = 0
    /// Snapshots taken from a leader.
    package var snapshotsInstalled: UInt64 = 0
    /// Snapshots that were refused for their size.
    package var snapshotsOverflown: UInt64 = 0
    /// Messages that no correct member sends.
    package var illegal: UInt64 = 0
    /// Answers of nodes that are neither voter nor learner.
    package var fromStrangers: UInt64 = 0
    /// Messages of terms that are over.
    package var outdated: UInt64 = 0

    /// All zero.
    package init() {}
}
