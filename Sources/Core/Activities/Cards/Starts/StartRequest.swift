import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// One published start. Its *first pass* goes through its audience once and decides its receipt. After that it stays
/// open for devices that come late.
///
/// A closed request never reopens, although cards may still be repeated and renewed with its attributes. It gets one
/// final receipt, even if a late device then changes its outcome to `apnsAccepted`.
final class StartRequest {
    /// What the start waits for in `StartQueue`.
    enum Wait: Equatable {
        /// It is not queued, until a lane's report or a newly matching device wakes it.
        case idle
        case turn
        case timer(Delay)
        case budget(keyHandle: UInt64)
    }

    /// What a packed start reads from its row again, or no longer needs.
    private final class Details {
        let event: StoredEvent
        var options: StartAudience
        var targets: StartTargets
        var walks = ByProvider<AudienceWalk>(AudienceWalk.init)
        var windows: ByProvider<StartWindow> = ByProvider { _ in StartWindow() }

        init(_ event: StoredEvent, _ options: StartAudience, _ targets: StartTargets) {
            self.event = event
            self.options = options
            self.targets = targets
        }
    }

    let plan: StartPlan
    private var unpacked: Details?
    /// The start's own row, which the shard's table shares.
    var row: RowContent?
    /// False if only the activity's newest record holds the start, as before an import has read its `audience` line.
    var hasOwnRow: Bool { row != nil }
    private var packedTally = Tally()
    /// Whether the published payload already says whether the card gets a channel or an update token.
    let choosesSubscription: Bool
    private var fitsLabel: Bool?
    /// How many devices had a record when the start adopted an update's alert. That update's own fallback reaches them.
    private(set) var recordsNotifiedByUpdate: Int = 0
    /// `StartTime.number` of its producer, by which the hourly limit counts.
    let producer: UInt32
    var channelsMax: Int = .max
    /// When this node loaded or imported the start; nil if it was published here.
    var loadedAt: WallTime?
    /// Whether a former owner's broadcast of the start's alert may still have been on its way at `loadedAt`.
    var mayCrossBroadcast: Bool = false
    var wait: Wait = .idle
    var isWatched: Bool = false
    /// Whether its run has ended before its first pass, which goes on only to deliver the alert (`mayFinish`).
    var isFinishing: Bool = false
    /// How many starts have come back from a backoff. The metrics do not count their next offers as further starts.
    var parkedCount: Int = 0
    var lastProvider: PushProvider = .apns
    var outcome: EventOutcome = .accepted
    /// Why no further device is started; nil while the start still takes new devices.
    var closure: EventOutcome?
    /// The outcome that the start gets if it sends no push itself, judging by the records of the devices that it has
    /// skipped; nil if they suggest none. It becomes `apnsAccepted` as soon as any push is accepted.
    private(set) var finding: EventOutcome?
    /// How many devices `StartLimit.records` has refused since this owner loaded the start.
    private(set) var unrecordedCount: Int = 0

    init(_ event: StoredEvent, options: StartAudience, targets: StartTargets?, in plan: StartPlan) {
        self.plan = plan
        unpacked = Details(event, options, targets ?? StartTargets(options))
        choosesSubscription = options.followsChannel || StartPayload.choosesSubscription(Array(event.record.payload))
        producer = StartTime.number(of: event.record.producer)
    }

    var storedEvent: StoredEvent { details.event }
    var options: StartAudience { details.options }
    var targets: StartTargets { details.targets }
    /// How far the start has got through its audience, for each provider, so that one that is slow or down does not
    /// hold up the other.
    var walks: ByProvider<AudienceWalk> {
        _read { yield details.walks }
        _modify { yield &details.walks }
    }
    var windows: ByProvider<StartWindow> {
        _read { yield details.windows }
        _modify { yield &details.windows }
    }

    // MARK: Packing

    private var details: Details { unpacked ?? unpack() }

    var isPacked: Bool { unpacked == nil }

    /// Whether the start is for one user, will send nothing more, and is stored as it is.
    var isFinished: Bool {
        guard !isPacked else { return true }
        let isOver: Bool = closure != nil && outcome.isFinal && plan.attempts.isEmpty && storedEvent.inLanes == 0
        guard isSingle, isOver, keyState.storedEvent(originalSequence: storedEvent.originalSequence) == nil else {
            return false
        }
        return row?.value.flatMap { StartRequestRow($0) }?.record == storedEvent.record
    }

    /// Call it only if `isFinished`.
    func pack() {
        packedTally = storedEvent.tally
        unpacked = nil
    }

    private func unpack() -> Details {
        guard let stored = row?.value.flatMap({ StartRequestRow($0) }), let record = stored.record,
            let options = StartAudience(packed: record.audience)
        else { preconditionFailure("a start was packed without a readable row") }
        let event = StoredEvent(loaded: record, keyHandle: keyState.keyHandles.current)
        event.restoreSettled(packedTally)
        let details = Details(event, options, stored.targets)
        unpacked = details
        plan.packSoon()
        return details
    }

    // MARK: Progress

    /// Notes a device that gets no start, because there is no room for its `CardRecord`.
    func skipUnrecorded(isFirstPass: Bool) {
        skip(CardRecord(.failed(.limited)))
        guard isFirstPass || unrecordedCount == 0 else { return }
        unrecordedCount += 1
        plan.unrecordedCount += 1
    }

