@testable import Delivery

/// Lanes, a pool and a peer in virtual time, joined as a sending loop joins them.
struct SendingWorld {
    /// What the peer does with a request.
    enum Reply {
        case answer(UInt16, String? = nil, retryAfter: Int64? = nil)
        case reset
        case nothing
    }

    /// A request as the peer sees it.
    struct Arrival {
        /// Connections count from 1, in the order in which they were opened.
        var connection: Int
        /// Requests of the connection count from 1.
        var number: Int
        var destination: Destination
        var time: Int64
    }

    private enum Event {
        case opened(ConnectionID)
        case closed(ConnectionID)
        case pong(ConnectionID)
        case reply(SendID, ConnectionID, Reply)
        case timeOut(SendID, ConnectionID)
    }

    static let roundTrip: Int64 = 30
    static let timeOut: Int64 = 10_000

    private(set) var lanes = LaneTable(seed: 5)
    private(set) var pool: ConnectionPool
    private(set) var now = moment(1_000)
    private(set) var requests = 0
    /// Newest version that arrived, by destination.
    private(set) var arrived: [Destination: UInt64] = [:]
    private(set) var reports: [PoolReport] = []
    private var offered: [Destination: UInt64] = [:]
    private var counts: [ConnectionID: Int] = [:]
    private var flights: [SendID: (ConnectionID, PushItem, Destination)] = [:]
    private var agenda: [Int64: [Event]] = [:]
    private var laneEffects: [LaneEffect] = []
    private var poolEffects: [PoolEffect] = []
    private let peer: (Arrival) -> Reply

    init(connections: Int = 4, _ peer: @escaping (Arrival) -> Reply) {
        var settings = PoolSettings()
        settings.connectionsMax = connections
        pool = ConnectionPool(settings: settings, seed: 5, now: moment(1_000))
        self.peer = peer
    }

    /// Seconds since the beginning.
    var seconds: Double { Double(now.bootMilliseconds - 1_000) / 1_000 }
    var connects: Int { pool.counters.connects }

    /// Whether every destination has the newest version.
    var isDone: Bool { offered.allSatisfy { arrived[$0.key] == $0.value } }

    mutating func offer(_ destinations: Range<Int>) {
        for number in destinations {
            let place = token(number)
            offered[place, default: 0] += 1
            lanes.offer(
                item(offered[place] ?? 0, ticket: UInt64(number), at: now), to: place, now: now)
            laneEffects += lanes.takeEffects()
        }
    }

    /// Lets time pass until the condition holds; returns the seconds that took, at most `limit`.
    @discardableResult
    mutating func run(_ limit: Double, until isMet: (SendingWorld) -> Bool = { _ in false }) -> Double {
        let start = seconds
        while seconds - start < limit, !isMet(self) { step() }
        return seconds - start
    }

    private mutating func step() {
        now = now.advanced(byMilliseconds: 10)
        for event in agenda.removeValue(forKey: now.bootMilliseconds) ?? [] { happen(event) }
        if let due = lanes.nextDeadline, due <= now.bootMilliseconds {
            lanes.tick(now: now)
            laneEffects += lanes.takeEffects()
        }
        if let due = pool.nextDeadline, due <= now.bootMilliseconds {
            pool.tick(now: now)
            poolEffects += pool.takeEffects()
        }
        settle()
        let outlet = Outlet(app: 0, broadcast: false)
        pool.need(waiting: lanes.readyCount(outlet), now: now)
        poolEffects += pool.takeEffects()
        if pool.room > 0 {
            lanes.dispatch(outlet, atMost: pool.room, now: now)
            laneEffects += lanes.takeEffects()
        }
        settle()
    }

    private mutating func plan(_ event: Event, after milliseconds: Int64) {
        agenda[now.bootMilliseconds + milliseconds, default: []].append(event)
    }

