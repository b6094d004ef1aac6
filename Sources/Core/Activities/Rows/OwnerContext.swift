package import CarillonActivityTypes
package import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// The state that all layers of `OwnerCore` share: the settings, the time, the node's condition, and the buffers for
/// rows and effects.
package final class OwnerContext {
    package let shards: OwnedShards
    package let buffer: WriteBuffer
    package let outbox: OwnerOutbox
    package let unread = UnreadRows()

    /// The settings from startup, with the per-app settings of the latest reload.
    package private(set) var settings: OwnerSettings
    /// Whether keys may be released to lanes: false while the node has no lease. The lanes themselves hold back records
    /// that were released earlier.
    package var maySend = true
    /// Whether this node has received the device registry. Starts wait until it has.
    package var knowsDevices = true
    /// All changes of the device registry that were acknowledged before this time have reached this node. A start that
    /// is later than this and finds no token waits until this time has advanced.
    package var devicesKnownUntil = WallTime.distantFuture
    /// Whether this node's copy of the device registry is at most five seconds behind. Otherwise it may still have
    /// users who were erased, so starts and fallback notifications wait.
    package var hasCurrentDevices: Bool {
        knowsDevices && devicesKnownUntil >= now.wall - Self.registryLagMillisecondsMax
    }
    package static let registryLagMillisecondsMax: Int64 = 5_000
    /// Whether earlier offers still wait for room in the lanes' mailboxes. No key is released meanwhile, so further
    /// events conflate in the owner.
    package var lanesAreFull = false
    /// How long small pushes wait for their commit. Large starts and bursts of timers yield by it.
    package var commitDelay = CommitDelay()
    /// For each app, when this node last learned that its Firebase project has changed, from a reload or from FCM.
    package var projectChangedAt: [UInt16: Moment] = [:]
    /// The highest feature level that every node of the cluster supports. Rows and messages of a higher level are not
    /// written.
    package var featureLevel: FeatureLevel = .newest
    package var memoryRoom: MemoryRoom = .unlimited
    package private(set) var pauses = PauseRules()
    /// Returns one list of shards for each node that owns any. The device registry's shard is left out.
    package var shardsByOwner: () -> [[UInt16]] = { [] }
    /// The time of the input that is being handled.
    package var now = Moment(wall: .zero, boot: .zero)
    /// When this node last finished reading requests. That is after `now` if the turn is slow or its thread stalled.
    package var inputReadAt: BootTime = .distantPast
    package internal(set) var appIndex: [String: UInt16]
    /// The callers' current rights (nil allows everything), and when they took effect.
    package private(set) var rights: (any CallerRights)?
    package private(set) var rightsSince: BootTime = .distantPast
    /// After an operator has declared a restore with `--restored`, events accepted before this time count as coming
    /// from the backup. They are not sent again, because devices may show newer ones.
    package var retiresBefore = WallTime.distantPast

    /// A time by which the request that is being handled had arrived. `now` is when the turn began, which may be before
    /// the request was sent, and even before another node served the caller's previous request.
    package var arrival: Moment { now.advanced(byMilliseconds: max(inputReadAt, now.boot) - now.boot) }

    /// What a loaded shard may lack. `isPartial` means that an operator has accepted data loss in it.
    package func loss(isPartial: Bool) -> DataLoss {
        DataLoss(before: isPartial ? .distantFuture : retiresBefore, now: now.wall)
    }

    package init(settings: OwnerSettings, shardSeed: (UInt64, UInt64)) {
        shards = OwnedShards(seed: shardSeed)
        outbox = OwnerOutbox(settings: settings)
        buffer = WriteBuffer(settings: settings, outbox: outbox, shards: shards)
        self.settings = settings
        appIndex = Dictionary(
            zip(settings.apps, (0..<settings.apps.count).map { UInt16(truncatingIfNeeded: $0) }),
            uniquingKeysWith: { first, _ in first })
    }

    /// Applies the per-app settings of `new` after a reload, and gives the added apps their indexes.
    package func setApps(of new: OwnerSettings) {
        for number in settings.apps.count..<new.apps.count {
            appIndex[new.apps[number]] = UInt16(truncatingIfNeeded: number)
        }
        settings.apps = new.apps
        pauses = PauseRules(pauses.all, appIndex: appIndex)
        settings.cardPolicies = new.cardPolicies
        settings.androidApps = new.androidApps
        for app in settings.appsWithOtherProject(in: new) { projectChangedAt[app] = now }
        settings.firebaseProjects = new.firebaseProjects
        settings.startsPerProducerMax = new.startsPerProducerMax
        settings.quotas = new.quotas
        settings.appsReusingIDs = new.appsReusingIDs
        settings.appsReservingChannels = new.appsReservingChannels
        settings.lifecycles = new.lifecycles
        settings.appsWithBuiltInIdleTime = new.appsWithBuiltInIdleTime
        settings.appChecksums = new.appChecksums
        settings.appEnvironments = new.appEnvironments
        settings.channelScopes = new.channelScopes
        settings.exclusiveApps = new.exclusiveApps
        settings.endedChannelMilliseconds = new.endedChannelMilliseconds
    }

    package func setPauses(_ new: [AppPause]) {
        if new != pauses.all { pauses = PauseRules(new, appIndex: appIndex) }
    }

    package func setRights(_ new: any CallerRights) {
        rights = new
        rightsSince = now.boot
    }

    /// Times a small push that leaves once the shard's rows up to `batch` are committed, if that is the open batch.
    /// A later push would see only the end of its commit, and make every whole commit look late.
    package func timeSmallPush(in shard: UInt16, after batch: UInt64) {
        let awaited: UInt64 = min(batch, shards[shard].written)
        guard awaited == buffer.batchNumber else { return }
        commitDelay.noteWait(for: awaited, of: shard, now: now.boot)
    }

    /// The key's shard, if this node can write to it now. If the disk is failing or the shard is not served here,
    /// refuses the request `origin` and returns nil.
    package func writableShard(of key: Key, _ origin: UInt64) -> UInt16? {
        let shard = shards.shard(of: key)
        guard buffer.storeIsFailing || !shards.serves(shard) else { return shard }
        if buffer.storeIsFailing { outbox.refuseNotStored(origin) } else { outbox.refuseMoved(origin) }
        return nil
    }
}
