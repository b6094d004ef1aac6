import CarillonActivityTypes
import CarillonCards
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// The ordinary events that carry out one `put` or `end`, and what its key remembers afterwards.
struct PutPlan {
    var result: PutReport.Result
    var memory: RunMemory
    /// The update or end; nil if the cards need none.
    var event: PublishInput?
    /// The start for the audience's new names, which follows `event`.
    var start: PublishInput?
    /// Whether a new run takes the place of an open one, and keeps its cards.
    var keepsCards: Bool = false
    /// The channel that the run begins to use with this call.
    var newChannel: Key?
    /// False if a resumed run only gets its channel back, which it does once that is free.
    var needsChannel: Bool = true
    /// Where the run's scheduled starts move; nil if they stay.
    var movedStart: WallTime?
    /// Until when `event` waits for `min_interval_s`.
    var pacedUntil: WallTime?
    var warnings: [Fault] = []
    var omission: Omission?

    var changesOnlyMemory: Bool { event == nil && start == nil && newChannel == nil && movedStart == nil }
}

/// Turns the decision of `PutRules` about one call into a `PutPlan`. It changes no event or row.
struct PutPlanner {
    /// The payload of an audience that gets no cards. It is stored, but never sent.
    private static let cardlessStart: [UInt8] = Array(
        #"{"aps":{"event":"start","content-state":{},"attributes-type":"","attributes":{}}}"#.utf8)
    private static let statelessUpdate: [UInt8] = Array(#"{"aps":{"event":"update"}}"#.utf8)

    let context: OwnerContext
    let events: EventLayer
    let cards: CardLayer
    let input: PutInput
    let keyState: KeyState?
    let rules: PutRules
    let splits: SplitActivities
    /// When the call came to this owner.
    let since: BootTime

    var call: PutDigest { input.call.digest }
    var now: WallTime { context.now.wall }

    func plan() throws(PutRefusal) -> PutPlan {
        let memory: RunMemory = rules.memory
        guard input.event.event != .end else { return try planEnd(rules.decideEnd()) }
        let hasWaitingCards: Bool = keyState?.waitingCards != nil
        var plan: PutPlan =
            switch rules.decidePut(timelineEnd: input.timelineEnd, hasWaitingCards: hasWaitingCards) {
            case .refuse(let refusal): throw refusal
            case .open(let succession): try planOpening(succession, after: memory)
            case .openForWaitingCards(let time): try planOpeningForWaitingCards(after: memory, endedAt: time)
            case .update: try planUpdate(memory)
            case .skip: try planRepeat(memory)
            }
        plan.memory.usesPut = true
        if call.run != 0 { plan.memory.run = call.run }
        plan.memory.raiseRevision(to: input.event.revision)
        noteAudience(in: &plan)
        try planChannel(in: &plan)
        assert(!plan.memory.pastRuns.contains(call.run), "an accepted put names a run that is over")
        assert(plan.result != .opened || plan.memory.closure == .byEvent, "a new run has the end of the last one")
        return plan
    }

    /// The plan of a retry that adds a channel or names, or that returns to an earlier `start_at_ms`. The start for new
    /// names carries the current state. Nil if it does none of these.
    func planRetry() throws(PutRefusal) -> PutPlan? {
        guard rules.letsRetryAddNames else { return nil }
        var plan = PutPlan(result: .unchanged, memory: rules.memory)
        if rules.letsRetryMoveStart {
            try planStartTime(in: &plan)
            try planChannel(in: &plan)
            plan.memory.raiseRevision(to: input.event.revision)
        }
        if !rules.memory.hasStartedAudience(of: call), let audience = input.audience,
            !rules.memory.holdsAudience(of: call, now: now), case let names = newNames(in: audience), !names.isEmpty
        {
            plan.result = .updated
            try addStart(for: names, alerts: input.hasAlert && call.content == rules.memory.content, to: &plan)
            noteAudience(in: &plan)
        }
        return plan.result == .unchanged ? nil : plan
    }

    private func noteAudience(in plan: inout PutPlan) {
        if input.hasFallback, input.audience != nil, !call.startsCards { plan.memory.notifiesUsers = true }
        if call.startsCards, plan.memory.attributesType == 0 {
            plan.memory.attributes = call.attributes
            plan.memory.attributesType = call.attributesType
        }
        if call.startsCards, call.attributes != plan.memory.attributes {
            plan.warnings.append(Fault(.attributesChanged, at: "attributes"))
        }
    }

    // MARK: Put

    private func planOpening(_ succession: PutRules.Succession, after former: RunMemory) throws(PutRefusal) -> PutPlan {
        var former: RunMemory = former
        if succession != .resumes, rules.phase.isOpen || keyState?.isCutShort == true { former.markReplaced() }
        // `PutHandler` sets the instance once the event has been checked.
        let memory: RunMemory =
            succession == .resumes ? former.forResumedRun(in: former.instance) : former.forNextRun(in: former.instance)
        var plan = PutPlan(result: .opened, memory: memory, keepsCards: succession == .keepsCards)
        plan.memory.grownAt = now
        if plan.keepsCards {
            plan.memory.attributes = former.attributes
            plan.memory.attributesType = former.attributesType
            plan.memory.audience = former.audience
            plan.memory.notifiesUsers = former.notifiesUsers
        }
        var update: PublishInput = makeUpdate(remembering: &plan.memory)
        update.begins = true
        update.replaces = succession == .replaces
        // The start notifies the devices that get no card.
        if call.startsCards { update.wantsFallback = false }
        plan.event = update
        try planStartTime(in: &plan)
        if let audience = input.audience {
            let names: StartTargets = plan.keepsCards ? newNames(in: audience) : audience
            try addStart(for: names, alerts: update.layout.hasAlert, to: &plan)
        }
        if call.startsCards, context.settings.cardPolicies[update.app] == nil {
            plan.warnings.append(Fault(.notRenewed, at: "attributes"))
        }
        return plan
    }

    private func planOpeningForWaitingCards(after former: RunMemory, endedAt: WallTime) throws(PutRefusal) -> PutPlan {
        var plan: PutPlan = try planOpening(.follows, after: former)
        // A call for other people is no repeat, whatever it shows.
        guard let keyState, let audience = input.audience,
            former.hasStartedAudience(of: call) || cards.hasNamed(audience, in: keyState)
        else { return plan }
        plan.start = nil
        plan.memory.audience = .held(call.audience, formerRunEndedAt: endedAt)
        return plan
    }

    private func planUpdate(_ memory: RunMemory) throws(PutRefusal) -> PutPlan {
        var plan = PutPlan(result: .updated, memory: memory)
        if !memory.usesPut {
            plan.memory.grownAt = now
            plan.memory.alert = alertOfNewestEvent
        }
        let changesAlert: Bool = call.alert != plan.memory.alert
        let update: PublishInput = makeUpdate(remembering: &plan.memory)
        let isSilent: Bool = !update.layout.hasAlert
        if changesAlert, isSilent, memory.content != 0, isShownAlready(update) {
            plan = try planRepeat(plan.memory)
        } else {
            plan.event = update
            if isSilent { plan.pacedUntil = endOfPace }
            try planStartTime(in: &plan)
            if let warning = sizeWarning(about: update) { plan.warnings.append(warning) }
            try serveAudience(in: &plan)
        }
        // With an `alert_id`, the backend has said itself which alerts are the same.
        if input.hasAlert, isSilent, call.alertID == 0 { plan.omission = .repeatedAlert }
        return plan
    }

    /// A card holds its first attributes and the state within one limit. The gateway checks a call that has both.
    private func sizeWarning(about update: PublishInput) -> Fault? {
        let limit: Int = PayloadInspector.activityBytesMax
        guard !call.startsCards, let start = keyState.flatMap(cards.firstStart),
            start.payload.count + update.payload.count > limit
        else { return nil }
        let attributes: [UInt8] = field("attributes", in: start.payloadCopy) ?? []
        let state: [UInt8] = field("content-state", in: update.payload) ?? []
        let total: Int = attributes.count + state.count
        guard total > limit else { return nil }
        let detail: String = "state and the attributes of the cards total \(total) bytes; the limit is \(limit)"
        return Fault(.contentStateTooLarge, detail, at: "state")
    }

    /// Whether a silent update would give the cards nothing that the newest event has not.
    private func isShownAlready(_ update: PublishInput) -> Bool {
        guard rules.phase == .open(isShown: true), update.timeline?.isEmpty != false, keyState?.timelineBytes == 0,
            let newest = keyState?.newest?.record, newest.event == .update
        else { return false }
        // As of the newest event's time, the same settings give the same dates.
        let policy = LifecyclePolicy(
            defaults: context.settings.lifecycles[update.app] ?? LifecycleOptions(),
            idle: IdlePolicy(for: update, context: context), now: newest.acceptedAtMilliseconds)
        guard case .success(let dated) = policy.apply(to: update),
            let shown = TimelinePayload(entry: newest.payloadCopy, newest: nil, kind: .device, keepsAlert: false)
        else { return false }
        let planned: StoredLifecycle? = dated.storedLifecycle
        let stored: StoredLifecycle = newest.lifecycle ?? StoredLifecycle()
        return planned?.idleEndSeconds == stored.idleEndSeconds
            && planned?.dismissAfterSeconds == stored.dismissAfterSeconds
            && StableHash.of(json: dated.payload) == StableHash.of(json: shown.bytes)
    }

    /// For the first `put` of a run that ordinary events have served so far, the newest of them is the previous call.
    private var alertOfNewestEvent: UInt64 {
        guard let newest = keyState?.newest, newest.isDue(now: context.now), !newest.isCancelled else { return 0 }
        let hash = AlertHash(of: newest.alert)
        return hash.shown == call.alert || hash.shown == call.otherSpelling?.alert ? call.alert : hash.written
    }

    private func planRepeat(_ memory: RunMemory) throws(PutRefusal) -> PutPlan {
        var plan = PutPlan(result: .unchanged, memory: memory)
        plan.event = keyState.flatMap(makeRefresh)
        try planStartTime(in: &plan)
        try serveAudience(in: &plan)
        if plan.result == .unchanged, plan.event != nil || plan.start != nil { plan.result = .refreshed }
        return plan
    }

    private func makeUpdate(remembering memory: inout RunMemory) -> PublishInput {
        memory.content = call.content
        var update: PublishInput = makeEvent(remembering: &memory)
        // The call states the whole future too, so one without a timeline clears the entries.
        if update.timeline == nil, keyState?.timelineBytes ?? 0 > 0 { update.timeline = [] }
        return update
    }

    func makeEvent(remembering memory: inout RunMemory) -> PublishInput {
        recallReplacedAlert(in: &memory)
        let isAlertNew: Bool = memory.admitAlert(of: call, now: now)
        var event: PublishInput = isAlertNew && input.hasAlert ? input.event : input.silentEvent
        if isAlertNew { event.priority = input.event.priority }
        if !call.hasID { event.eventID = makeID(event.event == .end ? "end" : "put") }
        return event
    }

    /// The silent update that keeps unchanged cards from turning stale or ending; nil if it is not time for one.
    private func makeRefresh(of keyState: KeyState) -> PublishInput? {
        let own: LifecycleOptions = input.event.lifecycle
        let defaults: LifecycleOptions? = context.settings.lifecycles[input.event.app]
        // With a pending entry, an activity is never idle, and its stale date counts from that entry.
        let isPlanned: Bool = keyState.hasPendingEntry
        let interval: Int64 = PutRules.refreshMilliseconds(
            staleAfterSeconds: isPlanned && !own.isStaleFromEvent
                ? nil : own.staleAfterSeconds ?? defaults?.staleAfterSeconds,
            idleSeconds: isPlanned ? nil : own.endAfterIdleSeconds ?? defaults?.endAfterIdleSeconds)
        // An update would overtake an entry that is due.
        guard let newest = keyState.newest?.record, now - newest.acceptedAtMilliseconds >= interval,
            keyState.nextEntryMilliseconds ?? .distantFuture > now
        else { return nil }
        var refresh: PublishInput = input.silentEvent
        refresh.eventID = makeID("refresh")
        refresh.timeline = nil
        let (used, allowance): (Int, Int?) = events.scheduler.priorities.use(
            of: keyState, now: context.now.boot)
        refresh.priority = PutRules.refreshPriority(given: input.priority, used: used, allowance: allowance)
        guard keyState.timeline?.past.contains(where: { $0.result.state == .published }) == true else { return refresh }
        guard let shown = TimelinePayload(entry: Self.statelessUpdate, newest: Array(newest.payload), kind: .device)
        else { return nil }
        refresh.payload = shown.bytes
        refresh.layout = shown.layout
        return refresh
    }

    // MARK: Audience

    /// Starts the names that the run has not had, or now and then tries the failed starts of named users again.
    private func serveAudience(in plan: inout PutPlan) throws(PutRefusal) {
        guard let audience = input.audience, let keyState else { return }
        if plan.result == .unchanged, plan.memory.holdsAudience(of: call, now: now) { return }
        if !plan.memory.hasStartedAudience(of: call), case let names = newNames(in: audience), !names.isEmpty {
            plan.result = .updated
            return try addStart(for: names, alerts: input.hasAlert, to: &plan)
        }
        guard call.startsCards, !audience.recipients.isEmpty, !cards.hasScheduledStart(keyState),
            keyState.beginsCheckOfStarts(now: context.now)
        else { return }
        let failed: [StartTargets.Recipient] = cards.unserved(
            audience.recipients, attributesType: input.call.attributesType, of: keyState)
        // A start that is too large can wait for a smaller state, and must not cost the running cards their update.
        guard !failed.isEmpty else { return }
        plan.start = try? makeStart(for: StartTargets(recipients: failed), alerts: false, in: plan)
    }

    private func newNames(in audience: StartTargets) -> StartTargets {
        keyState.map { cards.newNames(in: audience, startsCards: call.startsCards, of: $0) } ?? audience
    }

    private func addStart(for names: StartTargets, alerts: Bool, to plan: inout PutPlan) throws(PutRefusal) {
        plan.memory.audience = .started(call.audience)
        plan.memory.grownAt = now
        if !names.isEmpty { plan.start = try makeStart(for: names, alerts: alerts, in: plan) }
    }

    private func makeStart(for names: StartTargets, alerts: Bool, in plan: PutPlan) throws(PutRefusal) -> PublishInput {
        var bytes: [UInt8] = Self.cardlessStart
        if call.startsCards { bytes = alerts ? input.call.start : CardLayer.silenced(start: input.call.start) }
        guard StartPayload.fits(bytes, hasTopics: !names.topics.isEmpty),
            let payload = StartPayload(start: bytes, update: nil, alert: nil, subscription: .unchanged)
        else {
            let cause: String = "the push that starts new cards would exceed \(RequestKind.start.payloadBytesMax) bytes"
            throw PutRefusal(Fault(.tooLarge, "\(cause); shorten the alert, the attributes or the state"), nil)
        }
        let single: StartTargets.Recipient? =
            names.topics.isEmpty && names.recipients.count == 1 ? names.recipients[0] : nil
        var audience = StartAudience(
            user: single?.user ?? [], device: single?.device ?? [], attributesType: input.call.attributesType,
            fallback: input.wantsFallback && alerts && call.startsCards)
        audience.isLasting = true
        audience.channelCardsSince = channelCardsSince(in: plan)
        var start: PublishInput = input.event
        start.event = .start
        start.eventID = makeID("start")
        start.priority = 10
        start.notBeforeMilliseconds = call.startsCards ? timing(of: plan).dueAt : nil
        start.payload = payload.bytes
        start.layout = payload.layout
        start.audience = audience
        start.targets = names
        start.revision = nil
        start.timeline = nil
        start.wantsFallback = false
        return start
    }

    // MARK: End

    private func planEnd(_ decision: PutRules.EndDecision) throws(PutRefusal) -> PutPlan {
        var plan = PutPlan(result: .unchanged, memory: rules.memory(after: decision))
        switch decision {
        case .refuse(let refusal): throw refusal
        case .retire, .confirm, .undoReset: break
        case .waive, .skip: if differsFromStoredEnd { plan.omission = .changedEnd }
        case .close:
            plan.result = .ended
            planEndOfChannel(in: &plan)
        case .end:
            plan.result = .ended
            let end: PublishInput = makeEvent(remembering: &plan.memory)
            plan.event = end
            if input.hasAlert, !end.layout.hasAlert, call.alertID == 0 { plan.omission = .repeatedAlert }
            if rules.phase == .unused, keyState?.tokenCount ?? 0 == 0 { plan.omission = .noRun }
        }
        return plan
    }

    /// Whether the call states another final state, alert or dismissal than the end that its run's cards have got.
    private var differsFromStoredEnd: Bool {
        guard !rules.memory.pastRuns.contains(call.run), let keyState, keyState.hasBackendsEnd,
            let end = keyState.newest?.record
        else { return false }
        if input.hasAlert, rules.memory.usesPut, call.alert != rules.memory.alert { return true }
        if let seconds = input.event.lifecycle.dismissAfterSeconds, seconds != end.lifecycle?.dismissAfterSeconds {
            return true
        }
        guard let stated = field("content-state", in: input.event.payload) else { return false }
        return StableHash.of(json: stated) != StableHash.of(json: field("content-state", in: end.payloadCopy))
    }

    private func field(_ name: String, in payload: [UInt8]) -> [UInt8]? {
        RawObject(RawObject(payload)?["aps"] ?? [])?[name]
    }

    /// An ID that no other event of the key has had. It is never derived from the content, which may return.
    private func makeID(_ prefix: String) -> [UInt8] {
        Array("\(prefix)-\(now)-\((keyState?.lastSequence ?? 0) + 1)".utf8)
    }
}

extension StartTargets {
    fileprivate var isEmpty: Bool { topics.isEmpty && recipients.isEmpty }
}