    private mutating func happen(_ event: Event) {
        switch event {
        case .opened(let id):
            pool.opened(id, limit: 100, now: now)
            poolEffects += pool.takeEffects()
        case .pong(let id): pool.pong(id, now: now)
        case .reply(let send, let id, let reply): end(send, id, reply)
        case .timeOut(let send, let id):
            guard flights[send] != nil else { return }
            end(send, id, .nothing)
        case .closed(let id):
            for (send, flight) in flights where flight.0 == id {
                flights[send] = nil
                pool.requestFinished(id, .cutOff, now: now)
                poolEffects += pool.takeEffects()
                lanes.failed(send, .unknown, now: now)
                laneEffects += lanes.takeEffects()
            }
            pool.closed(id, .asked, now: now)
            poolEffects += pool.takeEffects()
        }
        settle()
    }

    private mutating func end(_ send: SendID, _ id: ConnectionID, _ reply: Reply) {
        guard let flight = flights.removeValue(forKey: send) else { return }
        switch reply {
        case .answer(let status, let reason, let retryAfter):
            let answer = Answer(
                status: status, reason: reason.map { Reason($0) }, retryAfterMilliseconds: retryAfter)
            let verdict = AnswerClassifier.classify(.device, answer)
            if verdict.isAccepted { arrived[flight.2] = max(arrived[flight.2] ?? 0, flight.1.sequence) }
            lanes.answered(send, verdict, now: now)
            laneEffects += lanes.takeEffects()
            pool.requestFinished(id, .answered(verdict), now: now)
            poolEffects += pool.takeEffects()
        case .reset:
            lanes.failed(send, .unprocessed, now: now)
            laneEffects += lanes.takeEffects()
            pool.requestFinished(id, .reset, now: now)
            poolEffects += pool.takeEffects()
        case .nothing:
            lanes.failed(send, .unknown, now: now)
            laneEffects += lanes.takeEffects()
            pool.requestFinished(id, .timedOut, now: now)
            poolEffects += pool.takeEffects()
        }
    }

    private mutating func settle() {
        while !laneEffects.isEmpty || !poolEffects.isEmpty {
            let (sends, wishes) = (laneEffects, poolEffects)
            laneEffects = []
            poolEffects = []
            for effect in sends {
                switch effect {
                case .send(let id, let place, let item): send(id, place, item)
                case .report(let report): restamp(report)
                }
            }
            for effect in wishes { obey(effect) }
        }
    }

    /// The core gives what has grown old a fresh stamp.
    private mutating func restamp(_ report: LaneReport) {
        guard report.outcome == .stale, report.sequence == offered[report.destination] else { return }
        offered[report.destination, default: 0] += 1
        lanes.offer(
            item(report.sequence + 1, ticket: report.ticket, at: now), to: report.destination, now: now)
        laneEffects += lanes.takeEffects()
    }

    private mutating func send(_ send: SendID, _ place: Destination, _ item: PushItem) {
        guard let id = pool.choose() else {
            lanes.failed(send, .unprocessed, now: now)
            laneEffects += lanes.takeEffects()
            return
        }
        pool.requestStarted(id, now: now)
        poolEffects += pool.takeEffects()
        requests += 1
        counts[id, default: 0] += 1
        flights[send] = (id, item, place)
        let reply = peer(
            Arrival(
                connection: Int(id.rawValue), number: counts[id] ?? 0, destination: place, time: now.bootMilliseconds))
        if case .nothing = reply {
            plan(.timeOut(send, id), after: Self.timeOut)
        } else {
            plan(.reply(send, id, reply), after: Self.roundTrip)
        }
    }

    private mutating func obey(_ effect: PoolEffect) {
        switch effect {
        case .connect(let id): plan(.opened(id), after: 3 * Self.roundTrip)
        case .close(let id, _): plan(.closed(id), after: 10)
        case .ping(let id): plan(.pong(id), after: Self.roundTrip)
        case .report(let report): reports.append(report)
        case .drain: break
        }
    }
}
