import Delivery
import LiveActivity

/// Sends a start's alert as an ordinary notification to devices that cannot be started, once for each instance.
final class FallbackSender {
    private(set) var inFlight: Fallbacks = Fallbacks()
    /// The devices whose alert leaves at the end of this turn, grouped by request.
    private var due: [(request: StartRequest, devices: [(StartCandidate, DeviceToken)])] = []
    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let buffer: WriteBuffer
    private let registry: DeviceRegistry
    private let records: StartRecords

    init(
        context: OwnerContext, outbox: OwnerOutbox, buffer: WriteBuffer, registry: DeviceRegistry, records: StartRecords
    ) {
        self.context = context
        self.outbox = outbox
        self.buffer = buffer
        self.registry = registry
        self.records = records
    }

    /// Queues the alert for a device's record, if the request asks for that. Returns whether it did.
    @discardableResult func add(_ place: Int, of request: StartRequest) -> Bool {
        guard request.options.fallback, request.sending.record.layout.hasAlert, request.closure == nil else {
            return false
        }
        let device = request.plan.ledger.device(at: place)
        var status = request.plan.ledger.status(at: place)
        guard !status.marks.contains(.hadFallback), let token = registry.table.token(of: device, .ordinaryToken, []),
            let candidate = registry.table.candidate(device, attributesType: request.options.attributesType),
            registry.mayUse(token, ifRefused: registry.mayTryDevices(device.app))
        else { return false }
        status.marks.insert(.hadFallback)
        records.set(status, at: place, in: request.plan)
        if due.last?.request !== request { due.append((request, [])) }
        due[due.count - 1].devices.append((candidate, token))
        return true
    }

    /// Offers the queued alerts once their records are committed, so that a restart does not repeat them.
    func sendQueued() {
        guard !due.isEmpty else { return }
        for (request, devices) in due where request.plan.isCurrent {
            records.flush(request.plan)
            let composer = StartComposer(
                request, update: nil, storedSeconds: context.settings.storedSeconds, now: context.now)
            var groups: LargeMap<StartComposer.Variant, [Destination]> = LargeMap()
            for (device, token) in devices where registry.table.owner(of: token.destination) != nil {
                groups.change(composer.variant(for: device, token: token), from: []) { $0.append(token.destination) }
            }
            for (variant, tokens) in groups.all {
                guard var item = composer.fallback(variant) else { continue }
                item.isBulk = request.hasTopics
                for token in tokens { inFlight.add(item, token, request.name) }
                outbox.counters.fallbacks += UInt64(tokens.count)
                buffer.afterWrites(request.name.shard, .offer(item, tokens))
            }
        }
        due = []
    }

    /// Offers alerts again that their lanes had no room for.
    func retry() {
        for fallback in inFlight.takeDue(now: context.now.bootMilliseconds) {
            buffer.afterWrites(fallback.name.shard, .offer(fallback.item, [fallback.destination]))
        }
    }

    func recall(from token: Destination) {
        for fallback in inFlight.remove(token) {
            buffer.afterWrites(
                fallback.name.shard, .offer(PushItem(recalling: fallback.item.ticket, upTo: .max), [token]))
        }
    }

    func settle(_ report: LaneReport) { inFlight.settle(report) }

    func dropUnserved() { inFlight.dropUnserved() }
}
