/// When and how a large audience is split. Only tests and the simulation change these.
package struct PartitionSettings: Hashable, Sendable {
    /// An activity is split once it has this many tokens or start records, or a start for this many devices.
    package var threshold: Int = 10_000
    /// The number of partitions is the lowest multiple of the number of owners that reaches this.
    package var countMin: Int = 12
    /// A smaller cluster gains nothing from a split.
    package var ownersMin: Int = 2
    /// The longest pause between two messages from an activity to a partition.
    package var pollMilliseconds: Int64 = 4_000

    package init() {}
}
