/// Counts of cluster events since the node started, for metrics.
package struct NodeCounters: Hashable, Sendable {
    /// Control and replication messages that were dropped because they were for another cluster, node or run, or came
    /// from a superseded run.
    package var misaddressed: UInt64 = 0
    /// Messages with an implausibly high term, index, epoch or generation.
    package var leaps: UInt64 = 0
    /// Messages that were ignored because their sender could not be a Raft leader: Raft messages, reports on this
    /// node's data directory, and refusals to accept this node.
    package var unheard: UInt64 = 0
    /// Outgoing messages that were dropped because membership does not know their target.
    package var unaddressable: UInt64 = 0
    /// Shards that this node has loaded as their owner, including its own after a restart.
    package var failovers: UInt64 = 0
    /// Events in newly loaded shards whose alert may already have been sent, and which are therefore resent without it.
    package var alertsCutShort: UInt64 = 0
    /// Shards that this node stopped serving.
    package var letGo: UInt64 = 0
    /// Jumps of this machine's wall clock against the boot clock.
    package var clockSteps: UInt64 = 0
    /// Replication messages that were dropped because the disk was congested or the node was not taking part, as during
    /// its directory check.
    package var notTaken: UInt64 = 0
    /// Corrupt stored rows that were skipped at the start.
    package var spoiltRows: UInt64 = 0
    /// Raft entries and snapshots that this node could not apply, normally because they need a newer release.
    package var unreadableEntries: UInt64 = 0

    /// Creates counters at zero.
    package init() {}
}
