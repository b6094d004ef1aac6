import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity

/// Sends the fallback notifications that the rules have decided on, and counts their results.
final class FallbackSender {
    /// Up to how many notifications of one offer are stored while APNs puts them off.
    private static let parkingMax: Int = 100

    let store: FallbackStore
    private(set) var inFlight = Fallbacks()
    /// The devices whose fallback notification leaves at the end of this turn, grouped by the start that it stands in
    /// for.
    private var due: [(event: FallbackEvent, devices: [(StartCandidate, DeviceToken)])] = []
    /// The events whose last notification got its result in this turn.
    private var finished: [FallbackEvent] = []

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let records: StartRecords
    private let editor: CardEditor
    private let settler: Settler

    init(context: OwnerContext, registry: DeviceRegistry, records: StartRecords, editor: CardEditor, settler: Settler) {
        self.context = context
        self.registry = registry
        self.records = records
        self.editor = editor
        self.settler = settler
        store = FallbackStore(context: context, registry: registry)
    }

    /// Queues a start's alert as an ordinary notification for the device at `ordinal` in the `StartLedger`. Returns
    /// false if there is no alert, the start takes no more devices, or the device has no usable token.
    @discardableResult func add(_ ordinal: Int, of request: StartRequest) -> Bool {
        let device = request.plan.ledger.device(at: ordinal)
        guard request.storedEvent.record.layout.hasAlert, request.closure == nil,
            !context.silencesAlert(of: request.storedEvent, request.keyState),
            let token = registry.table.token(of: device, .ordinaryToken, []),
            let candidate = registry.table.candidate(device, attributesType: request.options.attributesType),
            registry.mayUse(token, ifRefused: registry.mayTryDevices(device.app))
        else { return false }
        editor.apply(.fallbackSent, at: ordinal, in: request.plan)
        guard ordinal >= request.recordsNotifiedByUpdate else { return false }
        if due.last?.event.request !== request {
            let event = FallbackEvent(request.storedEvent, of: request.keyState, request: request)
            // This holds the start's outcome back until `sendQueued` has counted the alerts.
            event.open()
            due.append((event, []))
        }
        due[due.count - 1].devices.append((candidate, token))
        return true
    }

    /// Offers the queued notifications to the lanes once the devices' `CardRecord`s are committed, so that a restart
    /// does not repeat them.
    func sendQueued() {
        guard !due.isEmpty else { return }
        for (event, devices) in due {
            defer { close(event, as: nil) }
            guard let request = event.request, request.plan.isCurrent else { continue }
            records.flush(request.plan)
            var composer = StartComposer(
                request, update: nil, storedSeconds: context.settings.storedSeconds, now: context.now)
            var groups = LargeMap<StartComposer.Variant, [Destination]>()
            for (device, token) in devices where registry.table.owner(of: token.destination) != nil {
                groups.change(composer.variant(for: device, token: token), from: []) { $0.append(token.destination) }
            }
            for (variant, tokens) in groups.all {
                guard var item = composer.fallback(variant) else { continue }
                item.isBulk = request.hasTopics
                offer(item, to: tokens, for: event)
            }
        }
        due = []
    }

    /// Offers a notification once everything that its shard has written so far is committed.
    func offer(_ item: PushItem, to tokens: [Destination], for event: FallbackEvent) {
        var item: PushItem = item
        item.offer.event = event.storedEvent.originalSequence
        item.parksInBackoff = tokens.count <= Self.parkingMax && store.hasRoom
        let dueAt: WallTime = event.storedEvent.record.dueAtMilliseconds
        for token in tokens {
            inFlight.add(Fallbacks.Fallback(item, to: token, of: event.keyState, dueAt: dueAt, event: event))
            event.open()
        }
        context.outbox.counters.fallbacks += UInt64(tokens.count)
        event.keyState.queueOffer(after: context.buffer.batchNumber)
        context.buffer.afterWrites(event.keyState.shard, .offer(item, tokens))
    }

    func close(_ event: FallbackEvent, as outcome: LaneReport.Outcome?) {
        event.close(as: outcome)
        if event.openCount == 0 { finished.append(event) }
    }

    /// Settles the events whose outcome was waiting for their notifications.
    func reviewFinished(_ reviewStart: (StartRequest) -> Void) {
        while let event = finished.popLast() {
            guard event.keyState.isUsed else { continue }
            if let request = event.request {
                reviewStart(request)
            } else {
                settler.noteFallbacksDone(of: event.storedEvent, event.keyState)
            }
        }
    }

