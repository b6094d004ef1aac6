import CarillonPrimitives

@testable import CarillonDelivery

/// A sender with one app and a scripted peer, in virtual time.
struct SendingWorld {
    /// What the peer does with a request.
    enum Reply {
        case response(UInt16, String? = nil, retryAfter: Int64? = nil)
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
        var time: BootTime
    }

    private enum Event {
        case opened(LinkID)
        case pong(LinkID)
        case reply(FlightID, Reply)
    }

    static let roundTrip: Int64 = 30

    let sender = Sender(lanes: LaneSettings(), timeoutMilliseconds: Sender.usualTimeoutMilliseconds, seed: 5)
    private(set) var now = moment(1_000)
    private(set) var requests = 0
    /// Newest version that arrived, by destination.
    private(set) var arrived: [Destination: UInt64] = [:]
    private(set) var reports: [PoolReport] = []
    private var offered: [Destination: UInt64] = [:]
    private var links: [LinkID: (number: Int, requests: Int)] = [:]
    private var flights: [FlightID: PushRequest] = [:]
    private var agenda: [BootTime: [Event]] = [:]
    private let peer: (Arrival) -> Reply

    init(connections: Int = 4, _ peer: @escaping (Arrival) -> Reply) {
        var settings = PoolSettings()
        settings.connectionsMax = connections
        sender.addApp(0, pool: settings, broadcastsApart: false, now: moment(1_000))
        self.peer = peer
    }

    /// Seconds since the beginning.
    var seconds: Double { Double(now.boot.milliseconds - 1_000) / 1_000 }
    var connects: Int { links.count }
    /// The pool for lanes that are not stuck.
    var pool: ConnectionPool { sender.routes[0].pool }

    /// Whether every destination has the newest version.
    var isDone: Bool { offered.allSatisfy { arrived[$0.key] == $0.value } }

    mutating func offer(_ destinations: Range<Int>, important: Bool = false, isBulk: Bool = false) {
        for number in destinations {
            let place = token(number)
            offered[place, default: 0] += 1
            var item = item(offered[place] ?? 0, important: important, keyHandle: UInt64(number), at: now)
            item.isBulk = isBulk
            sender.lanes.offer(item, to: place, now: now)
        }
    }

    /// Lets time pass until the condition holds; returns the seconds that took, at most `limit`.
    @discardableResult
    mutating func run(_ limit: Double, until isMet: (SendingWorld) -> Bool = { _ in false }) -> Double {
        let start = seconds
        while seconds - start < limit, !isMet(self) { step() }
        return seconds - start
    }

    mutating func step() {
        now = now.advanced(byMilliseconds: 10)
        for event in agenda.removeValue(forKey: now.boot) ?? [] { happen(event) }
        sender.tick(now: now)
        settle()
        sender.dispatch(now: now) { _ in Departure() }
        settle()
    }

    private mutating func plan(_ event: Event, after milliseconds: Int64) {
        agenda[now.boot + milliseconds, default: []].append(event)
    }

    private mutating func happen(_ event: Event) {
        switch event {
        case .opened(let link): sender.routes[link.route].pool.opened(link.connection, limit: 100, now: now)
        case .pong(let link): sender.routes[link.route].pool.pong(link.connection, now: now)
        case .reply(let id, let reply): end(id, reply)
        }
        settle()
    }

    private mutating func end(_ id: FlightID, _ reply: Reply, isCutOff: Bool = false) {
        guard let request = flights.removeValue(forKey: id) else { return }
        switch reply {
        case .response(let status, let reason, let retryAfter):
            let response = ProviderResponse(
                status: status, reason: reason.map { Reason($0) }, retryAfterMilliseconds: retryAfter)
            if status == 200 {
                arrived[request.destination] = max(arrived[request.destination] ?? 0, request.item.sequence)
            }
            sender.answered(id, response, now: now)
        case .reset: sender.failed(id, mayHaveArrived: false, isCutOff: false, now: now)
        case .nothing: sender.failed(id, mayHaveArrived: true, isCutOff: isCutOff, now: now)
        }
    }

    private mutating func settle() {
        while case let effects = sender.takeEffects(), !effects.isEmpty {
            for effect in effects { obey(effect) }
        }
        for report in sender.takeReports() { renewTimestamp(report) }
    }

    /// The core gives what has grown old a fresh timestamp.
    private mutating func renewTimestamp(_ report: LaneReport) {
        guard report.outcome == .stale, report.sequence == offered[report.destination] else { return }
        offered[report.destination, default: 0] += 1
        sender.lanes.offer(
            item(report.sequence + 1, keyHandle: report.keyHandle, at: now), to: report.destination, now: now)
    }

    private mutating func send(_ request: PushRequest) {
        requests += 1
        links[request.link]?.requests += 1
        flights[request.id] = request
        let link = links[request.link] ?? (0, 0)
        let reply = peer(
            Arrival(
                connection: link.number, number: link.requests, destination: request.destination,
                time: now.boot))
        if case .nothing = reply { return }
        plan(.reply(request.id, reply), after: Self.roundTrip)
    }

    private mutating func obey(_ effect: SenderEffect) {
        switch effect {
        case .request(let request): send(request)
        case .cancel(let id, _): end(id, .nothing)
        case .connect(let link):
            links[link] = (links.count + 1, 0)
            plan(.opened(link), after: 3 * Self.roundTrip)
        case .close(let link, _):
            let open = flights.values.filter { $0.link == link }.map(\.id).sorted { $0.rawValue < $1.rawValue }
            for id in open { end(id, .nothing, isCutOff: true) }
            sender.closed(link, .asked, now: now)
        case .ping(let link): plan(.pong(link), after: Self.roundTrip)
        case .tell(_, let report): reports.append(report)
        case .sizesLost, .sizesArrive: break
        }
    }
}
