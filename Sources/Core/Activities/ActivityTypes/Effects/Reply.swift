package import CarillonCoreTypes
package import Codes
package import Wire

/// The response to one request. The large and rare cases are indirect, because thousands of replies may wait for a
/// commit at a time.
package enum Reply: Hashable, Sendable {
    /// The event is stored, by this request or an earlier one.
    case acknowledged(Acknowledgment)
    /// The event is stored for a channel and for an activity.
    indirect case acknowledgedBoth(channel: Acknowledgment, activity: Acknowledgment)
    /// The `put` or `end` is stored, or needed no write.
    indirect case put(PutResponse)
    /// The request is refused. `retryMilliseconds` says when a retry may succeed, and is nil if waiting will not help.
    indirect case refused(Fault, retryMilliseconds: Int64?)
    /// The newest event of a key.
    indirect case state(StateResponse)
    /// What became of an event.
    indirect case status(StatusResponse)
    /// The token is registered. `isNew` is false if it already was. `hasEnded` means that its instance is over.
    /// `needsDevice` means that it names no device, and that its phone may therefore get a second card.
    /// With `wait`, the token waits for its run.
    case registered(
        isNew: Bool, instance: UInt32, tokens: Int, hasEnded: Bool = false, needsDevice: Bool = false,
        wait: TokenPlacement.Wait? = nil)
    /// The token is no longer registered. `wasKnown` is false if it was not registered to begin with.
    case unregistered(wasKnown: Bool, instance: UInt32, tokens: Int)
    /// The result of a request about devices.
    indirect case devices(DeviceResponse)
    indirect case cards(CardResponse)
    /// A page of an export, or the result of a batch of an import.
    indirect case transfer(TransferResponse)
    /// An activity's tokens and starts.
    indirect case activity(ActivityResponse)
    indirect case activities(ActivityListPart)
    /// The channel exists. `isNew` is false if it already did.
    indirect case channel(ChannelSummary, isNew: Bool)
    /// The channel no longer exists. `wasKnown` is false if there was none to delete.
    case channelDeleted(wasKnown: Bool)
    /// The channels of an app, sorted by name.
    case channels([ChannelSummary])
    /// The differences between an app's channels at APNs and those in the catalog.
    indirect case compared(ChannelComparison)
    /// The progress of rebalancing.
    indirect case placement(PlacementReport)
    indirect case appPause(AppPause)
    /// The shards whose data loss the operator has accepted. Requested shards that were not stuck (see `StuckShard`)
    /// are left out.
    case lossAccepted([StuckShard])
    /// The node with this name is about to be removed from the cluster.
    case memberRemoved(name: String)
}

/// The response to an accepted event.
package struct Acknowledgment: Hashable, Sendable {
    /// The caller's event ID.
    package var eventID: [UInt8]
    /// The event's latest version. An event gets a new one whenever its timestamp is renewed.
    package var version: Version
    /// The hash of the event's key (`TraceID.key`), for tracing. 0 if the event is a repeat or is not traced.
    package var keyHash: UInt64 = 0
    /// The instance of the key that the event belongs to.
    package var instance: UInt32
    /// How many replicas of the shard store an acknowledged event.
    package var replicaCount: Int
    /// Whether the event ID was seen before, so that nothing was done.
    package var isRepeated: Bool
    /// Whether the event is a start that began a new instance shortly after an end, without explicitly asking for one.
    /// It may be a delayed start of the instance that has ended.
    package var reopensActivity: Bool = false
    /// Whether the event repeats one of an earlier instance, which its producer did not name and may not have meant.
    package var matchesEarlierRun: Bool = false
    /// Whether the event is an update that replaced a scheduled event, which will now never be sent.
    package var dropsScheduledEvent: Bool = false
    /// Whether the event asks for fallback notifications that no device can get.
    package var hasUselessFallback: Bool = false
    /// Whether the event is an update that has reopened an activity after its built-in idle time.
    package var followsIdleEnd: Bool = false
    package var loweredPriority: LoweredPriority?
    package var omission: Omission?
    /// The event's outcome so far. It is `accepted` unless `isRepeated` is true.
    package var outcome: EventOutcome

    package init(
        eventID: [UInt8], version: Version, instance: UInt32, replicaCount: Int, isRepeated: Bool, outcome: EventOutcome
    ) {
        self.eventID = eventID
        self.version = version
        self.instance = instance
        self.replicaCount = replicaCount
        self.isRepeated = isRepeated
        self.outcome = outcome
    }
}

/// The newest event of a key.
package struct StateResponse: Hashable, Sendable {
    package var key: Key
    /// The record of that event, with its payload and version.
    package var record: EventRecord
    /// The event's outcome so far.
    package var outcome: EventOutcome

    package init(key: Key, record: EventRecord, outcome: EventOutcome) {
        self.key = key
        self.record = record
        self.outcome = outcome
    }
}

/// What became of an event.
package struct StatusResponse: Hashable, Sendable {
    /// The caller's event ID.
    package var eventID: [UInt8]
    /// The key that the event was published to, with its instance.
    package var key: Key
    /// The `Version.sequence` of the event. It rises when the event gets a fresh timestamp.
    package var sequence: UInt64
    /// The event's outcome so far.
    package var outcome: EventOutcome
    /// The results for the event's tokens and channels so far. All zero once the event is both settled and replaced.
    package var tally: Tally
    /// Whether the event's priority was lowered from 10 to 5. Always false once the event is both settled and replaced.
    package var isDemoted: Bool = false

    package init(
        eventID: [UInt8], key: Key, sequence: UInt64, outcome: EventOutcome, tally: Tally, isDemoted: Bool = false
    ) {
        self.eventID = eventID
        self.key = key
        self.sequence = sequence
        self.outcome = outcome
        self.tally = tally
        self.isDemoted = isDemoted
    }
}
