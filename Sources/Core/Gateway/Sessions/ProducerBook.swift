package import Codes

/// Accounts for what each producer and admin uses of this node, over all its connections and keys, and applies its
/// limits. Callers are identified by certificate name. Uses neither sockets nor clocks. A second book covers the other
/// nodes, with limits from `MeshBounds`.
package struct ProducerBook: Sendable {
    /// A connection as the port sees it.
    package struct Connection: Sendable {
        let descriptor: Int32
        let name: String?
        let acceptedAt: Int64
        let waitingBytes: Int

        /// Describes a connection. `name` is the certificate's name, or nil until the first message arrives.
        package init(descriptor: Int32, name: String?, acceptedAt: Int64, waitingBytes: Int) {
            self.descriptor = descriptor
            self.name = name
            self.acceptedAt = acceptedAt
            self.waitingBytes = waitingBytes
        }
    }

    /// An allowed connection that has sent no message. libzmq does not reveal its descriptor, so the entry is kept
    /// while any silent connection accepted at about the same time is open, even another caller's.
    private struct Silent {
        let connection: UInt64
        let userID: String
        let at: Int64
        /// Whether this may have been a connection that was cut for flooding.
        var isSuspect = false

        /// Whether a connection that was accepted at a time can be this one.
        func canBe(acceptedAt: Int64) -> Bool { [acceptedAt].hasNeighbour(of: at) }
    }

    private struct Account {
        var limits: ListenerLimits
        var arrivals: RateLimit
        /// The gateway limits the request rate too, but never sees lint requests, pages or malformed bodies.
        var httpRequests: RateLimit
        var connections = 0
        var silent: [Silent] = []
        /// Lower and upper bounds on how many of the `silent` connections were open at the last check.
        var open = (certain: 0, possible: 0)
        var suspendedUntil: Int64 = 0
        var suspendedMilliseconds: Int64 = 0
        /// How many of the name's connections, open or closed, are suspected of a flood and have sent no message.
        var suspects = 0
        var refused = [UInt64](repeating: 0, count: CallerLimit.allCases.count)

        /// Applies changed limits, which resets the rate limits.
        mutating func use(_ limits: ListenerLimits) {
            guard limits != self.limits else { return }
            let fresh = Account(limits)
            (self.limits, arrivals, httpRequests) = (fresh.limits, fresh.arrivals, fresh.httpRequests)
        }

        init(_ limits: ListenerLimits) {
            self.limits = limits
            arrivals = RateLimit(limits.connectionsPerMinute, inMilliseconds: 60_000, burst: limits.connections)
            httpRequests = RateLimit(limits.requestsPerSecond, inMilliseconds: 1_000, burst: limits.requestsPerSecond)
        }

        mutating func refuse(_ limit: CallerLimit) -> Bool {
            refused[limit.index] += 1
            return false
        }
    }

    /// The longest time from accepting a connection to its ZAP request.
    static let handshakeMilliseconds: Int64 = 6_000
    /// The longest time until an allowed connection appears in the port's list.
    private static let noticeMilliseconds: Int64 = 2_000
    /// The most bytes buffered for a connection before its first message. The longest message has 192 KiB.
    static let unheardBytesMax = 1 << 20
    /// A connection's allowance for ping traffic.
    static let pingBytesPerSecond: Int64 = 20
    /// How long a name is suspended after its first offence; each further suspension is four times as long.
    static let suspensionMilliseconds: Int64 = 60_000
    static let suspensionMillisecondsMax: Int64 = 86_400_000

    private var settings: [String: ListenerLimits]
    private let otherLimits: ListenerLimits
    private var accounts: [String: Account] = [:]
    /// The certificate name of each key that was admitted at the producers' port, by user ID.
    private var keyNames: [String: String] = [:]
    /// When silent connections were last compared with the open ones.
    private var lookedAt = Int64.min / 2
    /// How many connections were cut for flooding, when the last one was, and the names it may have belonged to.
    private var floods: (count: Int, at: Int64, names: [String]) = (0, 0, [])

    /// Stays empty in the book of the other nodes, because the mesh has no routing identities.
    package var hidden = HiddenConnections()

    /// Begins without connections. `limits` has the limits by name, and `otherLimits` apply to all other names.
    package init(limits: [String: ListenerLimits], otherLimits: ListenerLimits) {
        settings = limits
        self.otherLimits = otherLimits
    }

    /// Takes new limits by name, also while connections are open.
    package mutating func use(_ new: [String: ListenerLimits]) {
        settings = new
        for name in accounts.keys {
            let limits = limits(of: name)
            accounts[name]?.use(limits)
        }
    }

    private func limits(of name: String) -> ListenerLimits { settings[name] ?? otherLimits }

    private mutating func with<Result>(_ name: String, _ body: (inout Account) -> Result) -> Result {
        let (settings, otherLimits) = (settings, otherLimits)
        return body(&accounts[name, default: Account(settings[name] ?? otherLimits)])
    }

    // MARK: Connections

    /// Decides during the handshake whether to allow a connection. `userID` identifies its key.
    ///
    /// A silent connection may stay open: libzmq reconnects by itself after a node restarts, and an idle producer sends
    /// nothing. But it may have claimed an identity that libzmq will assign later, which only its first message would
    /// reveal (Docs/Security.md). So the silent connections of each name are limited.
    package mutating func allows(_ connection: UInt64, of name: String, as userID: String = "", now: Int64) -> Bool {
        let seenBefore = seenBefore
        return with(name) { account in
            guard now >= account.suspendedUntil else { return account.refuse(.hostile) }
            // Do not count silent connections that could belong to another name.
            let unseen = account.silent.count { $0.at >= seenBefore }
            guard min(account.silent.count, unseen + account.open.certain) < account.limits.connections else {
                return account.refuse(.connections)
            }
            // Allow twice the session limit: connections lost to a network failure are noticed late, and a caller with
            // too many sessions needs a connection to receive the error.
            guard account.connections < 2 * account.limits.connections else { return account.refuse(.connections) }
            guard account.arrivals.take(now: now) else { return account.refuse(.connectionsPerMinute) }
            account.silent.append(Silent(connection: connection, userID: userID, at: now))
            return true
        }
    }

    /// Decides about a connection to the producers' port, where the key's hidden connections count as well.
    package mutating func allowsCaller(_ connection: UInt64, of name: String, as userID: String, now: Int64) -> Bool {
        guard !isShutOut(userID, of: name) else { return with(name) { $0.refuse(.hostile) } }
        guard allows(connection, of: name, as: userID, now: now) else { return false }
        keyNames[userID] = name
        hidden.opened(connection, with: userID, now: now)
        return true
    }

    private func isShutOut(_ userID: String, of name: String) -> Bool {
        hidden.hasTooMany(userID, connections: limits(of: name).connections)
    }

    /// The first message of a connection has come.
    package mutating func heard(_ connection: UInt64, of name: String) {
        with(name) { account in
            if account.silent.contains(where: { $0.connection == connection && $0.isSuspect }) { account.suspects -= 1 }
            account.silent.removeAll { $0.connection == connection }
            account.connections += 1
        }
    }

    /// An upper bound on the open connections with this key that have sent no message.
    package func silentCount(of name: String, as userID: String) -> Int {
        guard let account = accounts[name] else { return 0 }
        let own = account.silent.filter { $0.userID == userID }
        return min(own.count, own.count { $0.at >= seenBefore } + account.open.possible)
    }

    /// Notes the end of a connection that had sent a message.
    package mutating func ended(_ name: String) { with(name) { $0.connections = max(0, $0.connections - 1) } }

    /// Counts an HTTP request, and returns the limit that its caller exceeds with these connections and request bytes
    /// in progress, if any.
    package mutating func countRequest(of name: String, connections: Int, bytes: Int, now: Int64) -> Fault? {
        let reached: (limit: CallerLimit, value: Int)? = with(name) { account in
            let limits = account.limits
            if connections > limits.httpRequests { return (.httpRequests, limits.httpRequests) }
            if bytes > limits.waitingBytes { return (.waitingBytes, limits.waitingBytes) }
            // The body of a request that is already counted has grown.
            if connections == 0 { return nil }
            return account.httpRequests.take(now: now) ? nil : (.requestsPerSecond, limits.requestsPerSecond)
        }
        guard let (limit, value) = reached else { return nil }
        refused(name, limit)
        return Fault(.producerLimit, limit.reached(by: name, value: value), at: limit.rawValue)
    }

    /// Counts a refusal that was decided elsewhere, such as by the request rate limit.
    package mutating func refused(_ name: String, _ limit: CallerLimit) { _ = with(name) { $0.refuse(limit) } }

    // MARK: What libzmq does not bound

    /// The descriptors of connections to cut for buffering too much. libzmq puts no bound on the parts of an unfinished
    /// message, nor on data from a connection whose identity is already in use.
    package mutating func excess(_ connections: [Connection], now: Int64) -> [Int32] {
        forgetEnded(silentSince: connections.filter { $0.name == nil }.map(\.acceptedAt), now: now)
        var cut: [Int32] = []
        var waiting: [String: [(descriptor: Int32, bytes: Int)]] = [:]
        for connection in connections {
            let pings = Int((now - connection.acceptedAt) / 1000 * Self.pingBytesPerSecond)
            guard let name = connection.name else {
                // An idle connection still answers pings, and those bytes add up over a day.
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

    /// Connections allowed before this time were either listed by the port at the last check or had closed.
    private var seenBefore: Int64 { lookedAt - Self.noticeMilliseconds }

    /// Drops silent entries that match no open connection, and estimates how many remain open per name. Only bounds are
    /// known: after a restart all clients connect at once, so accept times do not tell them apart. `silentSince` holds
    /// the accept times of the open connections that have sent no message.
    package mutating func forgetEnded(silentSince: [Int64], now: Int64) {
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

    /// Suspends the name behind a flooding connection, because libzmq may never free the memory. Only the accept time
    /// hints at the name, and an attacker can delay the handshake to cast suspicion on others. So a name is suspended
    /// only if it is the sole candidate or has too many suspect connections: every flood adds one to the attacker's
    /// count, and the attacker cannot open connections under another name.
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

    /// Refuses a name's new connections for a while. Suspensions grow until a day passes without one.
    package mutating func suspend(_ name: String, now: Int64) {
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

    // MARK: Reports

    /// The number of floods and the names suspected of the last; nil if there was none in the past day.
    package func recentFloods(now: Int64) -> (count: Int, names: [String])? {
        guard floods.count > 0, now - floods.at < Self.suspensionMillisecondsMax else { return nil }
        return (floods.count, floods.names)
    }

    /// The user IDs of the keys with too many hidden connections.
    package var shutOut: [String] { keyNames.filter { isShutOut($0.key, of: $0.value) }.keys.sorted() }

    /// One name's connections and its refusals by limit.
    package struct Report: Sendable {
        /// The certificate's name.
        package let name: String
        /// The open connections that have sent a message.
        package let connections: Int
        /// How often each limit was exceeded. Limits that were never exceeded are left out.
        package let refused: [(limit: CallerLimit, count: UInt64)]
    }

    /// A report for each name, sorted by name.
    package var reports: [Report] {
        accounts.sorted { $0.key < $1.key }.map { name, account in
            Report(
                name: name, connections: account.connections,
                refused: CallerLimit.allCases.map { ($0, account.refused[$0.index]) }.filter { $0.1 > 0 })
        }
    }
}

extension CallerLimit {
    fileprivate var index: Int { Self.allCases.firstIndex(of: self) ?? 0 }
}

extension [Int64] {
    /// Whether this sorted array has a time within `handshakeMilliseconds` of `time`, so that the two could be the
    /// accept time and the handshake time of one connection.
    fileprivate func hasNeighbour(of time: Int64) -> Bool {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if self[middle] > time - ProducerBook.handshakeMilliseconds { high = middle } else { low = middle + 1 }
        }
        return low < count && self[low] < time + ProducerBook.handshakeMilliseconds
    }
}
