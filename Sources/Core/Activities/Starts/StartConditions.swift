import Codes
import Delivery
import Primitives

/// Decides whether a start request may send now, has to wait, or is over.
final class StartConditions {
    enum Verdict: Equatable {
        case send
        case wait(Delay)
        case close(EventOutcome)
    }

    /// How long a start waits at most for the device registry, in milliseconds.
    private static let registryMilliseconds: Int64 = 30_000
    /// How long a start for many waits for registrations that were acknowledged just before it.
    private static let catchUpMilliseconds: Int64 = 1_000
    /// How old the registry may be when a request is loaded, and how long the request waits for a newer one.
    private static let reloadMilliseconds: Int64 = 5_000

    private let context: OwnerContext
    private let access: RightsCheck
    private let registry: DeviceRegistry
    private let channels: ActivityChannels

    init(context: OwnerContext, access: RightsCheck, registry: DeviceRegistry, channels: ActivityChannels) {
        self.context = context
        self.access = access
        self.registry = registry
        self.channels = channels
    }

    private var now: Moment { context.now }

    /// When a settled request without topics stops waiting for late tokens, in milliseconds since 1970.
    func closingTime(of request: StartRequest) -> Int64 { request.dueAt + context.settings.lateStartMilliseconds }

    func verdict(on request: StartRequest) -> Verdict {
        if request.plan.hasEnded(now: now) { return .close(.superseded) }
        if request.sending.isExpired(now: now) { return .close(.expired) }
        if request.outcome.isFinal, !request.hasTopics, closingTime(of: request) <= now.wallMilliseconds {
            return .close(.expired)
        }
        if request.sending.record.notBeforeMilliseconds ?? .min > now.wallMilliseconds {
            return .wait(.budget(.notBefore))
        }
        if let since = access.hold(request) {
            let isOver = now.bootMilliseconds - since >= RightsCheck.withheldMilliseconds
            return isOver ? .close(.failed(reason: Code.notAllowed.slug)) : .wait(.rights)
        }
        // Trials may have begun while the start waited for the budget.
        if awaitsTrials(request) { return .wait(.devices) }
        guard !request.walk.hasBegun else { return .send }
        if request.wantsChannel, channels.awaitsChannel(for: request) { return .wait(.channel) }
        // The end of the previous instance goes first.
        if let end = request.name.beside, end.isEnd, !end.isReleased { return .wait(.turn) }
        return awaitsDevices(request) ? .wait(.devices) : .send
    }

    /// A node that has just returned may still know devices that signed out while it was down.
    func hasStaleRegistry(_ request: StartRequest) -> Bool {
        guard let loaded = request.loadedAt, now.isWithin(Self.reloadMilliseconds, ofStored: loaded) else {
            return false
        }
        return !context.knowsDevices || context.devicesKnownUntil < loaded - Self.reloadMilliseconds
    }

    /// Whether the first pass would fail only because this node has not heard of a token yet.
    private func awaitsDevices(_ request: StartRequest) -> Bool {
        let (record, app) = (request.sending.record, request.name.account.app)
        if hasStaleRegistry(request) { return true }
        let waited = now.wallMilliseconds - request.dueAt
        guard waited < Self.registryMilliseconds, !request.outcome.isFinal else { return false }
        guard context.knowsDevices else { return true }
        let mayLag = waited >= 0 && context.devicesKnownUntil <= request.dueAt
        guard request.isSingle else { return mayLag && waited < Self.catchUpMilliseconds }
        return mayLag && registry.findsNoToken(record, app)
    }

    /// Whether trials have yet to show if APNs accepts refused tokens again.
    private func awaitsTrials(_ request: StartRequest) -> Bool {
        let app = request.name.account.app
        return registry.awaitsScouts(app) && request.isSingle && !request.outcome.isFinal
            && request.sending.tally.offered == 0 && now.wallMilliseconds - request.dueAt < StartTrials.waitMilliseconds
            && registry.hasRefusedDevice(request.sending.record, app)
    }
}
