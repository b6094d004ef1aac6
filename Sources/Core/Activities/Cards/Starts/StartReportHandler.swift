import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Applies a lane's final report on a start, as `StartReportRules` decides.
final class StartReportHandler {
    /// How long a device whose start was not sent waits until `CardRules` is asked again.
    static let reviewMilliseconds: Int64 = 1_000

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let records: StartRecords
    private let limits: StartLimits
    private let collector: FactCollector
    private let editor: CardEditor
    private let fallbacks: FallbackSender
    private let subscriptions: StartSubscriptions
    private let repeater: BroadcastRepeater

    init(
        context: OwnerContext, registry: DeviceRegistry, records: StartRecords, limits: StartLimits,
        collector: FactCollector, editor: CardEditor, fallbacks: FallbackSender, subscriptions: StartSubscriptions,
        repeater: BroadcastRepeater
    ) {
        self.context = context
        self.registry = registry
        self.records = records
        self.limits = limits
        self.collector = collector
        self.editor = editor
        self.fallbacks = fallbacks
        self.subscriptions = subscriptions
        self.repeater = repeater
    }

    private var now: Moment { context.now }

    /// It assumes that the attempt has just been removed from its plan, so that no attempt is concluded twice.
    func handle(_ report: LaneReport, on attempt: StartPlan.Attempt, in plan: StartPlan) {
        assert(report.isFinal && report.offer.number == attempt.offer, "a report concludes another offer's start")
        if attempt.renewsToken, report.isAccepted { noteUse(of: report.destination, by: attempt.request) }
        switch StartReportRules.read(
            isAccepted: report.isAccepted, mayHaveArrived: report.mayHaveArrived,
            hasNewToken: hasNewToken(for: attempt, after: report))
        {
        case .asReported: conclude(attempt, by: report, in: plan)
        case .doubtful:
            var doubtful: LaneReport = report
            doubtful.outcome = .unknown
            conclude(attempt, by: doubtful, in: plan)
        case .retryWithNewToken:
            var wanted: StartPlan.Attempt = attempt
            wanted.isObsolete = false
            var givenBack: LaneReport = report
            givenBack.outcome = .superseded
            conclude(wanted, by: givenBack, in: attempt.request.plan)
        }
    }

    private func noteUse(of token: Destination, by request: StartRequest) {
        if token.provider == .fcm, registry.table.token(token)?.isOfOtherProject == true {
            ProjectRetests.noteAccepted(request, in: context)
        }
        registry.noteUse(of: token)
    }

    /// Whether a first start has failed only for its token, and the device has registered one since. The walk has
    /// skipped that registration, because this start was still in its lane.
    private func hasNewToken(for attempt: StartPlan.Attempt, after report: LaneReport) -> Bool {
        let isDead: Bool = if case .gone = report.outcome { true } else { false }
        let wasRecalled: Bool = report.isGivenBack && attempt.isObsolete
        let request: StartRequest = attempt.request
        let plan: StartPlan = attempt.request.plan
        guard isDead || wasRecalled, attempt.purpose == .first, request.closure == nil,
            plan.isCurrent, plan.ledger.record(at: attempt.ordinal).phase == .sending,
            let token = registry.table.startToken(
                of: plan.ledger.device(at: attempt.ordinal), for: request.options.attributesType),
            token.destination.provider == report.destination.provider
        else { return false }
        guard isDead else { return true }
        return token.destination != report.destination
            && token.registeredAtMilliseconds >= now.wallTime(of: attempt.offeredAt)
    }

