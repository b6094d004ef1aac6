/// `[storage]`: the database of a node.
package struct StorageSettings: Sendable, Hashable {
    /// The size of the write-ahead log, in pages, that triggers a checkpoint.
    package var checkpointPages = 4_000
    /// Milliseconds for which an activity is remembered after its last event or registration.
    package var activityKeepMilliseconds = 43_200_000
    /// Milliseconds for which the tombstones of deleted rows are kept for offline replicas.
    package var tombstoneKeepMilliseconds = 600_000
    /// The minimum interval in milliseconds between the database rewrites that remove the bytes of erased users.
    package var eraseIntervalMilliseconds: Int = 600_000

    /// Creates the default settings.
    package init() {}
}

extension StorageSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .integer(
            "checkpoint_pages", \.checkpointPages, 100...1_000_000,
            """
            Size of the write-ahead log, in 8 KB pages, that triggers a checkpoint. A checkpoint pauses writes for \
            about 25 to 50 ms. Under light load, one runs after 256 commits.
            """
        ),
        .integer(
            "activity_keep_ms", \.activityKeepMilliseconds, 60_000...2_592_000_000,
            """
            How long an activity is kept after its last event, registration or cancelled start. iPhones show an \
            activity for at most 12 hours. One that awaits its automatic end is kept until then, and one with Android \
            cards and no end for at least 56 hours. Channels that you create are kept until they are deleted.
            """),
        .integer(
            "tombstone_keep_ms", \.tombstoneKeepMilliseconds, 1_000...2_592_000_000,
            """
            How long tombstones are kept for an offline replica, while the shard has fewer tombstones than live rows. \
            A replica that misses more receives the whole shard.
            """),
        .integer(
            "erase_interval_ms", \.eraseIntervalMilliseconds, 1_000...21_600_000,
            """
            How soon after `user erase`, and at most how often, a node rewrites its database to remove the erased bytes.
            """),
    ]
}
