/// When and how a large audience is split. Only tests and the simulation change these.
package struct PartitionSettings: Hashable, Sendable {
    /// An activity is split once it has this many tokens or start records, or a start for this many devices.
    package var threshold: Int = 10_000
    /// The fewest partitions of a split. The actual number is this one rounded up to a multiple of the number of nodes
    /// that own shards.
    package var countMin: Int = 12
    /// Activities are split only in a cluster of at least this many nodes. A smaller one gains nothing from it.
    package var ownersMin: Int = 2
    /// The longest pause between two messages from an activity to a partition.
    package var pollMilliseconds: Int64 = 4_000

    package init() {}
}
