package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
package import CarillonPrimitives
package import CarillonRows
import LiveActivity
package import Wire

/// A key's `RunRecord`, and what belongs to it but is not worth a write.
final class RunState {
    /// The key and value of the row, which the shard's table shares.
    let row: [UInt8]
    /// The highest clock revision of the calls that have changed nothing since the row was written.
    var clockRevision: Int64?
    /// When failed starts were last looked for.
    var startsCheckedAt: BootTime?

    init(row: [UInt8], startsCheckedAt: BootTime? = nil) {
        self.row = row
        self.startsCheckedAt = startsCheckedAt
    }
}

/// The run before the latest, and its last payload. It is not stored.
final class FormerRun {
    /// Nil if it had no name.
    let run: UInt64?
    let instance: UInt32
    let payload: [UInt8]

    init(run: UInt64?, instance: UInt32, payload: [UInt8]) {
        self.run = run
        self.instance = instance
        self.payload = payload
    }
}

/// The runs of a key that `put` serves, and the cards that wait for the next one.
extension KeyState {
    private static let failedStartsMilliseconds: Int64 = 300_000
    private static let unclaimedEndID: [UInt8] = Array("carillon-unclaimed-end".utf8)

    /// The memory as it is stored; nil if the key has none.
    package var runRecord: RunRecord? { runs.flatMap { RunRecord(stored: $0.row.dropFirst(stem.bytes.count)) } }

    /// The memory of the newest instance, with its highest revision from any source.
    package var runMemory: RunMemory { runMemory(for: nil) }

    /// The same, as a `put` or an `end` sees it.
    package func runMemory(for call: PutDigest?) -> RunMemory {
        var memory: RunMemory =
            runRecord.map { RunMemory($0, newestDueAt: newestDueAt, call: call) } ?? RunMemory(instance: instance)
        if memory.instance == instance {
            memory.raiseRevision(to: runs?.clockRevision)
        } else {
            memory = memory.forNextRun(in: instance)
        }
        memory.raiseRevision(to: newest?.record.revision)
        if let call { memory.adoptSpelling(of: call) }
        return memory
    }

    /// When the newest event was due; 0 before the first.
    var newestDueAt: WallTime { newest?.record.dueAtMilliseconds ?? .zero }

    package var hasRunMemory: Bool { runs != nil }

    /// Whether `put` serves the newest instance.
    package var usesPut: Bool { hasRunMemory && runMemory.usesPut }

    /// Replaces the memory. Returns the row or deletion to write; nil if the key neither had nor gets one.
    package func setRunRecord(_ record: RunRecord?) -> RowContent? {
        guard record != nil || runs != nil else { return nil }
        let row: RowContent = row(.runs, record?.stored)
        runs = record == nil ? nil : RunState(row: row.bytes, startsCheckedAt: runs?.startsCheckedAt)
        return row
    }

    /// Loads the row of a `RunRecord`, which must be well-formed. It is ignored if the key has no event.
    package func restore(runs row: RowContent) {
        if newest != nil { runs = RunState(row: row.bytes) }
    }

    package func runPhase(_ memory: RunMemory, now: Moment) -> RunPhase {
        guard let newest else { return .unused }
        guard hasEnded, scheduledEnd(now: now) == nil else {
            return .open(isShown: !hasEnded && !newest.isExpired(now: now))
        }
        let end = RunPhase.End(
            at: newest.record.dueAtMilliseconds, isSent: !newest.isRetired, isAdmins: newest.isAdminEnd)
        return RunPhase(after: end, isAutomatic: wasEndedForIdleness, closure: memory.closure)
    }

    /// Whether an admin or the automatic end has ended the run, and neither its backend nor a reset has closed it
    /// since.
    package var isCutShort: Bool {
        (newest?.isAdminEnd == true || wasEndedForIdleness) && runMemory.closure == .byEvent
    }

    package var dispute: Dispute? { calls?.dispute }

    /// Whether the backend has tried to end the latest run. An end that names another run says nothing about this one.
    package var hasUnappliedEnd: Bool { calls?.unappliedEnd.map { $0.cause != .otherRun } ?? false }

