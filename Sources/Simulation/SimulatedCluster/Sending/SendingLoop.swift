internal import CarillonActivityTypes
internal import CarillonCoreTypes
internal import CarillonDelivery
import CarillonPrimitives

/// The simulated I/O of a node's `SenderTurn`: it stands for the HTTP/2 connections, and has a view of the lease that
/// may lag behind the core's.
final class SendingLoop: SimulatedSenderIO {
    private struct Stream {
        var request: PushRequest
        var isWritten = false
    }

    private struct Version: Hashable {
        var destination: Destination
        var sequence: UInt64
    }

    let sender: Sender
    let budget: UnlockedSendBudget
    /// Created by the first offer for Android.
    private var fcm: FCMLoop?
    private let seed: UInt64
    var inbox = SenderInbox()
    private(set) var clocks: Moment
    private let turn = SenderTurn()
    /// Whether the current turn has chosen a request.
    private var hasChosen: Bool = false
    private var streams: [FlightID: Stream] = [:]
    /// Chosen, not yet flushed, in order.
    private var outbox: [FlightID] = []
    /// Set for the mutant `sendWithoutLease`.
    private let ignoresLease: Bool
    /// Counts lost answers by version for the mutant `lostAnswersGivenUp`; otherwise nil.
    private var losses: [Version: Int]?
    private var effects: [SendingEffect] = []
    /// Whether two destinations count as a large audience, so that the `BulkWindow` applies to a simulated one.
    private let shrinksAudiences: Bool

    init(seed: UInt64, now: Moment, mutant: Mutant?, budgets: AdmissionSettings = AdmissionSettings()) {
        clocks = now
        var lanes = LaneSettings(lanesMax: 4_096)
        lanes.provesTokens = true
        var pool = PoolSettings()
        pool.connectionsMax = 2
        shrinksAudiences = mutant == nil && seed.isMultiple(of: 4)
        if shrinksAudiences { pool.bulkWindowMin = 1 }
        if mutant.injectsBug(.sickConnectionKept) {
            pool.failuresMax = 1 << 40
            pool.failingMilliseconds = 1 << 40
            pool.lateAfterMilliseconds = 1 << 40
        }
        sender = Sender(lanes: lanes, timeoutMilliseconds: Sender.usualTimeoutMilliseconds, seed: seed)
        budget = UnlockedSendBudget(budgets)
        self.seed = seed
        sender.charge(to: budget, loop: 0)
        for app in Seat.apps.indices { sender.addApp(UInt16(app), pool: pool, broadcastsApart: false, now: now) }
        ignoresLease = mutant.injectsBug(.sendWithoutLease)
        losses = mutant.injectsBug(.lostAnswersGivenUp) ? [:] : nil
    }

    /// Whether a lane waits for the end of its back-off, or has only just done so.
    var isResting: Bool { sender.lanes.nextDeadline != nil || fcm?.sender.lanes.nextDeadline != nil }

    /// Whether a lane has something to send now.
    var hasReadyLanes: Bool { sender.routes.contains { sender.waiting(for: $0) > 0 } }

    /// When `run` is due, in milliseconds since boot.
    func nextDeadline(now: Moment) -> Int64? {
        clocks = now
        let hasLease: Bool = turn.holdsLease(self)
        if hasLease, sender.routes.contains(where: sender.canDispatch) { return now.boot.milliseconds }
        return [sender.nextDeadline?.milliseconds, fcm?.nextDeadline(mayWrite: hasLease, now: now)].compactMap(\.self)
            .min()
    }

    // MARK: Mail and time

    func handle(_ mail: SendingMail, now: Moment) {
        clocks = now
        switch mail {
        case .offers(let offers):
            for offer in offers {
                let place: Destination = offer.destination
                var item: PushItem = offer.shared.item
                if shrinksAudiences, offers.count(where: { $0.shared === offer.shared }) > 1 { item.isBulk = true }
                if place.provider == .fcm, fcm == nil { fcm = FCMLoop(seed: seed, now: self.now) }
                let own = LaneOffer(SharedItem(item), destination: place)
                if place.provider == .fcm { fcm?.inbox.post(own) } else { inbox.post(own) }
            }
        case .withdraw(let keyHandles):
            inbox.withdraw(keyHandles)
            fcm?.inbox.withdraw(keyHandles)
        case .lease(let lease):
            inbox.lease = lease
            if ignoresLease { inbox.lease.untilBootMilliseconds = .distantFuture }
        }
    }

