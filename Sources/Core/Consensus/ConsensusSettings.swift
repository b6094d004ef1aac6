package import CarillonCoreTypes

/// The settings of consensus. Durations are in milliseconds on the node's boot clock.
package struct ConsensusSettings: Hashable, Sendable {
    /// The range from which each election time-out is drawn. The lower bound is also how long a voter refuses votes
    /// after hearing from a coordinator, and so limits how long the coordinator can be sure that it alone leads.
    package var electionMilliseconds: ClosedRange<Int64> = 600...1200
    /// Time between two heartbeats of the coordinator; well below the shortest election time-out.
    package var heartbeatMilliseconds: Int64 = 150
    /// The most log entries in one append message.
    package var entriesPerMessage = 256
    /// The most payload bytes in one append message. A single larger entry is still sent.
    package var entryBytesMax = 256 << 10
    /// The most append messages with entries that may be unacknowledged by one member.
    package var inflightMessagesMax = 16
    /// The most bytes of a snapshot that are sent in one message.
    package var snapshotChunkBytes = 65_536
    /// Largest snapshot that is accepted from a coordinator, in bytes.
    package var snapshotBytesMax = 64 << 20
    /// The most uncommitted entries in the leader's log; `propose` refuses more.
    package var logEntriesMax = 1_024
    /// The most payload bytes of uncommitted entries in the leader's log; `propose` refuses more.
    package var logBytesMax = 16 << 20
    /// The most compacted entries that stay in memory, so that a member that is a little behind needs no snapshot.
    package var keptEntriesMax = 256
    /// The most payload bytes of compacted entries that stay in memory.
    package var keptBytesMax = 1 << 20
    /// How far behind the end of the log a learner may be to become a voter, in entries.
    package var inSyncEntries: UInt64 = 64
    /// A deliberate bug for the simulation to find; nil in a real node.
    package var mutant: Mutant?

    /// Creates the default settings.
    package init() {}

    /// How long after sending a heartbeat that a majority acknowledged the leader can be sure that no other is elected.
    /// It is the shortest election time-out, less a tenth for clock drift.
    var leaseMilliseconds: Int64 { electionMilliseconds.lowerBound * 9 / 10 }

    /// The longest round trip at which the coordinator keeps its quorum without gaps, and so can grant leases. Each
    /// heartbeat must be acknowledged before the previous one expires.
    package var roundTripMax: Int64 { leaseMilliseconds - heartbeatMilliseconds }
}