    /// Offers alerts again that their lanes have given back, or that a former owner has left.
    func retry() {
        for fallback in store.takeLoaded() {
            inFlight.add(fallback)
            inFlight.offerLater(fallback)
        }
        for fallback in inFlight.takeDue(now: context.now.boot, pauses: context.pauses) {
            let isSilenced: Bool = context.pauses.silencesAlert(
                of: fallback.destination.app, dueAt: fallback.dueAt,
                isSettled: fallback.event?.storedEvent.isSettled ?? false, now: context.now.wall)
            guard !isSilenced else {
                finish(fallback, as: .expired)
                continue
            }
            guard !isOvertakenByStart(fallback) else {
                finish(fallback, as: .superseded)
                continue
            }
            store.delete(fallback)
            fallback.keyState.queueOffer(after: context.buffer.batchNumber)
            context.buffer.afterWrites(fallback.keyState.shard, .offer(fallback.item, [fallback.destination]))
        }
    }

    /// Whether the start that it stands in for has left since, with the alert, because its token has come late. Only
    /// an app that identifies its cards gets such a start without the alert.
    private func isOvertakenByStart(_ fallback: Fallbacks.Fallback) -> Bool {
        guard let plan = fallback.event?.request?.plan, let device = registry.table.owner(of: fallback.destination),
            let ordinal = plan.ledger.ordinal(of: device)
        else { return false }
        let record: CardRecord = plan.ledger.record(at: ordinal)
        let isStarted: Bool = record.phase == .sending || record.phase.mayHaveCard
        return isStarted && record.marks.contains(.sent) && record.card == nil
    }

    func recall(from token: Destination) {
        for fallback in inFlight.fallbacks(to: token) {
            finish(fallback, as: .unknown)
            recall(fallback)
        }
    }

    private func recall(_ fallback: Fallbacks.Fallback) {
        let item = PushItem(recalling: fallback.item.keyHandle, upTo: .max)
        context.buffer.afterWrites(fallback.keyState.shard, .offer(item, [fallback.destination]))
    }

    func settle(_ report: LaneReport) {
        guard let fallback = inFlight.fallback(meantBy: report) else { return }
        switch report.outcome {
        case .deferred(let reason):
            if report.isParked { store.store(fallback) }
            guard let event = fallback.event, !event.storedEvent.isSettled else { return }
            settler.noteDeferred(event.storedEvent, reason, event.keyState)
        case .overloaded, .stale, .superseded:
            guard !report.mayHaveArrived else { return finish(fallback, as: report.outcome) }
            if fallback.isPassedOn { return store.store(fallback) }
            if report.outcome == .superseded {
                finish(fallback, as: .superseded)
            } else {
                inFlight.offerLater(fallback)
            }
        default: finish(fallback, as: report.outcome)
        }
    }

    private func finish(_ fallback: Fallbacks.Fallback, as outcome: LaneReport.Outcome) {
        inFlight.remove(fallback)
        store.delete(fallback)
        if let event = fallback.event { close(event, as: outcome) }
    }

    // MARK: Handoff

    /// Recalls a paused shard's notifications, to store those that have not left. Returns whether there are any.
    func passOn(in shard: UInt16) -> Bool {
        guard store.hasRoom else { return false }
        let own: [Fallbacks.Fallback] = inFlight.all.filter { $0.keyState.shard == shard && !$0.isPassedOn }
        for fallback in own {
            fallback.isPassedOn = true
            recall(fallback)
        }
        for fallback in inFlight.waiting where fallback.isPassedOn && inFlight.contains(fallback) {
            store.store(fallback)
        }
        return !own.isEmpty
    }

    func deleteRows(of keyState: KeyState) {
        store.deleteLoaded(of: keyState) { _ in true }
        guard store.count > 0 else { return }
        for fallback in inFlight.all where fallback.keyState === keyState { store.delete(fallback) }
    }

    /// Drops the alerts of keys that this node no longer serves.
    func dropUnserved() {
        for fallback in inFlight.all.filter({ !$0.keyState.isUsed }) as [Fallbacks.Fallback] {
            inFlight.remove(fallback)
            store.delete(fallback)
        }
    }
}
