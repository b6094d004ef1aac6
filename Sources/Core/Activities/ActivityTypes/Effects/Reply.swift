package import CarillonCoreTypes
package import Codes
package import Wire

/// The response to one request. The large and rare cases are indirect, because thousands of replies may wait for a
/// commit at a time.
package enum Reply: Hashable, Sendable {
    /// The event is stored, by this request or an earlier one.
    case acknowledged(Acknowledgement)
    /// The event is stored for a channel and for an activity.
    indirect case acknowledgedBoth(channel: Acknowledgement, activity: Acknowledgement)
    /// The request is refused. `retryMilliseconds` says when a retry may succeed, and is nil if waiting will not help.
    indirect case refused(Fault, retryMilliseconds: Int64?)
    /// The newest event of a key.
    indirect case state(StateResponse)
    /// What became of an event.
    indirect case status(StatusResponse)
    /// The token is registered. `isNew` is false if it already was.
    case registered(isNew: Bool, instance: UInt32, tokens: Int)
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
    /// Where APNs and the catalogue differ.
    indirect case compared(ChannelComparison)
    /// The progress of rebalancing.
    indirect case placement(PlacementReport)
    /// The operator's acceptance of data loss applies to these shards. Any others in the request are not stuck.
    case lossAccepted([StuckShard])
    /// The member is about to be removed.
    case memberRemoved(name: String)
}

/// The response to an accepted event.
package struct Acknowledgement: Hashable, Sendable {
    /// The caller's event ID.
    package var eventID: [UInt8]
    /// The version that the event has now.
    package var version: Version
    /// `TraceID.key` of a new event; 0 if it is not traced.
    package var keyHash: UInt64 = 0
    /// The instance it belongs to.
    package var instance: UInt32
    /// How many replicas of the shard store an acknowledged event.
    package var replicaCount: Int
    /// Whether the event ID was seen before, so that nothing was done.
    package var isRepeated: Bool
    /// Whether a start has begun a new instance shortly after an end without asking for one, and so may be a late one.
    package var reopensActivity: Bool = false
    /// Whether an update has replaced one that was not due yet.
    package var dropsScheduledEvent: Bool = false
    /// What has become of it so far: `accepted` unless repeated.
    package var outcome: EventOutcome

    /// Makes an acknowledgement.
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
    /// App, kind, name and instance.
    package var key: Key
    /// The current record.
    package var record: EventRecord
    /// What has become of its event so far.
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
    /// The key that it was published to, with its instance.
    package var key: Key
    /// The sequence of its newest version.
    package var sequence: UInt64
    /// What has become of it so far.
    package var outcome: EventOutcome
    /// Destinations so far; all zero once the event is settled.
    package var tally: Tally
    /// Whether its priority was lowered from 10 to 5. Known until the event is settled and replaced.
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
