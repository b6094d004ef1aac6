import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonKeys
import CarillonPrimitives

/// The starts of one activity instance: those that were published (`requests`), and what became of them on each device
/// (`ledger`).
///
/// These invariants hold:
/// - A key has at most one current plan. Once `isCurrent` is false it stays so, and the ledger has been emptied.
/// - A push-to-start token has at most one start in flight, which is its entry in `attempts`.
/// - An attempt can outlast its plan. Its report then counts for the request's outcome, but changes no record.
final class StartPlan {
    /// A start that is in flight: it was offered to a lane, whose final report has not come yet.
    struct Attempt {
        let request: StartRequest
        let ordinal: Int
        let offer: UInt64
        /// When it was offered.
        let offeredAt: BootTime
        /// `StoredEvent.originalSequence` of the event whose state it carries.
        let state: UInt64
        /// Whether its stale date is later than that state's.
        var isPostdated: Bool = false
        /// Whether it is no longer wanted, because its token was removed or the device has the activity already.
        var isObsolete: Bool = false
        /// Whether the registry must be told if the provider accepts the start, which renews the token or clears its
        /// fault.
        var renewsToken: Bool = true
        var purpose: StartPurpose = .first
        /// What the device's card returns to if the start is not sent after all.
        var formerCard: Card?
        /// The card that the start creates on an Android device, which becomes a subscriber; nil for iOS.
        var card: CardAddress?
        /// The subscriber that this card replaces.
        var formerSubscriber: Destination?
        /// When APNs stops trying to deliver it; nil unless its card follows a channel.
        var channelStartExpiresAt: WallTime?
    }

    /// A push-to-start token with its hash, which is costly to compute and needed several times.
    struct Token: Hashable {
        private let mark: Int
        let destination: Destination

        init(_ destination: Destination) {
            mark = destination.hashValue
            self.destination = destination
        }

        var hashValue: Int { mark }

        func hash(into hasher: inout Hasher) { hasher.combine(mark) }
    }

    /// The tables, which a packed plan does without.
    private final class Tables {
        var ledger: StartLedger
        var pages = StartPages()
        var missingSince = LargeMap<Int, WallTime>()
        var heldRenewals = LargeMap<Int, UInt16>()
        var moves = LargeMap<Int, CardHolders.Move>()
        var uncommittedMoves = UncommittedMoves()
        var requests = LargeMap<UInt64, StartRequest>()
        var attempts = LargeMap<Token, Attempt>()
        var attemptCounts: ByProvider<Int> = ByProvider { _ in 0 }

        init(_ ledger: StartLedger) { self.ledger = ledger }

        /// Whether the ledger's few records and the first start are all that they hold.
        var areSmall: Bool {
            requests.count == 1 && pages.all.isEmpty && attempts.isEmpty && missingSince.isEmpty && moves.isEmpty
                && uncommittedMoves.isEmpty
        }
    }

    let keyState: KeyState
    /// Distinguishes this instance's rows from those that an earlier activity of the same name has left.
    let id: UInt64
    let instance: UInt32
    /// False once the next instance has begun, or the activity is forgotten or has moved.
    var isCurrent: Bool = true
    /// It is not stored. The next owner finds it anew, unless the channel has come since.
    var noChannel: NoChannel?
    /// When `CardSchedule` next checks each block of 256 records in `ledger`; `.distantFuture` for never.
    var cardChecks: [WallTime] = []
    var routineLists = RoutineLists()
    /// The instance's first published start. Its other starts and pages of start records are valid only while its row
    /// exists, so one deletion voids them all.
    var anchor: StartRequest? {
        willSet { _ = tables }
    }
    var lostStarts = LostStarts()
    /// The topics of the instance's starts, apart from cancelled ones.
    var topics: Set<[UInt8]> = []
    /// The keys under which `Audiences` lists the cards that devices have kept after leaving those topics.
    var leavers: Set<Int> = []
    /// The key handle under which the starts in `attempts` were offered, and by which the lanes' reports find this
    /// `StartPlan`.
    var keyHandle: UInt64 = 0
    /// The update tokens that were ended while `EventFallbacks` looks for devices without a card; nil at other times.
    var endedTokens: [DeviceName: TokenEntry]?
    /// Nil until a start on a channel was sent.
    var repeats: BroadcastRepeater.Repeats?
    /// Whether one of the starts has a lasting audience (`StartAudience.isLasting`).
    var isLasting: Bool = false
    /// Whether an audience gets notifications but no cards (`StartAudience.startsNoCards`).
    var notifiesUsers: Bool = false
    /// Whether an update has asked for fallback notifications. It is not stored.
    var hasSentFallbacks: Bool = false
    /// Whether a review has found a card that is renewed, now or later. It is not stored.
    var hasCardsToRenew: Bool = false
    /// Whether a card's renewal waits for the next event, because the activity is stale. It is not stored.
    var awaitsFreshState: Bool = false
    /// Whether this owner has sent a start with a later stale date than that of its state.
    var hasPostdatedStarts: Bool = false
    /// When a scheduled start last became due.
    var lastScheduledAt: WallTime = .zero
    /// The sum of the starts' `StartRequest.unrecordedCount`.
    var unrecordedCount: Int = 0
    /// The user and device IDs that the starts name, and those of the records that have been packed.
    private var knownIDs = IDFilter()
    private var unpacked: Tables?
    private var packed: StartLedger.Packed?
    private let finished: FinishedPlans

