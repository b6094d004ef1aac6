package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
package import CarillonPrimitives
import CarillonRows
import LiveActivity
package import Wire

/// The state of a channel or activity on its owner: two records, the subscribers, and the unsettled events.
///
/// All instances of a key share this state. Versions and timestamps keep growing from one instance to the next, because
/// on a channel they reach the same devices.
///
/// Invariants:
/// - A key has no queue. Subscribers are offered only `newest` and `protected`, and `protected` is nil while `newest`
///   is.
/// - `lastSequence` never decreases. Each new event and each renewed timestamp takes the next number.
/// - An event is offered with its alert only after an intent row that covers it is committed. `intended` mirrors that
///   row, and decreases only when a handoff undoes a release.
/// - `offeredBatch` never decreases, so no offer overtakes an earlier one that waits for a commit.
/// - While the key is in use, `pendingSubscribers` holds exactly the subscribers with `isPending`, each once.
///
/// The extensions hold the rules that depend on nothing but the key. The central one, which subscriber lacks which
/// record, is in KeyState+Delivery.swift. Other modules can change a key only through its methods.
package final class KeyState {
    /// Rarely used fields, allocated on demand to keep a key small.
    private final class Rare {
        var formerRepeatsUntil = BootTime.distantPast
        var deletion = ChannelDeletion()
        var dismissedCount: Int32 = 0
        var share: AudienceShare?
        var timelineRow: [UInt8]?
        var openingsRow: [UInt8]?
        var alertsRow: [UInt8]?
        var runs: RunState?
        /// Empty or one. An array keeps it out of the many keys that have none.
        var calls: [CallHistory] = []
        var channelOrigin: WallTime?
        var silencedEventID: [UInt8]?
        var lateTokens: LateTokens?
        var formerRun: FormerRun?
        var lastCallAt: WallTime?
        var closedCards: ClosedCards?
        var stateBeforePause: StateBeforePause?
        var lateAlert: LateAlert?
    }

    /// The key's app, kind and name. Once there is a newest record, they share the bytes of its row.
    package internal(set) var stem: KeyStem
    /// The name of the producer that created the key or, after a load, that published its newest event. Empty if that
    /// producer is anonymous, or the key was loaded from token rows alone.
    package internal(set) var creator: [UInt8] = []
    package internal(set) var keyHandles: KeyHandles
    private var rare: Rare?

    /// The most recent event; nil while only tokens are registered.
    package internal(set) var newest: StoredEvent?
    /// The one older record that is kept: the oldest important one that subscribers still wait for, the end of the
    /// previous instance, or the state that stands until the newest one is due.
    package internal(set) var protected: StoredEvent?
    /// The events without an outcome, oldest first. Replaced ones stay until their lanes have reported.
    package internal(set) var unsettled = UnsettledEvents()
    package internal(set) var recent = RecentEvents()
    /// The key's index in `ShardKeys.keyStates`.
    var position: Int32 = 0
    package internal(set) var lastSequence: UInt64 = 0
    package internal(set) var timestamps = KeyTimestamps()
    /// The `originalSequence` in the key's intent row. Events up to this one may have been handed to a lane.
    package internal(set) var intended: UInt64 = 0

    package internal(set) var subscribers = Subscribers()
    /// The subscribers that may have a record to get (`next(for:now:)`), so that a turn need not scan all of them.
    package internal(set) var pendingSubscribers: [Subscriber] = []
    /// The number of the key's latest offer or release. Both draw from this counter.
    package internal(set) var offerCount: UInt64 = 0
    /// When the newest record was last released.
    package internal(set) var releasedAtMilliseconds = WallTime.distantPast
    /// The number of the write batch whose commit the key's latest offer had to wait for.
    package private(set) var offeredBatch: UInt64 = 0

    // The fields of odd sizes come last, in groups that fill whole words, so that a key fits into 224 bytes
    // (`InstanceSizeTests`).

    package internal(set) var lifetime = Lifetime()
    package let shard: UInt16
    package internal(set) var account: Account
    /// True once the key's shard has moved to another node. `TokenTable` then hides the key's tokens.
    package internal(set) var hasLeft = false

    /// The turn that was requested from `Admission`, so that a fast producer does not cause a request per event.
    var asked: Turn?

    /// The time since which devices have lacked the newest state; nil while they do not.
    package internal(set) var unsentSinceMilliseconds: BootTime?
    /// False once the key is forgotten or its shard has moved away.
    package private(set) var isUsed = true
    var writeState: KeyWriteState = []
    /// The number of the key's newest instance.
    package internal(set) var instance: UInt32 = 1

    init(key: Key, shard: UInt16, account: Account, keyHandle: UInt64) {
        self.shard = shard
        self.account = account
        stem = KeyStem(key)
        keyHandles = KeyHandles(first: keyHandle)
    }

    /// The key of the first instance. It is made on demand, so scans of many keys use `stem`.
    package var key: Key { stem.key }

    /// The key's index in `KeyTable.slots`.
    package var slot: Int { KeyHandles.slot(of: keyHandles.first) }

    /// Whether those invariants hold that can be checked without going through the subscribers.
    package var keepsInvariants: Bool {
        guard let newest else { return protected == nil }
        let hasIssuedSequence: Bool = newest.originalSequence <= newest.sequence && newest.sequence <= lastSequence
        let isProtectedOlder: Bool = (protected?.originalSequence ?? 0) < newest.originalSequence
        return hasIssuedSequence && isProtectedOlder && pendingSubscribers.last?.isPending != false
    }

    /// Whether outcomes of the key wait for the next batch.
    package var settlementIsDirty: Bool { writeState.contains(.settlement) }

    package var isChannel: Bool { account.scope != .activity }

    /// A hash of `creator`, by which `Admission` shares turns among producers.
    package var payer: UInt32 { creator.isEmpty ? 0 : StartTime.number(of: creator) }

    /// The key as it is encoded in its rows.
    package var rowKey: [UInt8] { Array(stem.bytes) }

    /// Builds a row of this `kind` whose row key is just this key's name. A nil `value` deletes the row.
    func row(_ kind: StoredKind, _ value: [UInt8]?) -> RowContent {
        RowContent(kind: kind.rawValue, joining: stem.bytes, value?[...])
    }

    /// Encodes the newest record's row. The record, `recent` and `stem` then share its bytes to save memory.
    func moveIntoRow() -> RowContent? {
        guard let row = newest?.record.moveIntoRow(.record, key: stem.bytes, recent: &recent) else { return nil }
        stem.share(row)
        return row
    }

    /// Builds the row (`StoredKind.beside`) of an event other than the newest. The event's record then shares that
    /// row's bytes.
    package func moveIntoProtectedRow(_ event: StoredEvent) -> RowContent {
        var none = RecentEvents()
        return event.record.moveIntoRow(.beside, key: stem.bytes, recent: &none)
    }

    /// The key of the newest instance, as shown in messages and responses.
    package var instanceKey: Key { instance == 1 ? key : key.with(instance: instance) }

    /// Whether this is a channel key that has no live APNs channel to send to.
    package var lacksChannel: Bool { isChannel && subscribers.channels.isEmpty }

    /// The key handles by which lanes may know the key.
    package var keyHandlesInLanes: [UInt64] { newest == nil ? [] : keyHandles.all }

    /// Returns the write batch whose commit a new offer must wait for: `batch`, or that of the previous offer if it is
    /// later. On a slow disk an earlier offer may still wait for its intent row, and must not be overtaken.
    @discardableResult package func queueOffer(after batch: UInt64) -> UInt64 {
        offeredBatch = max(offeredBatch, batch)
        return offeredBatch
    }

    /// Advances `offerCount`, and returns it as the number of a new offer.
    @discardableResult package func numberOffer() -> UInt64 {
        offerCount += 1
        return offerCount
    }

    /// Marks the key as no longer used, and drops its records. Its tokens stay until their rows are deleted, which may
    /// take many turns.
    package func vacate() {
        isUsed = false
        newest = nil
        protected = nil
        unsettled = UnsettledEvents()
        pendingSubscribers = []
        asked = nil
        // Queues may refer to this key for hours, so stop sharing the row that holds its last payload.
        stem.unshare()
        recent = RecentEvents()
        timelineRow = nil
        openingsRow = nil
        alertsRow = nil
        runs = nil
        unsentSinceMilliseconds = nil
        formerRun = nil
        stateBeforePause = nil
        lateAlert = nil
    }

    // MARK: What few keys have

    /// Until when event IDs of ended instances count as repeats whatever their payload.
    var formerRepeatsUntil: BootTime {
        get { rare?.formerRepeatsUntil ?? .distantPast }
        set { madeRare().formerRepeatsUntil = newValue }
    }

    /// How many of the subscribers in `pendingSubscribers` have left.
    var dismissedCount: Int {
        get { Int(rare?.dismissedCount ?? 0) }
        set { (newValue == 0 ? rare : madeRare())?.dismissedCount = Int32(clamping: newValue) }
    }

    /// The key and value of the timeline's row, which the shard's table shares.
    var timelineRow: [UInt8]? {
        get { rare?.timelineRow }
        set { (newValue == nil ? rare : madeRare())?.timelineRow = newValue }
    }

    /// The key and value of the row of `Openings`, which the shard's table shares.
    var openingsRow: [UInt8]? {
        get { rare?.openingsRow }
        set { (newValue == nil ? rare : madeRare())?.openingsRow = newValue }
    }

    /// The key and value of the row of `KnownAlerts`, which the shard's table shares.
    var alertsRow: [UInt8]? {
        get { rare?.alertsRow }
        set { (newValue == nil ? rare : madeRare())?.alertsRow = newValue }
    }

    var runs: RunState? {
        get { rare?.runs }
        set { (newValue == nil ? rare : madeRare())?.runs = newValue }
    }

    var formerRun: FormerRun? {
        get { rare?.formerRun }
        set { (newValue == nil ? rare : madeRare())?.formerRun = newValue }
    }

    var stateBeforePause: StateBeforePause? {
        get { rare?.stateBeforePause }
        set { (newValue == nil ? rare : madeRare())?.stateBeforePause = newValue }
    }

    /// The latest alert, if some cards had no token yet when it was released.
    package var lateAlert: LateAlert? {
        get { rare?.lateAlert }
        set { (newValue == nil ? rare : madeRare())?.lateAlert = newValue }
    }

    /// Nil until a `put` or an `end` has been unusual. It is not stored.
    package var calls: CallHistory? {
        get { rare?.calls.first }
        set { (newValue == nil ? rare : madeRare())?.calls = newValue.map { [$0] } ?? [] }
    }

    /// When this owner last accepted a `put` or `end`, even one that changed nothing.
    package var lastCallAt: WallTime? {
        get { rare?.lastCallAt }
        set { (newValue == nil ? rare : madeRare())?.lastCallAt = newValue }
    }

    /// Nil unless a card of the newest instance was closed.
    package var closedCards: ClosedCards? {
        get { rare?.closedCards?.instance == instance ? rare?.closedCards : nil }
        set { (newValue == nil ? rare : madeRare())?.closedCards = newValue }
    }

    /// The `ChannelEntry.createdAt` of the channel that the key's events were published to; nil if it is not stored.
    package var channelOrigin: WallTime? {
        get { rare?.channelOrigin }
        set { (newValue == nil ? rare : madeRare())?.channelOrigin = newValue }
    }

    /// The last event since `newest` that was taken for a retry from an earlier instance. It is not stored.
    package var silencedEventID: [UInt8]? {
        get { rare?.silencedEventID }
        set { (newValue == nil ? rare : madeRare())?.silencedEventID = newValue }
    }

    /// The tokens that joined the newest instance, or the one before, after its end. It is not stored.
    package internal(set) var lateTokens: LateTokens? {
        get { rare?.lateTokens.flatMap { $0.instance >= instance - 1 ? $0 : nil } }
        set { madeRare().lateTokens = newValue }
    }

    package internal(set) var deletion: ChannelDeletion {
        get { rare?.deletion ?? ChannelDeletion() }
        set { madeRare().deletion = newValue }
    }

    /// The key's role in a split activity, as the activity itself or as a partition; nil if it is not split.
    package internal(set) var share: AudienceShare? {
        get { rare?.share }
        set { madeRare().share = newValue }
    }

    private func madeRare() -> Rare {
        let made = rare ?? Rare()
        rare = made
        return made
    }
}

/// Key states are compared by identity, so that they can index tables of what only few keys have.
extension KeyState: Hashable, Comparable {
    package static func == (left: KeyState, right: KeyState) -> Bool { left === right }
    /// Orders keys by when they were created in this node's memory.
    package static func < (left: KeyState, right: KeyState) -> Bool { left.keyHandles.first < right.keyHandles.first }
    package func hash(into hasher: inout Hasher) { hasher.combine(keyHandles.first) }
}
