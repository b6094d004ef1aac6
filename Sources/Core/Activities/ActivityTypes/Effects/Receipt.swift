package import Wire

/// How many of the tokens and channels that an event was sent to had each outcome.
@usableFromInline package struct Tally: Hashable, Sendable {
    /// The destinations that the event is meant for, with or without a result so far.
    package var offered: UInt32 = 0
    /// Destinations for which APNs or FCM responded with 200.
    package var accepted: UInt32 = 0
    /// Destinations for which a newer event replaced this one before it was sent.
    package var superseded: UInt32 = 0
    /// Destinations for which the event expired before it was sent.
    package var expired: UInt32 = 0
    /// Destinations for which APNs or FCM permanently refused the event.
    package var failed: UInt32 = 0
    /// Destinations that were dead, unreachable in their APNs environment, or removed before they got the event.
    package var gone: UInt32 = 0
    /// Destinations for which the event was sent, but the response was lost.
    package var unknown: UInt32 = 0
    /// Fallback notifications that APNs accepted.
    package var fallbacks: UInt32 = 0

    @inlinable package init() {}

    /// Destinations that have no result yet.
    package var outstanding: UInt32 {
        let answered = accepted &+ superseded &+ expired &+ failed &+ gone &+ unknown
        return offered > answered ? offered - answered : 0
    }
}

/// What became of an event, told to its producer.
package struct Receipt: Hashable, Sendable {
    /// The name of the producer that published the event.
    package var producer: [UInt8]
    /// The connection and request that published the event; nil if this node loaded the event from storage.
    package var origin: UInt64?
    /// The key that the event was published to, with its instance.
    package var key: Key
    /// The caller's event ID.
    package var eventID: [UInt8]
    /// The outcome, with its reason. `accepted` means that this node gave up the key's shard before a final outcome was
    /// committed.
    package var outcome: EventOutcome
    /// The outcomes of the individual destinations, from which `outcome` is derived.
    package var tally: Tally
    /// Whether a push of the event may have reached APNs although `tally` counts none as accepted, as after a lost
    /// response.
    package var mayHaveArrived: Bool
    /// The number of the write batch whose commit acknowledges the event. It is copied from `StoredEvent.firstBatch`,
    /// because a receipt that waits for a commit may outlive the event.
    package var firstBatch: UInt64
    /// Whether the event's priority was lowered from 10 to 5.
    package var isDemoted: Bool = false

    package init(
        producer: [UInt8], origin: UInt64? = nil, key: Key, eventID: [UInt8], outcome: EventOutcome, tally: Tally,
        mayHaveArrived: Bool, firstBatch: UInt64, isDemoted: Bool = false
    ) {
        self.producer = producer
        self.origin = origin
        self.key = key
        self.eventID = eventID
        self.outcome = outcome
        self.tally = tally
        self.mayHaveArrived = mayHaveArrived
        self.firstBatch = firstBatch
        self.isDemoted = isDemoted
    }
}
