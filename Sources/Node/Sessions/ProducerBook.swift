internal import Codes
internal import Configuration
internal import Gateway
internal import Messaging

/// What each producer and admin takes of this node, over all its connections and keys, and what it may take. Says yes
/// or no; knows neither sockets nor clocks. Who is meant is the name in the certificate. A second one is kept of the
/// other nodes: `MeshBounds` says what they may hold.
struct ProducerBook {
    /// What somebody can have too much of; the names are those of the settings and metrics.
    enum Limit: String, CaseIterable {
        case connections
        case connectionsPerMinute = "connections_per_minute"
        case httpRequests = "http_requests"
        case requestsPerSecond = "requests_per_second"
        case waitingBytes = "waiting_bytes"
        case names
        case deviceTokens = "device_tokens"
        case updateTokens = "update_tokens"
        case channels
        /// What nobody does by chance: bytes on a connection of which no message can be read, or an identity that is
        /// not the client's to take. There is no setting for it.
        case hostile
    }

    /// A connection as the port sees it.
    struct Connection {
        let descriptor: Int32
        /// Whose it is; nil while no message has come over it.
        let name: String?
        let acceptedAt: Int64
        let waitingBytes: Int
    }

    /// A connection that was let in and of which no message has come. libzmq does not tell which descriptor it has, so
    /// it is kept as long as a silent one is open that can be it, be that somebody else's.
    private struct Silent {
        let connection: UInt64
        let userID: String
        let at: Int64
        /// It may have been one that filled memory.
        var isSuspect = false

        /// Whether a connection that was accepted at a time can be this one.
        func canBe(acceptedAt: Int64) -> Bool { [acceptedAt].hasNeighbour(of: at) }
    }

    private struct Account {
        var limits: ProducerLimits
        var arrivals: RateLimit
        var connections = 0
        var silent: [Silent] = []
        /// How many of the silent ones that the last look could see are open: at least, and at most.
        var open = (certain: 0, possible: 0)
        var suspendedUntil: Int64 = 0
        var suspendedMilliseconds: Int64 = 0
        /// How many of its connections may have filled memory and have never spoken since, ended ones among them.
        var suspects = 0
        var refused = [UInt64](repeating: 0, count: Limit.allCases.count)

        /// Takes other limits; what was taken so far is forgotten.
        mutating func use(_ limits: ProducerLimits) {
            guard limits != self.limits else { return }
            let fresh = Account(limits)
            (self.limits, arrivals) = (fresh.limits, fresh.arrivals)
        }

        init(_ limits: ProducerLimits) {
            self.limits = limits
            arrivals = RateLimit(limits.connectionsPerMinute, inMilliseconds: 60_000, burst: limits.connections)
        }

        mutating func refuse(_ limit: Limit) -> Bool {
            refused[limit.index] += 1
            return false
        }
    }

    /// Longest time between accepting a connection and the ZAP handler's being asked.
    static let handshakeMilliseconds: Int64 = 6_000
    /// A connection that was let in is among those that the port sees at the latest then.
    private static let noticeMilliseconds: Int64 = 2_000
    /// Most bytes of a connection that belong to no message: the longest has 192 KiB.
    static let unheardBytesMax = 1 << 20
    /// Bytes that pings may take of a connection, a second.
    static let pingBytesPerSecond: Int64 = 20
    /// For so long a name is not let in after its first connection that filled memory; four times as long each time.
    static let suspensionMilliseconds: Int64 = 60_000
    static let suspensionMillisecondsMax: Int64 = 86_400_000

    private var settings: [String: ProducerLimits] = [:]
    private var accounts: [String: Account] = [:]
    /// When silent connections were last compared with the open ones.
    private var lookedAt = Int64.min / 2
    /// How many connections were cut of which nothing could be read, when the last one, and whose it may have been.
    private var floods: (count: Int, at: Int64, names: [String]) = (0, 0, [])

    init(_ producers: [ProducerSettings]) { use(producers) }

    /// Takes the limits of `[producer.NAME]`, also while connections are open.
    mutating func use(_ producers: [ProducerSettings]) {
        settings = Dictionary(producers.map { ($0.name, $0.limits) }, uniquingKeysWith: { first, _ in first })
        for name in accounts.keys {
            let limits = limits(of: name)
            accounts[name]?.use(limits)
        }
    }

    func limits(of name: String) -> ProducerLimits { settings[name] ?? ProducerLimits() }

    private mutating func with<Result>(_ name: String, _ body: (inout Account) -> Result) -> Result {
        let settings = settings
        return body(&accounts[name, default: Account(settings[name] ?? ProducerLimits())])
    }

    // MARK: Connections

