internal import Cluster
internal import Delivery

/// One apns loop of one node: lanes and connection pools with a view of the lease of their own, which may lag behind
/// the core's. The lease is checked when items are chosen and once more before their bytes are flushed.
final class SendingLoop {
    private struct Flight: Sendable {
        var connection: ConnectionID
        var destination: Destination
        var item: PushItem
        var isWritten = false
    }

    private struct Version: Hashable, Sendable {
        var destination: Destination
        var sequence: UInt64
    }

    let lanes: LaneTable
    let pools: SendingPools
    /// The place of the pool that lanes are dispatched to.
    private var departure = 0
    /// Connections that were closed because they stopped answering, until they have ended.
    private var silenced: Set<ConnectionID> = []
    /// The last lease received from the core.
    private var lease = SendingLease(untilBootMilliseconds: .min)
    private var flights: [UInt64: Flight] = [:]
    /// Chosen, not yet flushed, in order.
    private var outbox: [UInt64] = []
    /// Set for the mutant `sendWithoutLease`.
    private let ignoresLease: Bool
    /// Set for the mutant `sickConnectionKept`.
    private let hidesSickness: Bool
    /// Counts lost answers by version for the mutant `lostAnswersGivenUp`; otherwise nil.
    private var losses: [Version: Int]?
    /// What the caller has not taken yet.
    var effects: [SendingEffect] = []

    init(seed: UInt64, now: Moment, mutant: Mutant?) {
        var settings = LaneSettings(lanesMax: 4_096)
        if mutant == .staleStampSent { settings.stampAgeMaxMilliseconds = .max / 2 }
        settings.provesTokens = true
        lanes = LaneTable(settings: settings, seed: seed)
        pools = SendingPools(seed: seed, now: now)
        hidesSickness = mutant == .sickConnectionKept
        ignoresLease = mutant == .sendWithoutLease
        losses = mutant == .lostAnswersGivenUp ? [:] : nil
    }

    /// Returns what is to be done, in order, and forgets it.
    func takeEffects() -> [SendingEffect] {
        defer { effects = [] }
        return effects
    }

    private func mayWrite(_ now: Moment) -> Bool { ignoresLease || lease.isHeld(at: now) }

    /// The moment with the time that the cluster has agreed on.
    func corrected(_ now: Moment) -> Moment { lease.corrected(now) }

    /// Whether a lane waits for the end of its back-off, or has only just done so.
    var isResting: Bool { lanes.nextDeadline != nil }

    /// When `run` is due, in milliseconds since boot.
    var nextDeadline: Int64? {
        let next = pools.all.reduce(lanes.nextDeadline ?? .max) { min($0, $1.pool.nextDeadline ?? .max) }
        return next == .max ? nil : next
    }

    // MARK: Mail and time

    func take(_ mail: SendingMail, now: Moment) {
        switch mail {
        case .offer(let item, let places):
            for place in places { lanes.offer(item, to: place, now: corrected(now)) }
        case .withdraw(let tickets): lanes.withdraw(tickets: tickets, now: corrected(now))
        case .lease(let lease): self.lease = lease
        }
        settle(now)
    }

    /// Fires the timers that are due, and chooses as many items as the pools have room for.
    func run(now: Moment) {
        if let due = lanes.nextDeadline, due <= now.bootMilliseconds {
            lanes.tick(now: corrected(now))
        }
        for (pool, _) in pools.all where pool.nextDeadline ?? .max <= now.bootMilliseconds { pool.tick(now: now) }
        settle(now)
        choose(now)
    }

    private func choose(_ now: Moment) {
        guard mayWrite(now) else { return }
        let before = outbox.count
        // A lane whose token has gained or lost trust moves to another outlet when its turn comes.
        if dispatch(now) { _ = dispatch(now) }
        settle(now)
        if outbox.count > before { effects.append(.chosen) }
    }

    /// Lets every pool take what it has room for. Returns whether any lanes were waiting.
    private func dispatch(_ now: Moment) -> Bool {
        var isBusy = false
        for (place, (pool, outlets)) in pools.all.enumerated() {
            func waiting() -> Int { outlets.reduce(0) { $0 + lanes.readyCount($1) } }
            if waiting() > 0 {
                isBusy = true
                departure = place
                pool.wake(now: now)
                for outlet in outlets where pool.room > 0 {
                    lanes.dispatch(outlet, atMost: pool.room, now: corrected(now))
                    settle(now)
                }
            }
            pool.need(waiting: waiting(), now: now)
        }
        return isBusy
    }

    /// Writes what was chosen. When the lease has ended in between, nothing leaves: the connections are given up and
    /// what was not written counts as not processed.
    func flush(now: Moment) {
        guard !outbox.isEmpty else { return }
        guard mayWrite(now) else { return giveUp(now) }
        let ready = outbox
        outbox.removeAll(keepingCapacity: true)
        for id in ready {
            guard var flight = flights[id] else { continue }
            flight.isWritten = true
            flights[id] = flight
            effects.append(
                .write(SendID(rawValue: id), connection: flight.connection, flight.destination, flight.item))
        }
    }

    private func giveUp(_ now: Moment) {
        var connections: [ConnectionID] = []
        for id in outbox {
            if let connection = flights[id]?.connection, !connections.contains(connection) {
                connections.append(connection)
            }
        }
        for connection in connections {
            effects.append(.close(connection))
            closed(connection, .transient, now: now)
        }
    }