    /// Whether an event with an alert still waits, as during a pause. A former owner may have sent one with an intent.
    package var hasUnsentAlert: Bool {
        [protected, newest].compactMap(\.self).contains {
            $0.record.layout.hasAlert && !$0.isReleased && !$0.isSettled && !hasIntent(for: $0)
        }
    }

    package func changeCalls<Result>(_ change: (inout CallHistory) -> Result) -> Result {
        var history: CallHistory = calls ?? CallHistory()
        defer { calls = history }
        return change(&history)
    }

    /// Has a retry of the event that was just accepted recognized by this `PublishInput.callHash`.
    package func identifyNewest(by hash: UInt16) { recent.setLastContent(hash) }

    /// Forgets the revision and the IDs in the newest record, which must then be written.
    package func forgetCalls() {
        clearRevision()
        recent.forgetIDs()
        let unappliedEnd: Dispute? = calls?.unappliedEnd
        calls = nil
        silencedEventID = nil
        if let unappliedEnd {
            changeCalls { $0.record(unappliedEnd, now: WallTime(milliseconds: unappliedEnd.lastAt)) }
        }
    }

    package func raiseClockRevision(to revision: Int64) { runs?.clockRevision = revision }

    /// Lets a new run in the same instance number its revisions anew. Its first event must follow in this turn.
    package func clearRevision() { newest?.record.fields.revision = nil }

    /// Whether it is time to look for failed starts again. If so, the next time counts from now.
    package func beginsCheckOfStarts(now: Moment) -> Bool {
        if let last = runs?.startsCheckedAt, now.boot - last < Self.failedStartsMilliseconds {
            return false
        }
        postponeCheckOfStarts(now: now)
        return true
    }

    package func postponeCheckOfStarts(now: Moment) { runs?.startsCheckedAt = now.boot }

    /// Gives an admitted end without a state the latest one. An iPhone may ignore it otherwise, and it may replace that
    /// update before it is sent.
    package func addShownState(to end: inout PublishInput, now: Moment) {
        let kind: RequestKind = isChannel ? .broadcast : .device
        guard let shown = current, shown.isDue(now: now), !shown.isExpired(now: now), isForAllCards(shown),
            let full = TimelinePayload(entry: end.payload, newest: Array(shown.record.payload), kind: kind),
            !full.droppedAlert, full.bytes != end.payload
        else { return }
        // A retry is recognized by the payload as its caller wrote it.
        var lifecycle = StoredLifecycle()
        lifecycle.payloadHash = RecentEvents.content(of: end.payload, end.layout)
        end.payload = full.bytes
        end.layout = full.layout
        end.storedLifecycle = end.storedLifecycle ?? lifecycle
    }

    /// Until the first update, each start's cards show that start's own state, which other users must not get.
    func isForAllCards(_ state: StoredEvent) -> Bool { !state.hasLaterStarts }

    // MARK: Tokens that name their run

    package func knownRuns(now: Moment) -> KnownRuns {
        guard stem.isOfPartition else {
            let memory: RunMemory = runMemory
            return KnownRuns(memory, hasLapsed: runPhase(memory, now: now) == .lapsed)
        }
        // A partition may begin an instance before it hears which run that is, and must not guess.
        return runRecord?.instance == instance ? KnownRuns(runMemory, hasLapsed: false) : KnownRuns()
    }

    /// Whether the subscriber names its run, and the event is of another run of the newest instance.
    package func isForOtherRun(_ event: StoredEvent, than subscriber: Subscriber) -> Bool {
        let isMarked: Bool = event === protected && event.isOfFormerRun
        guard isMarked || event.record.run != nil && !isApart(event), let run = (subscriber as? TokenEntry)?.row.run
        else { return false }
        return event.record.run == nil || event.record.isOfOtherRun(than: run)
    }

    /// Whether a later instance or run than the token's has begun.
    package func hasOutlived(_ token: TokenRow) -> Bool {
        guard let newest else { return false }
        return token.instance < instance || token.instance == instance && newest.record.isOfOtherRun(than: token.run)
    }

    /// The earlier instance whose end is still being delivered.
    package var endingInstance: UInt32? { protected.flatMap { $0.isEnd ? $0.record.instance : nil } }