    var keyState: KeyState { plan.keyState }
    var hasTopics: Bool { !targets.topics.isEmpty }
    var wantsChannel: Bool { hasTopics && !choosesSubscription }
    /// From when a device's report of a card that its app has started is of a card on one of the instance's channels;
    /// nil if the instance has none. An app can know the automatic channel only after the first start.
    var channelCardsSince: WallTime? {
        if let since = options.channelCardsSince { return since }
        let hasChannel: Bool = keyState.subscribers.channels.contains { $0.instance == plan.instance }
        return hasChannel ? plan.anchor?.dueAt : nil
    }

    /// Into how many parts the activity is split, counting the activity itself; 1 if it is not split.
    var partCount: Int { 1 + (keyState.share?.split.shards.count ?? 0) }
    /// When its partition was created; nil unless that was well after the start was due.
    var lateSplitAt: WallTime? {
        guard keyState.stem.isOfPartition, let time = (keyState.share?.split.id).map(WallTime.init(milliseconds:))
        else { return nil }
        return hasTopics && time > dueAt + Tolerance.lateSplit ? time : nil
    }
    /// Whether it names a single user or device. Its `EventRecord` then holds that name too.
    var isSingle: Bool { !options.user.isEmpty || !options.device.isEmpty }

    /// The activity's latest update or, if it has had none, this start.
    var latestState: StoredEvent { keyState.current.flatMap { $0.record.event == .update ? $0 : nil } ?? storedEvent }

    /// Whether the start fits into a push with its `CardLabel`, if need be without a default stale date.
    func hasRoomForLabel(under policy: CardPolicy) -> Bool {
        if let fitsLabel { return fitsLabel }
        func fits(_ payload: [UInt8]) -> Bool {
            CardLabel.fits(payload, activity: keyState.key.name, targets: targets, attribute: policy.attribute)
        }
        let record: EventRecord = storedEvent.record
        let hasRoom: Bool = fits(Array(record.payload)) || StaleDate.removingDefault(from: record).map(fits) == true
        fitsLabel = hasRoom
        return hasRoom
    }

    /// Whether it has an alert that shows something, unlike the start of a `put` without one.
    var hasAlert: Bool { storedEvent.alert.map { $0 != CardLabel.emptyAlert } ?? false }

    /// Whether an event after it has an alert without `fallback`.
    var hasLaterAlertForCards: Bool {
        [keyState.lateAlert?.event, keyState.protected, keyState.newest].compactMap(\.self).contains {
            $0.record.layout.hasAlert && !$0.isStart && !$0.record.flags.contains(.fallback)
                && !$0.precedes(start: storedEvent)
        }
    }

    /// When the start is due to be sent.
    var dueAt: WallTime { storedEvent.record.dueAtMilliseconds }
    var state: FutureState { storedEvent.record.state(isSettled: outcome.isFinal) }
    /// Whether it was cancelled or replaced before its time. It is kept only so that a retry does not bring it back.
    var isCancelled: Bool { outcome == .superseded && state == .cancelled }

    var reportedOutcome: EventOutcome { !outcome.isFinal && storedEvent.isDeferred ? .deferred : outcome }

    var isInPass: Bool { walks[.apns].isInPass || walks[.fcm].isInPass }

    /// Whether the start has devices of this provider left, and its `StartWindow` lets more be sent.
    func canAdvance(_ provider: PushProvider) -> Bool { walks[provider].hasMore && windows[provider].room > 0 }

    func resetWalks() { walks = ByProvider(AudienceWalk.init) }

    /// Replaces the start's recipients with a subset, and restarts the walk through its audience.
    func narrow(to recipients: [StartTargets.Recipient]) {
        details.targets.recipients = recipients
        resetWalks()
        details.options.user = []
        details.options.device = []
        storedEvent.narrowAudience(to: options)
    }

    /// Whether it is open, and has not begun to go through its audience.
    var isUnsent: Bool { closure == nil && !outcome.isFinal && !walks[.apns].hasBegun && !walks[.fcm].hasBegun }

    func adoptAlert(of update: StoredEvent, in payload: StartPayload) {
        details.options.fallback = update.record.flags.contains(.fallback)
        recordsNotifiedByUpdate = plan.ledger.count
        storedEvent.adoptAlert(of: update, in: payload, options: options)
    }

    /// Notes that APNs or FCM has accepted one of this start's pushes, even if only that of a device which joined late.
    func noteAccepted() { finding = .apnsAccepted }

    /// Notes that a device gets no start because of its `CardRecord`, which decides the outcome if no other device gets
    /// one.
    func skip(_ record: CardRecord) {
        let hasFailed: Bool = record.phase.failure != nil
        if storedEvent.acceptedHereAt == nil, record.marks.contains(.sent), record.since >= dueAt, !hasFailed {
            // A former owner has sent this start, unless the card was closed first: its own row does not say which.
            let isAccepted: Bool =
                record.marks.contains(.accepted) && ![.dismissed, .ended].contains(record.phase.state)
            if finding != .apnsAccepted { finding = isAccepted ? .apnsAccepted : .unknown }
        } else if hasFailed || record.phase.state == .dismissed || record.phase.state == .ended {
            finding = finding ?? .failed(reason: record.phase.state.name)
        } else if record.phase != .sending || storedEvent.inLanes == 0 {
            // This start's own push is no running card: the lane's report says what became of it.
            storedEvent.noteFoundRunning()
        }
    }
}
