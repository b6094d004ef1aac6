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
        for token in tokens {
            inFlight.add(item, token, event)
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

    /// Offers alerts again that their lanes had no room for.
    func retry() {
        for fallback in inFlight.takeDue(now: context.now.boot, pauses: context.pauses) {
            guard !context.silencesAlert(of: fallback.event.storedEvent, fallback.keyState) else {
                settle(LaneReport(fallback.item, to: fallback.destination, .expired))
                continue
            }
            context.buffer.afterWrites(fallback.keyState.shard, .offer(fallback.item, [fallback.destination]))
        }
    }

    func recall(from token: Destination) {
        for fallback in inFlight.remove(token) {
            close(fallback.event, as: .unknown)
            context.buffer.afterWrites(
                fallback.keyState.shard, .offer(PushItem(recalling: fallback.item.keyHandle, upTo: .max), [token]))
        }
    }

    func settle(_ report: LaneReport) {
        guard let event = inFlight.settle(report) else { return }
        guard case .deferred(let reason) = report.outcome else { return close(event, as: report.outcome) }
        if !event.storedEvent.isSettled { settler.noteDeferred(event.storedEvent, reason, event.keyState) }
    }

    func dropUnserved() { inFlight.dropUnserved() }
}
