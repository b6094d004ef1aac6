import CarillonCoreTypes
package import Wire

/// The settings of an `OwnerCore` and of the `ChannelCatalog`.
package struct OwnerSettings: Hashable, Sendable {
    /// The names of the apps. Elsewhere an app is identified by its index in this array.
    package var apps: [String]
    /// The most channels and activities; one more is refused as overloaded.
    package var keysMax = 1_000_000
    /// The node's limits that nobody has set, and that therefore grow with its memory.
    package var followingMemory: Set<Capacity> = []
    /// By producer name. A request brings the limit of its own node, which applies in place of the number here.
    package var quotas: [[UInt8]: ProducerQuota] = [:]
    /// Most tokens of one activity; one more is refused as overloaded.
    package var tokensPerActivityMax = 10_000
    /// The most tokens of a shard whose unsent alerts a handoff passes on to the next owner. Each token costs a recall
    /// from its lane and a written row, and all that work is done within a few turns.
    package var passedOnTokensMax = 4_096
    /// Most update tokens of the node; one more is refused as overloaded.
    package var tokensMax = 1_000_000
    /// Most push-to-start and ordinary tokens, which every node knows; one more is refused as overloaded.
    package var deviceTokensMax = 1_000_000
    /// The most starts that one device is sent within an hour. Apple publishes no such limit, so this one is Carillon's
    /// own.
    package var startsPerDeviceHourMax = 10
    /// How long after a start the app may take to register the update token before it is reported, in milliseconds.
    package var startTokenWaitMilliseconds: Int64 = 15 * 60_000
    /// How long a start waits for a device that has no usable push-to-start token, in milliseconds.
    package var lateStartMilliseconds: Int64 = 15 * 60_000
    /// The policy of each app whose cards are identified, and perhaps renewed, by app index.
    package var cardPolicies: [UInt16: CardPolicy] = [:]
    /// The most start records (one for each device of an activity) that topic starts may have on this node. A further
    /// topic start is refused.
    package var topicStartsMax: Int = 20_000_000
    /// The most devices whose start is tracked for one activity. Further devices are not started, and their dismissals
    /// are not recorded.
    package var startsPerActivityMax = 2_000_000
    /// Stands in for `PublishInput.startsMax`, the limit on a producer's start records, when a start is loaded from
    /// storage, as after a failover. The request's own limit is not stored.
    package var startsPerProducerMax = 2_000_000
    /// Most dismissals recorded on one producer's keys for devices with neither a token nor a start; further ones are
    /// dropped.
    package var unknownDeviceDismissalsMax = 1_000
    /// Most replies waiting for a commit; further events are refused as overloaded.
    package var pendingRepliesMax = 65_536
    /// Most waiting replies of one shard, so that a shard without quorum leaves room for the others.
    package var pendingRepliesPerShardMax = 8_192
    /// How many `OwnerEffect`s, such as replies and offers, may wait for stuck shards (those that have stopped
    /// committing) without counting against `pendingRepliesMax` and `pendingOffersMax`. Further ones do count, so that
    /// memory stays bounded.
    package var stuckEffectsMax = 262_144
    /// The allowance for offers that wait for a commit. No key is released while the number of effects that wait for a
    /// commit is at least this plus `pendingRepliesMax`.
    package var pendingOffersMax = 65_536
    /// The most keys that are released to send in one turn. It keeps a turn to a few milliseconds, so that pings are
    /// answered in time. The remaining keys go in the next turn, which follows at once.
    package var releasesPerTurn = 1_000
    /// A turn stops releasing keys once the released ones have this many subscribers in all. `releasesPerTurn` is not
    /// enough, because the partitions of a large audience become due together.
    package var subscribersPerTurn: Int = 4_096
    /// Most receipts in one turn for the unsettled events of shards that this node gives up; the others are lost.
    package var lastReceiptsPerTurn = 4_096
    /// Most channels of one app: 100 below what APNs allows, so that an operator can still act.
    package var channelsPerAppMax = 9_900
    /// Most channels of one app that are being made or deleted at a time.
    package var channelsUnderWayMax = 8
    /// The apps whose channels at APNs all belong to this cluster. If the response to a create is lost and APNs then
    /// lists exactly one unknown channel, the coordinator uses that one instead of creating another. It never does so
    /// for other apps.
    package var exclusiveApps: Set<UInt16> = []
    /// The apps whose runs may all use the same event IDs and payloads.
    package var appsReusingIDs: Set<UInt16> = []
    /// The apps that keep their last channels for large audiences.
    package var appsReservingChannels: Set<UInt16> = []
    /// Most callers waiting for one channel operation; further ones are refused as overloaded.
    package var channelWaitersMax = 64
    /// How long an activity is kept after its last event or registration, in milliseconds: the 8 h that a phone shows
    /// one, and its 4 h on the lock screen. A channel is kept until it is deleted.
    package var activityKeepMilliseconds: Int64 = 12 * 3_600_000
    /// How long a push-to-start or ordinary token is kept without being registered again or accepted by APNs, in
    /// milliseconds.
    package var deviceTokenKeepMilliseconds: Int64 = 180 * 24 * 3_600_000
    /// How long after its `end` a channel is deleted, in milliseconds, by app. An app without an entry keeps its
    /// channels.
    package var endedChannelMilliseconds: [UInt16: Int64] = [:]
    /// The lifecycle settings of the apps that have any.
    package var lifecycles: [UInt16: LifecycleOptions] = [:]
    /// The apps whose `end_after_idle_s` in `lifecycles` is the built-in one, which nobody has set.
    package var appsWithBuiltInIdleTime: Set<UInt16> = []
    /// How long APNs may store a message that has no `expires_at`, in seconds; 8 h is its own limit for channels.
    package var storedSeconds: Int64 = 8 * 3600
    /// Whether `PriorityRepeats` also serves channels, and phones with one card.
    package var repeatsPriority5: Bool = false
    /// How long the writing of outcomes may be delayed so that they share a batch with other rows, in milliseconds.
    package var settlementMilliseconds: Int64 = 20
    /// Pause before a failed batch is written again, in milliseconds.
    package var storeRetryMilliseconds: Int64 = 1_000
    /// The retry time for a caller whose key's shard is moving to another node, in milliseconds.
    package var moveRetryMilliseconds: Int64 = 200
    /// The retry time told to a caller who found a queue full, in milliseconds.
    package var overloadRetryMilliseconds: Int64 = 1_000
    /// Shortest and longest pause before an unavailable channel operation is tried again, in milliseconds.
    package var channelRetryMilliseconds: ClosedRange<Int64> = 1_000...60_000
    /// When a shard comes from another node, states that were sent within this many milliseconds are sent again.
    package var reassertMilliseconds: Int64 = 60_000
    /// How many keys resend such states at a time.
    package var resendingKeysMax: Int = 256
    /// For each app, a checksum (`appChecksum`) of the settings that decide whether APNs accepts its tokens. When it
    /// changes, refused tokens are tried again.
    package var appChecksums: [UInt16: UInt32] = [:]
    /// The apps that have a Firebase service account. Each also has a card policy.
    package var androidApps: Set<UInt16> = []
    /// The Firebase project of each app in `androidApps`. When it changes, tokens that FCM refused as belonging to
    /// another project are tried again.
    package var firebaseProjects: [UInt16: String] = [:]
    /// For each app that can also send to a second APNs environment, whether that one is sandbox or production.
    package var appEnvironments: [UInt16: AppEnvironments] = [:]
    /// For each app, the bundle ID and APNs environment in which its channel IDs are valid.
    package var channelScopes: [UInt16: ChannelScope] = [:]
    package var partitions = PartitionSettings()
    /// Whether the owner emits `OwnerEffect.stage` for tracing.
    package var traces = false
    /// Whether the owner emits `Notice.feedback` for webhooks.
    package var emitsFeedback: Bool = false

    package init(apps: [String]) { self.apps = apps }

    /// A checksum of settings, which almost certainly changes when one of them does.
    package static func appChecksum(_ settings: [String]) -> UInt32 {
        Checksum.crc32c(Array(settings.joined(separator: "\n").utf8))
    }

    /// The apps for which `new` sets a different Firebase project, or sets one for the first time.
    package func appsWithOtherProject(in new: OwnerSettings) -> Set<UInt16> {
        Set(new.firebaseProjects.keys.filter { firebaseProjects[$0] != new.firebaseProjects[$0] })
    }

    /// The apps whose entry in `appChecksums` differs in `new`, so that APNs may now judge their tokens and channels
    /// differently.
    package func appsWithOtherChecksum(in new: OwnerSettings) -> Set<UInt16> {
        Set(appChecksums.keys.filter { appChecksums[$0] != new.appChecksums[$0] })
    }
}