    // MARK: Input from APNs

    func opened(_ id: ConnectionID, limit: Int, now: Moment) {
        let (pool, id) = pools[id]
        pool.opened(id, limit: limit, now: now)
        settle(now)
    }

    func limit(_ id: ConnectionID, _ limit: Int, now: Moment) {
        let (pool, id) = pools[id]
        pool.peerLimit(id, limit, now: now)
        settle(now)
    }

    func pong(_ id: ConnectionID, now: Moment) { pools[id].pool.pong(pools[id].id, now: now) }

    func awaits(_ id: SendID) -> Bool { flights[id.rawValue] != nil }

    func answered(_ id: SendID, _ answer: Answer, now: Moment) {
        guard let flight = flights.removeValue(forKey: id.rawValue) else { return }
        let verdict = AnswerClassifier.classify(Operation(flight.destination.kind), answer)
        lanes.answered(id, verdict, now: corrected(now))
        finish(flight, .answered(verdict), now)
    }

    private func finish(_ flight: Flight, _ end: RequestEnd, _ now: Moment) {
        let (pool, id) = pools[flight.connection]
        if end != .timedOut { pool.heard(id, now: now) }
        let served = RequestEnd.answered(AnswerClassifier.classify(.device, Answer(status: 200)))
        pool.requestFinished(id, hidesSickness ? served : end, now: now)
        settle(now)
    }

    /// How a request ended without an answer.
    enum Failure: Sendable {
        /// None came in time.
        case timedOut
        /// REFUSED_STREAM: it was certainly not carried out.
        case refused
        /// Reset with another code, so APNs may or may not have processed the request.
        case reset
    }

    /// A request got no answer.
    func failed(
        _ id: SendID, _ failure: Failure, now: Moment
    ) {
        guard let flight = flights.removeValue(forKey: id.rawValue) else { return }
        if failure == .refused {
            lanes.failed(id, .unprocessed, now: corrected(now))
        } else if !givesUp(flight) {
            lanes.failed(id, .unknown, now: corrected(now))
        } else {
            let verdict = AnswerClassifier.classify(.device, Answer(status: 413))
            lanes.answered(id, verdict, now: corrected(now))
        }
        finish(flight, failure == .timedOut ? .timedOut : .reset, now)
    }

    /// For the mutant `lostAnswersGivenUp`: counts a lost answer, and returns true if the version is to be given up.
    private func givesUp(_ flight: Flight) -> Bool {
        guard losses != nil else { return false }
        let version = Version(destination: flight.destination, sequence: flight.item.sequence)
        losses![version, default: 0] += 1
        return losses![version]! > 3
    }

    func goAway(
        _ id: ConnectionID, reason: String?, unprocessed: [SendID], now: Moment
    ) {
        pools[id].pool.goAway(pools[id].id, reason: reason.map { Reason($0) }, now: now)
        for flight in unprocessed { failed(flight, .refused, now: now) }
        settle(now)
    }

    /// A connection has ended, and all requests on it.
    func closed(_ id: ConnectionID, _ cause: CloseCause, now: Moment) {
        let ended = flights.filter { $0.value.connection == id }.keys.sorted()
        let loss: SendFailure = silenced.remove(id) == nil ? .unknown : .silenced
        for flight in ended {
            let isWritten = flights.removeValue(forKey: flight)?.isWritten ?? false
            lanes.failed(
                SendID(rawValue: flight), isWritten ? loss : .unprocessed, now: corrected(now))
        }
        outbox.removeAll { ended.contains($0) }
        pools[id].pool.closed(pools[id].id, cause, now: now)
        settle(now)
    }

    // MARK: Effects

    /// Carries out the effects of the lanes and the pools until none are left.
    private func settle(_ now: Moment) {
        var reports: [LaneReport] = []
        while !lanes.effects.isEmpty {
            for effect in lanes.takeEffects() {
                switch effect {
                case .report(let report): reports.append(report)
                case .send(let id, let place, let item): depart(id, place, item, now)
                }
            }
        }
        if !reports.isEmpty { effects.append(.report(reports)) }
        for place in pools.all.indices where !pools.all[place].pool.effects.isEmpty {
            for effect in pools.all[place].pool.takeEffects() { carryOut(effect, of: place) }
        }
    }

    private func carryOut(_ effect: PoolEffect, of place: Int) {
        switch effect {
        case .connect(let id): effects.append(.connect(pools.id(id, at: place)))
        case .close(let id, let reason):
            if reason.isSilence { silenced.insert(pools.id(id, at: place)) }
            effects.append(.close(pools.id(id, at: place)))
        case .ping(let id): effects.append(.ping(pools.id(id, at: place)))
        case .drain, .report: break
        }
    }

    private func depart(_ id: SendID, _ place: Destination, _ item: PushItem, _ now: Moment) {
        let pool = pools.all[departure].pool
        guard let connection = pool.choose() else {
            lanes.failed(id, .unprocessed, now: corrected(now))
            return
        }
        pool.requestStarted(connection, now: now)
        flights[id.rawValue] = Flight(connection: pools.id(connection, at: departure), destination: place, item: item)
        outbox.append(id.rawValue)
    }
}
