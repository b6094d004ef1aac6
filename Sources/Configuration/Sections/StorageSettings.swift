/// `[storage]`: the database of a node.
public struct StorageSettings: Sendable, Hashable {
    /// Pages in the write-ahead log after which it is folded into the database.
    public var checkpointPages = 4_000
    /// Milliseconds for which an activity is remembered after its last event or registration.
    public var activityKeepMilliseconds = 43_200_000
    /// Milliseconds for which deleted rows are remembered for replicas that were away.
    public var tombstoneKeepMilliseconds = 600_000

    /// With every default.
    public init() {}
}

extension StorageSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .integer(
            "checkpoint_pages", \.checkpointPages, 100...1_000_000,
            """
            Pages of 8 KB in the write-ahead log after which it is folded into the database, a pause of some 25 to \
            50 ms. Under a light load that happens earlier, after 256 commits.
            """
        ),
        .integer(
            "activity_keep_ms", \.activityKeepMilliseconds, 60_000...2_592_000_000,
            """
            Time for which an activity is remembered after its last event or registration, ended or not: no phone \
            shows one for longer than 12 hours. A channel is remembered until it is deleted.
            """),
        .integer(
            "tombstone_keep_ms", \.tombstoneKeepMilliseconds, 1_000...2_592_000_000,
            """
            Time for which deleted rows are remembered for a replica that is away, as long as a shard has fewer of \
            them than others; one that has missed more gets the whole shard.
            """),
    ]
}
