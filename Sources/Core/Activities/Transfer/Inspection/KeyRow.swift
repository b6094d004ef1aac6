package import CarillonActivityTypes
package import CarillonCards
package import CarillonDelivery
package import CarillonPrimitives
package import LiveActivity
package import Wire

/// The summary of a key in an operator's listing.
package struct KeyRow: Hashable, Sendable {
    /// The key's app and name, with its newest instance.
    package var key: Key
    /// The kind of the key's newest event; nil before the first.
    package var event: EventKind?
    /// When the newest event was accepted.
    package var acceptedAtMilliseconds: WallTime?
    /// How long its devices have lacked the newest event, in milliseconds; nil if nothing is unsent.
    package var unsentMilliseconds: Int64?
    /// Why the newest event has not reached the devices.
    package var delay: Delay?
    package var awaited: AwaitedService?
    /// What became of the key's newest state. A refusal or an expiry stays here until APNs accepts a state.
    package var outcome: EventOutcome?
    /// Whether its last state found no token to go to.
    package var isTokenless: Bool
    /// Whether `outcome` holds for only some of the key's devices, and APNs accepted the state for others.
    package var isPartial: Bool
    /// Why a lane has deferred its newest event; empty when none has.
    package var deferral: String
    /// The new APNs channel ID, if the key's channel has recently been created again because APNs had lost it;
    /// otherwise nil.
    package var newChannelID: [UInt8]?
    /// How many phones get its updates by token, and how many were started on a channel.
    package var tokenCount: Int = 0
    package var onChannelCount: Int = 0
    /// How many of its tokens and starts APNs has refused.
    package var refusedCount: Int = 0
    /// How many of its devices got no start because they have Live Activities or notifications turned off.
    package var turnedOffCount: Int = 0
    /// When its first start is due, if that is still to come;.
    package var startsAt: WallTime?
    /// When its next timeline entry is due.
    package var nextEntryAt: WallTime?
    /// When the key's scheduled end is due; nil unless that is still to come.
    package var endsAt: WallTime?
    /// The ended instance that a new token has joined most recently, and when.
    package var lateTokenInstance: UInt32?
    package var lateTokenAt: WallTime?
    /// When the cards that wait for the next run get the last one's end.
    package var waitingCardsEndAt: WallTime?
    /// Whether its users who have no card get its alerts as notifications.
    package var notifiesUsers: Bool = false
    package var isAppPaused: Bool = false
    package var dispute: Dispute?
    /// When this owner last accepted a `put` or `end`.
    package var lastCallAt: WallTime?
    /// Nil unless it is known why no phone has a card.
    package var absence: CardAbsence?
    /// The update tokens that name a `run` that is not open.
    package var awaitingRunCount: Int = 0
    /// The admin who has ended the newest instance; nil if none has.
    package var endedBy: [UInt8]?
    /// Whether its scheduled starts were all cancelled.
    package var isCancelled: Bool = false
    /// The scheduled events and timeline entries that a recovery or restore has dropped, the earliest first.
    package var lostPlans: [PlanView] = []
}

/// The details of a key that an operator may see.
package struct KeyView: Sendable {
    package var row: KeyRow
    package var record: EventRecord?
    /// The key handle that identifies the key to the lanes.
    package var keyHandle: UInt64
    /// The key's recent events, oldest first. `mark` is the hash of the event ID (`EventID.mark`).
    package var events: [(mark: UInt64, sequence: UInt64, instance: UInt32, outcome: EventOutcome)]
    /// The key's update tokens and starts.
    package var activity: ActivityResponse
    /// The ID that APNs has given the key's channel; nil if it is not a channel, or has none yet.
    package var channelID: [UInt8]?
    /// What is left of the key's own budget.
    package var allowance: BudgetLeft?
}
