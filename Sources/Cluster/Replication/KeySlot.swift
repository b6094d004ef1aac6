import Delivery
import LiveActivity
import Wire

/// The in-memory state of one name: its newest record, its events in flight, and its followers.
///
/// All instances of a name share a slot: versions and stamps go on growing from one instance to the next, because on
/// a channel they reach the same devices.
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
    var beginner: [UInt8] = []
    /// A hash of `beginner`, by which Admit shares turns among producers.
    var payer: UInt32 = 0
    /// Newest instance.
    var instance: UInt32 = 1
    /// Identifies the name to the lanes. Each instance gets a new ticket, so that the fences of an ended instance do
    /// not block the next.
    var ticket: UInt64
    /// The first ticket of this slot: lower ones belong to a name that was forgotten.
    var firstTicket: UInt64
    /// The tickets of earlier instances, oldest first. Lanes held up by APNs may still contain their ends.
    private(set) var formerTickets: [UInt64] = []
    var lastSequence: UInt64 = 0
    var lastStamp: Int64 = 0
    /// The newest record; nil while only tokens are registered.
    var record: Record?
    /// Whether Admit released the newest record: its stamp may have left. Rule S1.
    var isHanded = true
    var handedAtMilliseconds = Int64.min
    /// `born` of the last record that was handed as the newest. Older records must not be sent after it.
    var outBorn: UInt64 = 0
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
    /// Where a channel's events go; nil while the channel is not in use.
    var channel: Destination?
    /// Channels that the name had before, and that devices may still follow.
    var formerChannels: [Destination] = []
    /// An activity's update tokens, by instance.
    var groups: [AudienceGroup] = []
    /// Tokens that were removed while events were in flight.
    var departed: [Destination] = []
    /// When the newest event was accepted, in milliseconds since boot; nil when that was before the name was served
    /// here.
    var acceptedHereAt: Int64?
    /// When it had its last event or registration, in milliseconds since boot; nil when that was before the name was
    /// served here. An event that is to wait counts from when it is due.
    var usedHereAt: Int64?
    /// When the coordinator was last asked to delete the name's channel, in milliseconds since boot.
    var overAt: Int64?
    /// The last event or registration according to the stored rows, in milliseconds since 1970.
    var usedAtMilliseconds = Int64.min
    /// Whether an age check is scheduled in `OwnerCore.aging`.
    var isAging = false
    /// Since when the devices lack the newest state, in milliseconds since boot.
    var unsentSinceMilliseconds: Int64?
    var recordIsDirty = false
    var settlementIsDirty = false

    /// The newest event that a lane has had to put off. Newer ones wait behind it, and nothing is reported of them.
    var deferredEvent: ActiveEvent? { active.last(where: \.isDeferred) }

    /// Limit of `departed`. When it is full, every new token is treated as one that came back.
    static let departedMax = 256

    /// What Admit was asked for, so that a fast producer does not ask again with every event.
    enum Asked: Hashable {
        case nothing
        case release(urgent: Bool, notBefore: Int64?, cost: Int)
    }

    /// Most of `formerTickets`. A next instance waits for the ends before it, so lanes hold few.
    private static let formerTicketsMax = 64

    /// Switches to a new ticket and remembers the old one.
    mutating func renew(ticket new: UInt64) {
        if formerTickets.count == Self.formerTicketsMax { formerTickets.removeFirst() }
        formerTickets.append(ticket)
        ticket = new
    }

    /// The key of the newest instance, for people and answers.
    var instanceKey: Key { instance == 1 ? key : key.with(instance: instance) }

    /// The destinations of a record; none for an activity's start, which goes to devices instead. Mutating only to
    /// avoid copying the slot, like `newest`.
    mutating func destinations(of record: Record) -> [Destination] {
        if key.kind == .channel { return channel.map { [$0] + formerChannels } ?? [] }
        guard record.event != .start else { return [] }
        return groups.first { $0.instance == record.instance }?.destinations ?? []
    }

    /// How many channels an event goes to.
    var channelCount: Int { channel == nil ? 0 : 1 + formerChannels.count }

    func follows(_ place: Destination) -> Bool { channel == place || formerChannels.contains(place) }

    /// The fields of the newest record that every publish reads.
    struct Newest {
        var sequence: UInt64
        var event: EventKind
        var keepsPlace: Bool
        var notBeforeMilliseconds: Int64?
    }

    /// A summary of the newest record. Mutating, so that the slot is read in place. Otherwise it would be copied out of
    /// its table, and the next change would copy its arrays too.
    mutating func newest() -> Newest? {
        record.map {
            Newest(
                sequence: $0.version.sequence, event: $0.event, keepsPlace: $0.keepsPlace,
                notBeforeMilliseconds: $0.notBeforeMilliseconds)
        }
    }
}