    init(keyState: KeyState, instance: UInt32, id: UInt64, finished: FinishedPlans = FinishedPlans()) {
        self.keyState = keyState
        self.instance = instance
        self.id = id
        self.finished = finished
        unpacked = Tables(StartLedger(app: keyState.account.app, instance: instance))
    }

    // MARK: Tables

    var ledger: StartLedger {
        @inline(__always) _read { yield tables.ledger }
        @inline(__always) _modify { yield &tables.ledger }
    }
    var pages: StartPages {
        @inline(__always) _read { yield tables.pages }
        @inline(__always) _modify { yield &tables.pages }
    }
    /// Since when each phone's lists have lacked its card, by position in `ledger`, for the devices whose start is to
    /// be repeated.
    var missingSince: LargeMap<Int, WallTime> {
        @inline(__always) _read { yield tables.missingSince }
        @inline(__always) _modify { yield &tables.missingSince }
    }
    /// The generation of each card that had an update token while its renewal waited for the next event, by position in
    /// `ledger`. That event can cost it the token, if iOS has ended the card meanwhile.
    var heldRenewals: LargeMap<Int, UInt16> {
        @inline(__always) _read { yield tables.heldRenewals }
        @inline(__always) _modify { yield &tables.heldRenewals }
    }
    /// The records that phones have left for other names.
    var moves: LargeMap<Int, CardHolders.Move> {
        @inline(__always) _read { yield tables.moves }
        @inline(__always) _modify { yield &tables.moves }
    }
    var uncommittedMoves: UncommittedMoves {
        @inline(__always) _read { yield tables.uncommittedMoves }
        @inline(__always) _modify { yield &tables.uncommittedMoves }
    }
    /// The instance's starts, by the hash of their event ID (`EventID.mark`). Each refers back to this `StartPlan`, a
    /// cycle that `StartRecords.remove` breaks.
    var requests: LargeMap<UInt64, StartRequest> {
        @inline(__always) _read { yield tables.requests }
        @inline(__always) _modify { yield &tables.requests }
    }
    var attempts: LargeMap<Token, Attempt> {
        @inline(__always) _read { yield tables.attempts }
        @inline(__always) _modify { yield &tables.attempts }
    }
    /// The number of `attempts` for each provider.
    var attemptCounts: ByProvider<Int> {
        @inline(__always) _read { yield tables.attemptCounts }
        @inline(__always) _modify { yield &tables.attemptCounts }
    }

    @inline(__always) private var tables: Tables { unpacked ?? unpack() }

    var isPacked: Bool { unpacked == nil }
    /// These three leave a plan packed, for loops over all plans.
    var ids: IDFilter { unpacked.map { knownIDs.union($0.ledger.ids) } ?? knownIDs }
    var recordCount: Int { packed?.count ?? ledger.count }
    var hasCards: Bool { packed?.hasCards ?? ledger.hasCards }

    /// Call it for each new start. Anyone may follow a topic.
    func noteIDs(of targets: StartTargets) {
        guard targets.topics.isEmpty else { return knownIDs = .everyone }
        for recipient in targets.recipients {
            knownIDs.insert(recipient.user)
            knownIDs.insert(recipient.device)
        }
    }

    /// Has the plan packed at the end of this turn, if its activity has ended and it is small.
    func packSoon() { if keyState.hasEnded { finished.add(self) } }