    /// Frees the start's place and counts it. The device's record changes only while the plan is current.
    private func conclude(_ attempt: StartPlan.Attempt, by report: LaneReport, in plan: StartPlan) {
        let rules = StartReportRules(
            outcome: report.outcome, isGivenBack: report.isGivenBack, purpose: attempt.purpose,
            isObsolete: attempt.isObsolete, closure: attempt.request.closure)
        let provider: PushProvider = report.destination.provider
        plan.attemptCounts[provider] -= 1
        attempt.request.windows[provider].giveBack(
            after: now.boot - attempt.offeredAt,
            percent: context.commitDelay.windowPercent(now: now.boot))
        if report.offer.counts { apply(rules.count, to: attempt.request.storedEvent, after: report) }
        let mayArrive: Bool = report.isAccepted || report.outcome == .unknown
        if mayArrive, let time = attempt.channelStartExpiresAt {
            // An audience's cards are renewed together, as they were started.
            let isLate: Bool = if case .renewal = attempt.purpose { false } else { !report.offer.counts }
            repeater.noteStart(attempt, in: plan, expiresAt: time, isLate: isLate)
        }
        defer { if provider.subscribesAtStart { subscriptions.release(report.destination, after: attempt) } }
        guard plan.isCurrent else {
            if mayArrive { subscriptions.removeCard(of: report.destination, afterOvertaken: attempt) }
            return
        }
        let decision: StartReportRules.Decision = rules.decide(
            formerCard: attempt.formerCard, isDeviceNamed: plan.ledger.device(at: attempt.ordinal).isNamed)
        apply(decision, to: attempt, after: report)
        if mayArrive, provider.subscribesAtStart { subscriptions.subscribe(report.destination, after: attempt) }
    }

    /// It assumes that the start counts for the event's receipt.
    private func apply(_ count: StartReportRules.Count, to event: StoredEvent, after report: LaneReport) {
        assert(report.offer.counts, "a late start changes its event's receipt")
        event.leaveLane()
        switch count {
        case .outcome(let outcome): event.count(outcome)
        case .removed: event.countRemoved()
        case .notYet: event.removeDestination()
        }
        guard case .failed(let status, let reason) = report.outcome, event.tally.failed == 1 else { return }
        let app: UInt16 = report.destination.app
        let provider: PushProvider = report.destination.provider
        context.outbox.emit(.notice(.refused(app: app, status: status, reason: reason, provider: provider)))
    }

    /// It assumes that the plan is current, because otherwise its ledger is empty.
    private func apply(_ decision: StartReportRules.Decision, to attempt: StartPlan.Attempt, after report: LaneReport) {
        let request: StartRequest = attempt.request
        let plan: StartPlan = request.plan
        let ordinal: Int = attempt.ordinal
        assert(plan.isCurrent, "a report changes a record of a former plan")
        // A first start is taken back before its record changes, since that may lead to a fallback.
        switch decision.sequel {
        case .queueAgain: queueAgain(takeBack(attempt), in: request, after: report)
        case .giveUp: _ = takeBack(attempt)
        case .nothing, .reviewAgain: break
        }
        let effects: CardEffects = editor.apply(
            .answered(decision.answer, attempt.purpose, subscribes: attempt.card != nil), at: ordinal, in: plan,
            attributesType: request.options.attributesType)
        if effects.contains(.considerFallback) { considerFallback(for: attempt, isFirstPass: report.offer.counts) }
        if attempt.purpose == .repeated, !report.isGivenBack { plan.missingSince.removeValue(forKey: ordinal) }
        guard decision.sequel == .reviewAgain else { return }
        _ = takeBack(attempt)
        records.schedule.check(ordinal, in: plan, at: now.wall + Self.reviewMilliseconds)
    }

    /// Keeps an unsent start from counting against its device's hourly limit. Returns that device.
    private func takeBack(_ attempt: StartPlan.Attempt) -> DeviceName {
        let device: DeviceName = attempt.request.plan.ledger.device(at: attempt.ordinal)
        limits.uncount(device, for: attempt.request, after: attempt.formerCard)
        return device
    }

    private func queueAgain(_ device: DeviceName, in request: StartRequest, after report: LaneReport) {
        let provider: PushProvider = report.destination.provider
        if report.offer.counts {
            request.walks[provider].retry(device)
        } else {
            request.walks[provider].addLatecomer(device)
        }
    }

    private func considerFallback(for attempt: StartPlan.Attempt, isFirstPass: Bool) {
        let request = attempt.request
        let plan = attempt.request.plan
        let ordinal = attempt.ordinal
        var wanted: Wanted = collector.wanted(by: request, in: plan)
        wanted.isFirstPass = isFirstPass
        let facts: CardFacts = collector.facts(
            of: plan.ledger.device(at: ordinal), wanted, plan.ledger.record(at: ordinal), request, in: plan)
        if facts.rules.decideFallback(for: .refused(wasRecalled: attempt.isObsolete)) {
            fallbacks.add(ordinal, of: request)
        }
    }
}