extension [ActiveEvent] {
    /// Finds the event that a version belongs to. This is a method of the array, because one of the slot would copy the
    /// whole slot out of its table.
    func index(of sequence: UInt64) -> Int? {
        firstIndex { $0.sequence == sequence || $0.older.contains(sequence) }
    }
}

/// The update tokens of one instance.
struct AudienceGroup: Sendable {
    var instance: UInt32
    var destinations: [Destination] = []
    /// Whether its tokens are being forgotten.
    var isLeaving = false
}

/// An event on its way.
struct ActiveEvent: Sendable {
    /// Its newest version.
    var sequence: UInt64
    /// Versions that it had before it got a fresh stamp; lanes may still report on them.
    var older: [UInt64] = []
    var instance: UInt32
    var eventID: [UInt8]
    var producer: [UInt8]
    var origin: UInt64?
    var wantsReceipts = true
    var tally = Tally()
    /// The reason for the latest deferral by a lane; empty if there was none.
    var deferral = ""
    var refusal = ""

    var isDeferred: Bool { !deferral.isEmpty }
}

/// The waiting place beside the newest record. It holds an important record, the end of an earlier instance, or the
/// standing state, while that waits or is in flight.
struct ImportantPlace: Sendable {
    var record: Record
    var ticket: UInt64
    var isHanded: Bool
    var handedAtMilliseconds: Int64
    var batch: UInt64
    /// Whether the record has its own row. One that was handed before it was displaced is of no use after a restart.
    var isStored: Bool
    /// Whether the record is the current state until the newest one is due.
    var stands = false
}

/// Destinations that are to be sent a record that others have been sent already.
struct CatchUp: Sendable {
    struct Target: Sendable {
        var destination: Destination
        /// Whether to leave out the alert.
        var isQuiet: Bool
        /// Its outcome counts for the event; a newly registered token's does not.
        var isCounted: Bool
    }

    /// Whether the record goes to every destination, as after a restart.
    var wholeNewest = false
    var wholeImportant = false
    var newest: [Target] = []
    var important: [Target] = []
    /// Versions that a lane found too old: they need a fresh stamp whatever the clock of this thread says.
    var staleNewest: UInt64 = 0
    var staleImportant: UInt64 = 0

    var wantsNewest: Bool { wholeNewest || !newest.isEmpty }
    var wantsImportant: Bool { wholeImportant || !important.isEmpty }
    var isEmpty: Bool { !wantsNewest && !wantsImportant }
}

/// A registered token.
struct TokenEntry: Sendable {
    var slot: Int
    /// The instance of the token's `AudienceGroup`.
    var instance: UInt32
    var position: Int
    /// When the token was last registered.
    var registeredAtMilliseconds: Int64
    /// When the token was first registered. Records released earlier go to it without their alert.
    var followsSinceMilliseconds: Int64
    /// The newest version when APNs first called the token dead as of a time before its registration; 0: it has not.
    var disputedSequence: UInt64 = 0
    /// The user and device as the caller named them; empty if not given.
    var user: [UInt8] = []
    var device: [UInt8] = []
    /// The producer that registered the token; empty after a take-over.
    var producer: [UInt8] = []
    /// Whether the token has not had the state since it was registered.
    var isBehind: Bool
    /// Whether APNs has accepted a push for the token.
    var wasServed = false
    /// The earlier refusal, while the token is on trial.
    var doubt: TokenDoubt?
}

/// The device that a token of an instance belongs to: a new token of the same device replaces it.
struct TokenOwner: Hashable, Sendable {
    var slot: Int
    var instance: UInt32
    var user: [UInt8]
    var device: [UInt8]
}

/// A version that is on its way to a token only because the token registered.
struct Newcomer: Hashable, Sendable {
    var destination: Destination
    var slot: Int
    var sequence: UInt64
}
