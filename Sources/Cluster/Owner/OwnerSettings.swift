/// The fixed settings of a node's core. Each limit says what happens when it is reached.
public struct OwnerSettings: Hashable, Sendable {
    /// Names of the apps; the position is the app's index everywhere else.
    public var apps: [String]
    /// Most channel and activity names; a new one beyond is refused as overloaded.
    public var keysMax = 1_000_000
    /// Most tokens of one activity; one more is refused as overloaded.
    public var tokensPerActivityMax = 10_000
    /// Most tokens of a shard whose alerts a hand-over passes on. Each costs a recall and a row, all in a few turns.
    public var passedOnTokensMax = 4_096
    /// Most update tokens of the node; one more is refused as overloaded.
    public var tokensMax = 1_000_000
    /// Most push-to-start and ordinary tokens, which every node knows; one more is refused as overloaded.
    public var deviceTokensMax = 1_000_000
    /// Most starts of a device within an hour; a further one is not sent. Apple names no number: this one is ours.
    public var startsPerDeviceHourMax = 10
    /// How long after a start the app may take to register the update token before it is reported, in milliseconds.
    public var startTokenWaitMilliseconds: Int64 = 15 * 60_000
    /// Most starts remembered for one activity; a further device is not started, and a further dismissal not noted.
    public var startsPerActivityMax = 10_000
    /// Most starts remembered for one producer's names when a start is released whose own limit a take-over has lost.
    public var startsPerProducerMax = 400_000
    /// Most dismissals recorded on one producer's names for devices with neither a token nor a start; further ones are
    /// dropped.
    public var unknownDeviceDismissalsMax = 1_000
    /// Most answers waiting for the disk; further events are refused as overloaded.
    public var pendingRepliesMax = 65_536
    /// Most waiting answers of one shard, so that a shard without quorum leaves room for the others.
    public var pendingRepliesPerShardMax = 8_192
    /// Most effects of stuck shards that the node's limits leave out. Further ones count, so that memory stays bounded.
    public var stuckEffectsMax = 262_144
    /// Most releases waiting for the disk; further ones wait in Admit.
    public var pendingOffersMax = 65_536
    /// Most releases in one turn, some milliseconds' work, so that pings are answered between two; the others go in the
    /// next turn, which follows at once.
    public var releasesPerTurn = 1_000
    /// Most receipts in one turn for the unsettled events of shards that leave; the others are lost.
    public var lastReceiptsPerTurn = 4_096
    /// Most channels of one app: 100 below what APNs allows, so that an operator can still act.
    public var channelsPerAppMax = 9_900
    /// Most channels of one app that are being made or deleted at a time.
    public var channelsUnderWayMax = 8
    /// Apps whose channels at APNs all belong to this cluster. When the answer to a create is lost, an unassigned
    /// channel is adopted instead of creating another. For other apps the cluster uses only channels that it created.
    public var exclusiveApps: Set<UInt16> = []
    /// Most callers waiting for one channel operation; further ones are refused as overloaded.
    public var channelWaitersMax = 64
    /// How long an activity is kept after its last event or registration, in milliseconds: the 8 h that a phone shows
    /// one, and its 4 h on the lock screen. A channel is kept until it is deleted.
    public var activityKeepMilliseconds: Int64 = 12 * 3_600_000
    /// How long a push-to-start or ordinary token is kept that was neither registered again nor taken by APNs, in
    /// milliseconds.
    public var deviceTokenKeepMilliseconds: Int64 = 180 * 24 * 3_600_000
    /// How long after its `end` a channel is deleted, in milliseconds, by app. An app without an entry keeps its
    /// channels.
    public var endedChannelMilliseconds: [UInt16: Int64] = [:]
    /// How long APNs may store a message that has no `expires_at`, in seconds; 8 h is its own limit for channels.
    public var storedSeconds: Int64 = 8 * 3600
    /// How long outcomes may wait for other rows to be written with, in milliseconds.
    public var settlementMilliseconds: Int64 = 20
    /// Pause before a failed batch is written again, in milliseconds.
    public var storeRetryMilliseconds: Int64 = 1_000
    /// The retry time told to a caller whose key's shard is on its way to another node, in milliseconds.
    public var moveRetryMilliseconds: Int64 = 200
    /// The retry time told to a caller who found a queue full, in milliseconds.
    public var overloadRetryMilliseconds: Int64 = 1_000
    /// Shortest and longest pause before an unavailable channel operation is tried again, in milliseconds.
    public var channelRetryMilliseconds: ClosedRange<Int64> = 1_000...60_000
    /// At a take-over, records sent within this many milliseconds are sent again.
    public var reassertMilliseconds: Int64 = 60_000
    /// A checksum (see `appChecksum`) of each app's settings that decide whether APNs accepts a token. Tokens that were
    /// refused under other settings are tried again.
    public var appChecksums: [UInt16: UInt32] = [:]
    /// Where each app's channel IDs are valid.
    public var channelScopes: [UInt16: ChannelScope] = [:]
    /// Whether `stage` effects are wanted.
    public var traces = false
    /// A fault that the simulation has switched on; nil everywhere else.
    public var mutant: Mutant?

    /// Makes settings with the defaults above.
    public init(apps: [String]) { self.apps = apps }

    /// A checksum of settings, which almost certainly changes when one of them does.
    public static func appChecksum(_ settings: [String]) -> UInt32 {
        Checksum.crc32c(Array(settings.joined(separator: "\n").utf8))
    }
}
