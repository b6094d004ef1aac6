/// Counts of cluster events since the node started, for metrics.
package struct NodeCounters: Hashable, Sendable {
    /// Control messages that named another cluster, another node or an old generation.
    package var misaddressed: UInt64 = 0
    /// Messages with an implausibly high term, index, epoch or generation.
    package var leaps: UInt64 = 0
    /// Consensus messages and directory reports that were ignored because the sender may not lead the log.
    package var unheard: UInt64 = 0
    /// Messages for nodes that are not known.
    package var unaddressable: UInt64 = 0
    /// Shards taken over from other nodes.
    package var failovers: UInt64 = 0
    /// Unsettled events that were taken over after their release, and so are resent without their alert.
    package var alertsCutShort: UInt64 = 0
    /// Shards that this node stopped serving.
    package var letGo: UInt64 = 0
    /// How often this machine's wall clock was set.
    package var clockSteps: UInt64 = 0
    /// Replication messages that were dropped because the disk was congested or the node was not taking part, as during
    /// its directory check.
    package var notTaken: UInt64 = 0
    /// Corrupt stored rows that were skipped at the start.
    package var spoiltRows: UInt64 = 0
    /// Log entries that could not be read.
    package var unreadableEntries: UInt64 = 0

    /// Creates counters at zero.
    package init() {}
}