    /// Whether a connection is let in; asked during its handshake. `userID` says with which key it comes.
    ///
    /// One that says nothing may stay: libzmq connects again by itself when a node was started again, and a producer
    /// without events has nothing to say. But it may have taken an identity that libzmq gives later, and only its first
    /// message would tell (Docs/Security.md); so each name has a few of them.
    mutating func admits(_ connection: UInt64, of name: String, as userID: String = "", now: Int64) -> Bool {
        let seenBefore = seenBefore
        return with(name) { account in
            guard now >= account.suspendedUntil else { return account.refuse(.hostile) }
            // What may as well be another one's keeps nobody out.
            let unseen = account.silent.count { $0.at >= seenBefore }
            guard min(account.silent.count, unseen + account.open.certain) < account.limits.connections else {
                return account.refuse(.connections)
            }
            // Twice as many as may have sessions: those of a lost network are noticed late, and whoever has too many
            // shall be told.
            guard account.connections < 2 * account.limits.connections else { return account.refuse(.connections) }
            guard account.arrivals.take(now: now) else { return account.refuse(.connectionsPerMinute) }
            account.silent.append(Silent(connection: connection, userID: userID, at: now))
            return true
        }
    }

    /// The first message of a connection has come.
    mutating func heard(_ connection: UInt64, of name: String) {
        with(name) { account in
            if account.silent.contains(where: { $0.connection == connection && $0.isSuspect }) { account.suspects -= 1 }
            account.silent.removeAll { $0.connection == connection }
            account.connections += 1
        }
    }

    /// How many connections with a key may be open of which nothing was heard; no fewer than there are.
    func silentCount(of name: String, as userID: String) -> Int {
        guard let account = accounts[name] else { return 0 }
        let own = account.silent.filter { $0.userID == userID }
        return min(own.count, own.count { $0.at >= seenBefore } + account.open.possible)
    }

    /// A connection that was heard has ended.
    mutating func ended(_ name: String) { with(name) { $0.connections = max(0, $0.connections - 1) } }

    /// Which limit somebody would exceed over HTTP with so many connections and bytes of requests under way; nil: none.
    mutating func limitReached(by name: String, connections: Int, bytes: Int) -> String? {
        let limits = limits(of: name)
        let limit: Limit? =
            connections > limits.httpRequests ? .httpRequests : bytes > limits.waitingBytes ? .waitingBytes : nil
        if let limit { refused(name, limit) }
        return limit?.rawValue
    }

    /// Notes a refusal that was decided elsewhere, as that of requests.
    mutating func refused(_ name: String, _ limit: Limit) { _ = with(name) { $0.refuse(limit) } }

    // MARK: What libzmq does not bound

    /// Which connections are to be cut: libzmq collects the parts of a message until the last one comes, and what comes
    /// over a connection whose identity another one has, without bound.
    mutating func excess(_ connections: [Connection], now: Int64) -> [Int32] {
        forgetEnded(silentSince: connections.filter { $0.name == nil }.map(\.acceptedAt), now: now)
        var cut: [Int32] = []
        var waiting: [String: [(descriptor: Int32, bytes: Int)]] = [:]
        for connection in connections {
            let pings = Int((now - connection.acceptedAt) / 1000 * Self.pingBytesPerSecond)
            guard let name = connection.name else {
                // Whoever has nothing to say for a day still answers pings.
                if connection.waitingBytes - pings > Self.unheardBytesMax {
                    cut.append(connection.descriptor)
                    suspend(acceptedAt: connection.acceptedAt, now: now)
                }
                continue
            }
            let bytes = connection.waitingBytes - pings
            if bytes > 0 { waiting[name, default: []].append((connection.descriptor, bytes)) }
        }
        for (name, all) in waiting {
            var sum = all.reduce(0) { $0 + $1.bytes }
            let most = limits(of: name).waitingBytes
            guard sum > most else { continue }
            for (descriptor, bytes) in all.sorted(by: { $0.bytes > $1.bytes }) where sum > most {
                cut.append(descriptor)
                refused(name, .waitingBytes)
                sum -= bytes
            }
        }
        return cut
    }

    /// Takes note of connections between nodes, which a `MeshPort` bounds itself. `silentSince`: when those were
    /// accepted of which nothing was heard.
    mutating func follow(_ changes: [ProducerPort.Change], silentSince: [Int64], now: Int64) {
        for change in changes {
            switch change {
            case .heard(let connection): heard(connection.number, of: Certificate.name(ofUserID: connection.userID))
            case .ended(let connection): ended(Certificate.name(ofUserID: connection.userID))
            case .claimed: break
            }
        }
        forgetEnded(silentSince: silentSince, now: now)
    }