    func run(now: Moment) {
        clocks = now
        effects += fcm?.run(under: inbox.lease, clocks: now).map(SendingEffect.android) ?? []
        turn.run(self)
        if exchange(&hasChosen, with: false) { effects.append(.chosen) }
    }

    /// Writes what was chosen and is still allowed.
    func flush(now: Moment) {
        clocks = now
        dropUndelivered()
        settle()
        for id in outbox {
            guard let request = streams[id]?.request else { continue }
            streams[id]?.isWritten = true
            effects.append(.write(request))
        }
        outbox.removeAll(keepingCapacity: true)
    }

    func dropUndelivered() {
        for id in outbox {
            guard let request = streams[id]?.request else { continue }
            if !turn.mayWrite(app: request.destination.app, self) { close(request.link) }
        }
    }

    // MARK: News from APNs

    var awaitsResponses: Bool { !streams.isEmpty }

    /// Whether the request still waits for its answer.
    func awaits(_ id: FlightID) -> Bool { streams[id] != nil }

    func receive(_ news: AppleNews, now: Moment) {
        clocks = now
        let agreed: Moment = self.now
        switch news {
        case .opened(let link): pool(link).opened(link.connection, limit: 100, now: agreed)
        case .streams(let link, let count): pool(link).peerLimit(link.connection, count, now: agreed)
        case .pong(let link): pool(link).pong(link.connection, now: agreed)
        case .answered(let id, let response):
            streams[id] = nil
            sender.answered(id, response, now: agreed)
        case .reset(let id, let isRefused): fail(id, isRefused: isRefused, isCutOff: false)
        case .goAway(let link, let reason, let unprocessed):
            pool(link).goAway(link.connection, reason: reason.map { Reason($0) }, now: agreed)
            for id in unprocessed + outbox.filter({ streams[$0]?.request.link == link }) {
                fail(id, isRefused: true, isCutOff: false)
            }
        case .closed(let link): end(link, .transient)
        }
        settle()
    }

    private func pool(_ link: LinkID) -> ConnectionPool { sender.routes[link.route].pool }

    private func fail(_ id: FlightID, isRefused: Bool = false, isCutOff: Bool) {
        guard let stream = streams.removeValue(forKey: id) else { return }
        if !stream.isWritten { outbox.removeAll { $0 == id } }
        let mayHaveArrived = stream.isWritten && !isRefused
        if mayHaveArrived, givesUp(stream.request) {
            sender.answered(id, ProviderResponse(status: 413), now: now)
        } else {
            sender.failed(id, mayHaveArrived: mayHaveArrived, isCutOff: isCutOff, now: now)
        }
    }

    /// For the mutant `lostAnswersGivenUp`: counts a lost answer, and returns true if the version is to be given up.
    private func givesUp(_ request: PushRequest) -> Bool {
        let version = Version(destination: request.destination, sequence: request.item.sequence)
        losses?[version, default: 0] += 1
        return losses?[version] ?? 0 > 3
    }

    private func close(_ link: LinkID) {
        effects.append(.close(link))
        end(link, .asked)
    }

    private func end(_ link: LinkID, _ cause: CloseCause) {
        let ended = streams.filter { $0.value.request.link == link }.keys.sorted { $0.rawValue < $1.rawValue }
        for id in ended { fail(id, isCutOff: true) }
        sender.closed(link, cause, now: now)
    }

    // MARK: Effects

    /// Returns what is to be done, in order, and forgets it.
    func takeEffects() -> [SendingEffect] {
        let reports = sender.takeReports() + (fcm?.sender.takeReports() ?? [])
        if !reports.isEmpty { effects.append(.report(reports)) }
        defer { effects = [] }
        return effects
    }

    /// Carries out the sender's effects until none are left.
    func settle() {
        while case let wanted = sender.takeEffects(), !wanted.isEmpty {
            for effect in wanted {
                switch effect {
                case .request(let request):
                    streams[request.id] = Stream(request: request)
                    outbox.append(request.id)
                    hasChosen = true
                case .cancel(let id, _): fail(id, isCutOff: false)
                case .connect(let link): effects.append(.connect(link))
                case .close(let link, _): close(link)
                case .ping(let link): effects.append(.ping(link))
                case .tell, .sizesLost, .sizesArrive: break
                }
            }
        }
    }
}
