package import Wire

/// How many destinations of an event had which outcome.
package struct Tally: Hashable, Sendable {
    /// Handed to lanes.
    package var offered: UInt32 = 0
    /// APNs said 200.
    package var accepted: UInt32 = 0
    /// A newer event replaced it in the lane.
    package var superseded: UInt32 = 0
    /// Expired in the lane.
    package var expired: UInt32 = 0
    /// Refused for good.
    package var failed: UInt32 = 0
    /// The destination is dead.
    package var gone: UInt32 = 0
    /// Sent, but the response was lost.
    package var unknown: UInt32 = 0
    /// Fallback notifications that APNs accepted.
    package var fallbacks: UInt32 = 0

    /// Nothing counted.
    package init() {}

    /// Destinations that have no result yet.
    package var outstanding: UInt32 {
        let answered = accepted &+ superseded &+ expired &+ failed &+ gone &+ unknown
        return offered > answered ? offered - answered : 0
    }
}

/// What became of an event, told to its producer.
package struct Receipt: Hashable, Sendable {
    /// Name of the producer.
    package var producer: [UInt8]
    /// The origin of the publish request, or nil if the event was loaded from storage instead of published here.
    package var origin: UInt64?
    /// The key that it was published to, with its instance.
    package var key: Key
    /// The caller's event ID.
    package var eventID: [UInt8]
    /// The outcome, with its reason. `accepted` means that the key has moved to another node with the event unsettled.
    package var outcome: EventOutcome
    /// The outcomes of the individual destinations, from which `outcome` is derived.
    package var tally: Tally
    /// Whether a request for the event may have arrived, although `tally` may not say so.
    package var mayHaveArrived: Bool
    /// `StoredEvent.firstBatch`. A receipt that waits for a commit may outlive its `StoredEvent`.
    package var firstBatch: UInt64
    /// Whether its priority was lowered from 10 to 5.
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