    /// Connections that were let in before this time were among the open ones at the last look, or had ended.
    private var seenBefore: Int64 { lookedAt - Self.noticeMilliseconds }

    /// Forgets silent connections that none of the open ones can be, and counts how many of each name are still there:
    /// after a node was started again all come at once, and those that end later cannot be told from those that stay.
    private mutating func forgetEnded(silentSince: [Int64], now: Int64) {
        guard now >= lookedAt + Self.noticeMilliseconds / 2 else { return }
        lookedAt = now
        let open = silentSince.sorted()
        let (names, seenBefore) = (accounts.keys.filter { accounts[$0]?.silent.isEmpty == false }, seenBefore)
        for name in names {
            accounts[name]?.silent.removeAll { $0.at < seenBefore && !open.hasNeighbour(of: $0.at) }
        }
        for name in names {
            let own = accounts[name]?.silent.map(\.at) ?? []
            let possible = open.filter { own.hasNeighbour(of: $0) }
            let others = names.reduce(0) { sum, other in
                sum + (other == name ? 0 : accounts[other]?.silent.count { possible.hasNeighbour(of: $0.at) } ?? 0)
            }
            accounts[name]?.open = (max(0, possible.count - others), possible.count)
        }
    }

    /// Lets the name wait whose connection it was that nothing could be read of: libzmq may never give back what it has
    /// sent. No message says whose it was, and whoever delays his handshake chooses who else may have been it. A name
    /// waits when it alone can have been, or when too many of its connections can and have never spoken: every flood
    /// adds one for whoever made it, and he cannot make connections for another name.
    private mutating func suspend(acceptedAt: Int64, now: Int64) {
        let names = accounts.filter { $0.value.silent.contains { $0.canBe(acceptedAt: acceptedAt) } }.keys.sorted()
        // Connections of honest producers that happened to be silent must not add up over months.
        if recentFloods(now: now) == nil {
            for name in accounts.keys { with(name) { $0.suspects = $0.silent.count(where: \.isSuspect) } }
        }
        if !names.isEmpty { floods = (floods.count + 1, now, names) }
        for name in names {
            let isTooOften: Bool = with(name) { account in
                for index in account.silent.indices where account.silent[index].canBe(acceptedAt: acceptedAt) {
                    if !account.silent[index].isSuspect { account.suspects += 1 }
                    account.silent[index].isSuspect = true
                }
                return account.suspects > 2 * account.limits.connections
            }
            if names.count == 1 || isTooOften { suspend(name, now: now) }
        }
    }

    /// Lets nobody of a name in for a while: longer each time, until a day has gone by without one.
    mutating func suspend(_ name: String, now: Int64) {
        with(name) { account in
            _ = account.refuse(.hostile)
            guard now >= account.suspendedUntil else { return }
            let isLongAgo = now - account.suspendedUntil > Self.suspensionMillisecondsMax
            let former = isLongAgo ? 0 : account.suspendedMilliseconds
            account.suspendedMilliseconds = min(
                max(Self.suspensionMilliseconds, 4 * former), Self.suspensionMillisecondsMax)
            account.suspendedUntil = now + account.suspendedMilliseconds
        }
    }

    // MARK: What it tells

    /// How many connections have filled memory, and whose the last may have been; nil when that is a day ago.
    func recentFloods(now: Int64) -> (count: Int, names: [String])? {
        guard floods.count > 0, now - floods.at < Self.suspensionMillisecondsMax else { return nil }
        return (floods.count, floods.names)
    }

    /// What somebody was refused, by name.
    struct Report {
        let name: String
        let connections: Int
        let refused: [(limit: Limit, count: UInt64)]
    }

    var reports: [Report] {
        accounts.sorted { $0.key < $1.key }.map { name, account in
            Report(
                name: name, connections: account.connections,
                refused: Limit.allCases.map { ($0, account.refused[$0.index]) }.filter { $0.1 > 0 })
        }
    }
}

extension ProducerBook.Limit {
    /// The limit that a refusal names; nil when it is about something else.
    init?(of fault: Fault) {
        guard fault.code == .producerLimit || fault.code == .nodeLimit else { return nil }
        self.init(rawValue: fault.place)
    }

    fileprivate var index: Int { Self.allCases.firstIndex(of: self) ?? 0 }
}

extension [Int64] {
    /// Whether one of these times, in their order, is so near to another one that a connection can have been accepted
    /// at the one and let in at the other.
    fileprivate func hasNeighbour(of time: Int64) -> Bool {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if self[middle] > time - ProducerBook.handshakeMilliseconds { high = middle } else { low = middle + 1 }
        }
        return low < count && self[low] < time + ProducerBook.handshakeMilliseconds
    }
}