    /// Keeps the run's last state for its late tokens, because an iPhone may ignore an end without one. Call it before
    /// the next instance or run begins.
    package func keepLastStateOfRun(now: Moment) {
        formerRun = nil
        guard !isChannel, let newest, newest.isDue(now: now) else { return }
        let run: UInt64? = hasRunMemory ? knownRuns(now: now).latest.run : nil
        formerRun = FormerRun(run: run, instance: instance, payload: newest.record.payloadCopy)
    }

    /// Call it when the next run takes over the instance. Its cards must get nothing of the former run.
    package func forgetFormerRunInPlace() {
        stateBeforePause = nil
        lateAlert = nil
    }

    /// The last payload of the suspended or the previous run, if that certainly is the token's. A partition may have
    /// missed a run.
    package func lastPayload(ofFormerRunOf token: TokenRow, now: Moment) -> [UInt8]? {
        let runs: KnownRuns = knownRuns(now: now)
        guard let run = token.run else {
            guard let formerRun, formerRun.instance < instance else { return nil }
            if token.instance != TokenPlacement.noInstance {
                return formerRun.instance == token.instance ? formerRun.payload : nil
            }
            // Named runs may share an instance, so its number alone does not tell whose state that is.
            let isOnlyRun: Bool = formerRun.run == nil && runs.finished.isEmpty
            return isOnlyRun && formerRun.instance == token.label?.instance ? formerRun.payload : nil
        }
        if runs.latest == .suspended(run), let newest, newest.isDue(now: now) { return Array(newest.record.payload) }
        guard let formerRun, formerRun.run == run else { return nil }
        return runs.finished.last == run || runs.latest.run == run ? formerRun.payload : nil
    }

    // MARK: Waiting cards

    /// Whether a card that the app starts now is kept for the next run, instead of getting the last one's end.
    package func awaitsNextRun(now: Moment) -> Bool { keepsCardsForNextRun && scheduledEnd(now: now) == nil }

    private var keepsCardsForNextRun: Bool { hasEnded && instance < .max && (usesPut || hasProvisionalEnd) }

    /// The tokens of this key that wait for a run, whether they name it or take the next.
    package var waitingTokens: [TokenEntry] {
        let next: [Subscriber] = hasEnded && instance < .max ? subscribers.tokens(of: instance + 1) : []
        return (subscribers.awaitingRuns + next).compactMap { $0 as? TokenEntry }
    }

    /// How many cards of the previous instance still lack its end.
    package var endingTokenCount: Int {
        guard let protected, protected.isEnd, isApart(protected), !protected.isSettled else { return 0 }
        return subscribers.tokenCount(of: protected.record.instance)
    }

    /// The cards that wait for the next run, with those that partitions have reported; nil if there are none.
    package var waitingCards: WaitingCardTimes? {
        guard keepsCardsForNextRun else { return nil }
        let next: UInt32 = instance + 1
        let others: WaitingCardTimes? = share?.others.waitingCards.flatMap { $0.instance == next ? $0 : nil }
        let own: [Subscriber] = subscribers.tokens(of: next)
        guard let first = own.first as? TokenEntry, let last = own.last as? TokenEntry else { return others }
        return WaitingCardTimes(
            instance: next, first: first.followsSinceMilliseconds, last: last.followsSinceMilliseconds
        ).merged(with: others)
    }

    /// When this key ends the waiting cards. A partition gets that end from its activity.
    var waitingCardsEndMilliseconds: WallTime? { stem.isOfPartition ? nil : waitingCards?.endMilliseconds }

    /// Builds the end for cards that no run has claimed: the last run's, without its alert, in the next instance.
    package func makeEndForWaitingCards(now: Moment) -> PublishInput? {
        guard let end = newest, hasEnded else { return nil }
        let silent: TimelinePayload? = TimelinePayload(
            entry: Array(end.record.payload), newest: nil, kind: .device, keepsAlert: false)
        let dismissal = DismissalPayload(state: nil, nowSeconds: now.wallSeconds)
        var event = PublishInput(
            ownEnd: wasEndedForIdleness ? end.record.eventID : Self.unclaimedEndID,
            payload: silent?.bytes ?? dismissal.bytes,
            layout: silent?.layout ?? dismissal.layout, producer: end.record.producer, app: account.app, key: key)
        event.begins = true
        if hasProvisionalEnd { passIdleTime(to: &event) }
        return event
    }
}
