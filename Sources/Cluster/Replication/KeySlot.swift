import Delivery
import LiveActivity
import Wire

/// The in-memory state of one name: its newest record, its events in flight, and its followers.
///
/// All instances of a name share a slot: versions and stamps go on growing from one instance to the next, because on
/// a channel they reach the same devices.
///
/// Rules that need only this state are methods of the slot or of its parts. `OwnerCore` coordinates them with its other
/// tables. Queries are `@inline(__always)`, because a call that is not inlined copies the whole slot out of its array.
struct KeySlot: Sendable {
    /// App, kind and name, with instance 1.
    var key: Key
    var account: Account
    var shard: UInt16
    /// The slot's index in `ShardPlace.slots`.
    var position = 0
    /// False for a slot that waits to be used again.
    var isUsed = true
    /// The producer that created the name; empty if a restart found only tokens.
    var creator: [UInt8] = []
    /// A hash of `creator`, by which Admit shares turns among producers.
    var payer: UInt32 = 0
    /// Newest instance.
    var instance: UInt32 = 1
    var tickets: Tickets
    var lastSequence: UInt64 = 0
    var lastStamp: Int64 = 0
    /// The newest record; nil while only tokens are registered.
    var record: Record?
    /// Whether Admit released the newest record: its stamp may have left. Rule S1.
    var isHanded = true
    var handedAtMilliseconds = Int64.min
    /// `born` of the last record that was handed as the newest. Older records must not be sent after it.
    var lastHandedBorn: UInt64 = 0
    /// The batch that makes the newest record durable.
    var batch: UInt64 = 0
    /// The batch that the last offer waited for.
    var offeredBatch: UInt64 = 0
    var recent = RecentEvents()
    /// Until when event IDs of ended instances count as repeats, in milliseconds since boot.
    var formerRepeatsUntil = Int64.min
    /// Events that are not settled.
    var active: [ActiveEvent] = []
    /// Alerts of events up to this sequence may have been handed.
    var intended: UInt64 = 0
    /// What Admit was asked for.
    var asked = Asked.nothing
    var followers = Followers()
    /// When the newest event was accepted, in milliseconds since boot; nil when that was before the name was served
    /// here.
    var acceptedHereAt: Int64?
    var lifetime = Lifetime()
    /// Since when the devices lack the newest state, in milliseconds since boot.
    var unsentSinceMilliseconds: Int64?
    var recordIsDirty = false
    var settlementIsDirty = false

    /// What Admit was asked for, so that a fast producer does not ask again with every event.
    enum Asked: Hashable {
        case nothing
        case release(urgent: Bool, notBefore: Int64?, cost: Int)
    }

    /// The key of the newest instance, for people and answers.
    @inline(__always) var instanceKey: Key { instance == 1 ? key : key.with(instance: instance) }

    @inline(__always) var isChannel: Bool { key.kind == .channel }

    /// False while only tokens are registered. It reads one field, so that the record is not copied.
    @inline(__always) var hasRecord: Bool { record?.version != nil }

    /// The sequence of the newest record's version.
    /// The owner reads `record` itself: the optimiser of Swift 6.3.1 crashes on `slots[slot].newestSequence`.
    @inline(__always) var newestSequence: UInt64? { record?.version.sequence }

    /// Whether the slot still holds the name that it was allocated for with `firstTicket`.
    @inline(__always) func holdsName(firstTicket: UInt64) -> Bool { isUsed && tickets.first == firstTicket }

    /// The tickets by which lanes may know the name.
    @inline(__always) var ticketsInLanes: [UInt64] { hasRecord ? tickets.all : [] }

    /// Records the producer that created the name. Returns false if one is recorded already.
    mutating func setCreator(_ producer: [UInt8]) -> Bool {
        guard creator.isEmpty else { return false }
        creator = producer
        payer = StartTime.number(of: producer)
        return true
    }

    /// Drops the name's state and marks the slot as unused.
    mutating func vacate() {
        self = KeySlot(key: key, account: account, shard: shard, isUsed: false, tickets: Tickets(first: 0))
    }

    /// The fields of the newest record that every publish reads.
    struct Newest {
        var sequence: UInt64
        var event: EventKind
        var keepsPlace: Bool
        var notBeforeMilliseconds: Int64?
    }

    /// A summary of the newest record, which is cheaper to copy than the record.
    @inline(__always) var newest: Newest? {
        record.map {
            Newest(
                sequence: $0.version.sequence, event: $0.event, keepsPlace: $0.keepsPlace,
                notBeforeMilliseconds: $0.notBeforeMilliseconds)
        }
    }
}