    func pack() {
        guard let tables = unpacked, tables.areSmall, tables.requests.entry(at: 0).value === anchor else { return }
        knownIDs = ids
        packed = tables.ledger.packed
        unpacked = nil
    }

    private func unpack() -> Tables {
        let tables = Tables(StartLedger(app: keyState.account.app, instance: instance))
        unpacked = tables
        if let records = packed.take() { tables.ledger.append(records) }
        if let anchor { tables.requests.updateValue(anchor, forKey: anchor.storedEvent.record.eventMark) }
        packSoon()
        return tables
    }

    // MARK: Queries

    /// Whether every device that was sent a start has a record in `ledger`. After a restore, some may be missing.
    var hasAllRecords: Bool { anchor.map { !$0.storedEvent.isRetired || $0.isCancelled } ?? false }

    /// The first start and about the latest `count` others, for work that must not grow with the activity.
    func someRequests(_ count: Int = 1_000) -> [StartRequest] {
        let latest: [StartRequest] = (0..<requests.count).suffix(count).map { requests.entry(at: $0).value }
        return [anchor].compactMap(\.self) + latest.filter { $0 !== anchor }
    }

    func hasEnded(now: Moment) -> Bool { !isCurrent || keyState.hasEnded && keyState.newest?.isDue(now: now) == true }

    /// Do not keep the result while a record changes, which would copy the ledger.
    var holders: CardHolders { CardHolders(ledger: ledger, moves: moves) }

    /// Whether a start adds to this instance although its end is scheduled. A start for the same single user begins
    /// the next instance instead.
    func isJoined(by event: PublishInput, now: Moment) -> Bool {
        guard let audience = event.audience, let anchor, keyState.hasEnded, !hasEnded(now: now), !event.begins,
            event.fits(instance: instance)
        else { return false }
        let isForSameSingleUser: Bool = anchor.isSingle && audience.user == anchor.options.user
        var hasOtherStarts: Bool { requests.all.contains { $0.value !== anchor && !$0.value.isCancelled } }
        return !isForSameSingleUser || anchor.storedEvent.isLost || hasOtherStarts
    }

    func policy(_ settings: OwnerSettings) -> CardPolicy? {
        let policy: CardPolicy? = settings.cardPolicies[keyState.account.app]
        return isLasting ? policy?.renewing : policy
    }

    var funnel: StartFunnel? {
        guard anchor != nil || ledger.totals.contains(where: { $0.status.state != .dismissed }) else { return nil }
        var funnel: StartFunnel = counts
        funnel.isInProgress = !attempts.isEmpty || requests.all.contains { !$0.value.outcome.isFinal }
        funnel.topics = Set(requests.all.filter { !$0.value.isCancelled }.flatMap(\.value.targets.topics)).sorted {
            $0.lexicographicallyPrecedes($1)
        }
        funnel.channelID = keyState.channel(of: instance, isMuted: false)?.destination.address
        return funnel
    }

    /// How many devices are at each stage of being started. Unlike `funnel`, it does not scan `requests`, and so lacks
    /// the topics and the channel.
    var counts: StartFunnel {
        var funnel = StartFunnel()
        funnel.isInProgress = !attempts.isEmpty
        funnel.noChannel = noChannel
        funnel.targeted = unrecordedCount
        if unrecordedCount > 0 { funnel.failed[StartLimit.records.rawValue] = unrecordedCount }
        for (status, count) in ledger.totals where !status.marks.contains(.elsewhere) {
            funnel.targeted += count
            let state = status.state
            let marks = status.marks
            // A device may report a dismissal without ever having been in the audience.
            if state == .dismissed, marks.isEmpty { funnel.targeted -= count }
            if marks.contains(.sent) { funnel.sent += count }
            if marks.contains(.accepted) { funnel.accepted += count }
            if marks.contains([.accepted, .onChannel]) { funnel.onChannel += count }
            if marks.contains([.accepted, .subscribedByStart]) { funnel.onAndroid += count }
            if marks.contains(.tokenReported) { funnel.tokenReported += count }
            if state == .dismissed { funnel.dismissed += count }
            if state == .unknown || state == .overdue && !marks.contains(.accepted) { funnel.unknown += count }
            if state.hasFailed {
                funnel.failed[status.reason.isEmpty ? state.name : status.reason, default: 0] += count
            }
        }
        return funnel
    }
}
