package import CarillonPrimitives
package import Codes

/// Accounts for what each producer and admin uses of this node, over all its connections and CURVE keys, and applies
/// its limits. Callers are identified by certificate name. Uses neither sockets nor clocks. A second tracker covers the
/// other nodes, with limits from `MeshBounds`.
package struct QuotaTracker: Sendable {
    /// One open TCP connection of a ZeroMQ listener, as passed to `excess`.
    package struct Connection: Sendable {
        let descriptor: Int32
        let name: String?
        let acceptedAt: BootTime
        let waitingBytes: Int

        /// Describes a connection. `name` is the certificate's name, or nil until the first message arrives.
        package init(descriptor: Int32, name: String?, acceptedAt: BootTime, waitingBytes: Int) {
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
        let at: BootTime
        /// Whether this may be a connection that was closed for sending too many bytes before its first message.
        var isSuspect = false

        /// Whether an open socket that was accepted at this time could be this connection, judged by time alone.
        func canBe(acceptedAt: BootTime) -> Bool { [acceptedAt].hasNeighbor(of: at) }
    }

    private struct Account {
        var limits: ListenerLimits
        var arrivals: RateLimit
        /// The rate limit on HTTP requests. It also covers lint requests, pages and malformed bodies, which the
        /// gateway's own limit never sees.
        var httpRequests: RateLimit
        var connections = 0
        var silent: [Silent] = []
        /// Lower and upper bounds on how many of the `silent` connections were open at the last check.
        var open = (certain: 0, possible: 0)
        var suspendedUntil: BootTime = .zero
        var suspendedMilliseconds: Int64 = 0
        /// How many of this caller's connections, open or closed, are suspected of a flood and have sent no message.
        var suspects = 0
        var refused = [UInt64](repeating: 0, count: CallerLimit.allCases.count)
        /// Why and when the caller's latest handshake was refused.
        var lastRefusal: (cause: HandshakeRefusal, at: BootTime)?

        /// Applies changed limits, which resets the rate limits.
        mutating func use(_ limits: ListenerLimits) {
            guard limits != self.limits else { return }
            let fresh = Account(limits)
            self.limits = fresh.limits
            arrivals = fresh.arrivals
            httpRequests = fresh.httpRequests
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

        mutating func refuseHandshake(_ cause: HandshakeRefusal, now: BootTime) -> Bool {
            lastRefusal = (cause, now)
            return refuse(cause.limit)
        }
    }

    /// The longest time from accepting a connection until libzmq asks to authenticate it (its ZAP request).
    static let handshakeMilliseconds: Int64 = 6_000
    /// The longest time from allowing a connection until it appears among the listener's open connections.
    private static let noticeMilliseconds: Int64 = 2_000
    /// The most bytes buffered for a connection before its first message. The longest message has 192 KiB.
    static let unheardBytesMax = 1 << 20
    /// How many bytes for each second of a connection's age are assumed to be pings, and not counted as waiting.
    static let pingBytesPerSecond: Int64 = 20
    /// How long a caller's new connections are refused after its first offence. Each further suspension is four times
    /// as long, up to `suspensionMillisecondsMax`.
    static let suspensionMilliseconds: Int64 = 60_000
    static let suspensionMillisecondsMax: Int64 = 86_400_000

    /// For how long `limitedProducers` reports a refusal.
    static let refusalReportMilliseconds: Int64 = 300_000

    private var settings: [String: ListenerLimits]
    private let otherLimits: ListenerLimits
    private var accounts: [String: Account] = [:]
    /// The certificate name of each CURVE key that was allowed to connect as a caller, by the key's ZAP user ID.
    private var keyNames: [String: String] = [:]
    /// When `forgetEnded` last compared the `silent` entries with the open connections.
    private var polledAt = BootTime(milliseconds: Int64.min / 2)
    /// How many connections were cut for flooding, when the last one was, and the names it may have belonged to.
    private var floods: (count: Int, at: BootTime, names: [String]) = (0, .zero, [])

    /// Tracks connections that claimed a ZeroMQ routing identity and sent no message. It stays empty in the tracker for
    /// other nodes, because the mesh has no routing identities.
    package var hidden = HiddenConnections()

    /// Creates an empty tracker. `limits` has the limits by certificate name, and `otherLimits` apply to all other
    /// names.
    package init(limits: [String: ListenerLimits], otherLimits: ListenerLimits) {
        settings = limits
        self.otherLimits = otherLimits
    }

    /// Replaces the limits by certificate name. They apply at once, also to callers that are already connected.
    package mutating func use(_ new: [String: ListenerLimits]) {
        settings = new
        for name in accounts.keys {
            let limits = limits(of: name)
            accounts[name]?.use(limits)
        }
    }

    private func limits(of name: String) -> ListenerLimits { settings[name] ?? otherLimits }

    private mutating func with<Result>(_ name: String, _ body: (inout Account) -> Result) -> Result {
        let settings = settings
        let otherLimits = otherLimits
        return body(&accounts[name, default: Account(settings[name] ?? otherLimits)])
    }

    // MARK: Connections

    /// Decides during the handshake whether to allow a connection. `userID` identifies its CURVE key.
    ///
    /// A silent connection may stay open: libzmq reconnects by itself after a node restarts, and an idle producer sends
    /// nothing. But it may have claimed an identity that libzmq will assign later, which only its first message would
    /// reveal (Docs/Security.md). So the silent connections of each name are limited.
    package mutating func allows(_ connection: UInt64, of name: String, as userID: String = "", now: BootTime) -> Bool {
        let seenBefore = seenBefore
        return with(name) { account in
            let most: Int = account.limits.connections
            let perMinute: Int = account.limits.connectionsPerMinute
            guard now >= account.suspendedUntil else {
                return account.refuseHandshake(.suspended(seconds: (account.suspendedUntil - now) / 1000 + 1), now: now)
            }
            // Do not count silent connections that could belong to another name.
            let unseen = account.silent.count { $0.at >= seenBefore }
            guard min(account.silent.count, unseen + account.open.certain) < most else {
                return account.refuseHandshake(.connections(most), now: now)
            }
            // Allow twice the session limit: connections lost to a network failure are noticed late, and a caller with
            // too many sessions needs a connection to receive the error.
            guard account.connections < 2 * most else { return account.refuseHandshake(.connections(most), now: now) }
            guard account.arrivals.charge(now: now) else {
                return account.refuseHandshake(.connectionsPerMinute(perMinute), now: now)
            }
            account.silent.append(Silent(connection: connection, userID: userID, at: now))
            return true
        }
    }

    /// Whether to allow a connection to the producers' port. Besides the checks of `allows`, it refuses a CURVE key
    /// that has too many `HiddenConnections`.
    package mutating func allowsCaller(_ connection: UInt64, of name: String, as userID: String, now: BootTime) -> Bool
    {
        guard !isShutOut(userID, of: name) else { return with(name) { $0.refuseHandshake(.keyBlocked, now: now) } }
        guard allows(connection, of: name, as: userID, now: now) else { return false }
        keyNames[userID] = name
        hidden.opened(connection, with: userID, now: now)
        return true
    }

    private func isShutOut(_ userID: String, of name: String) -> Bool {
        hidden.hasTooMany(userID, connections: limits(of: name).connections)
    }

    /// Notes a connection's first message, which moves it from the caller's silent connections to its counted ones.
    package mutating func noteReceived(_ connection: UInt64, of name: String) {
        with(name) { account in
            if account.silent.contains(where: { $0.connection == connection && $0.isSuspect }) { account.suspects -= 1 }
            account.silent.removeAll { $0.connection == connection }
            account.connections += 1
        }
    }

    /// An upper bound on the open connections with the CURVE key `userID` that have sent no message.
    package func silentCount(of name: String, as userID: String) -> Int {
        guard let account = accounts[name] else { return 0 }
        let own = account.silent.filter { $0.userID == userID }
        return min(own.count, own.count { $0.at >= seenBefore } + account.open.possible)
    }

    /// Notes the end of a connection that had sent a message.
    package mutating func ended(_ name: String) { with(name) { $0.connections = max(0, $0.connections - 1) } }

    /// Counts an HTTP request of a caller that has these `connections` and `bytes` in progress. Returns the fault for
    /// the limit that it exceeds, or nil.
    package mutating func countRequest(of name: String, connections: Int, bytes: Int, now: BootTime) -> Fault? {
        let reached: (limit: CallerLimit, value: Int)? = with(name) { account in
            let limits = account.limits
            if connections > limits.httpRequests { return (.httpRequests, limits.httpRequests) }
            if bytes > limits.waitingBytes { return (.waitingBytes, limits.waitingBytes) }
            // With `connections` 0, this is more body of a request that was already counted against the rate.
            if connections == 0 { return nil }
            return account.httpRequests.charge(now: now) ? nil : (.requestsPerSecond, limits.requestsPerSecond)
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
    package mutating func excess(_ connections: [Connection], now: BootTime) -> [Int32] {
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
    private var seenBefore: BootTime { polledAt - Self.noticeMilliseconds }

    /// Drops silent entries that match no open connection, and estimates how many remain open per name. Only bounds are
    /// known: after a restart all clients connect at once, so accept times do not tell them apart. `silentSince` holds
    /// the accept times of the open connections that have sent no message.
    package mutating func forgetEnded(silentSince: [BootTime], now: BootTime) {
        guard now >= polledAt + Self.noticeMilliseconds / 2 else { return }
        polledAt = now
        let open = silentSince.sorted()
        let names = accounts.keys.filter { accounts[$0]?.silent.isEmpty == false }
        let seenBefore = seenBefore
        for name in names {
            accounts[name]?.silent.removeAll { $0.at < seenBefore && !open.hasNeighbor(of: $0.at) }
        }
        for name in names {
            let own = accounts[name]?.silent.map(\.at) ?? []
            let possible = open.filter { own.hasNeighbor(of: $0) }
            let others = names.reduce(0) { sum, other in
                sum + (other == name ? 0 : accounts[other]?.silent.count { possible.hasNeighbor(of: $0.at) } ?? 0)
            }
            accounts[name]?.open = (max(0, possible.count - others), possible.count)
        }
    }

    /// Suspends the caller behind a flooding connection, because libzmq may never free the memory.
    ///
    /// Only the accept time hints at the caller, and an attacker can delay the handshake to cast suspicion on others.
    /// So a caller is suspended only if it is the sole candidate or has too many suspect connections. Every flood adds
    /// one to the attacker's count, and the attacker cannot open connections under another name.
    private mutating func suspend(acceptedAt: BootTime, now: BootTime) {
        let names = accounts.filter { $0.value.silent.contains { $0.canBe(acceptedAt: acceptedAt) } }.keys.sorted()
        // After a day without floods, recount the suspects, so that honest producers do not collect them over months.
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

    /// Refuses a caller's new connections for a minute, or four times as long as last time, up to a day. A day without
    /// a suspension resets the length.
    package mutating func suspend(_ name: String, now: BootTime) {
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

    /// How many connections were ever cut for flooding, and the callers suspected of the last one; nil if there was
    /// none in the past day.
    package func recentFloods(now: BootTime) -> (count: Int, names: [String])? {
        guard floods.count > 0, now - floods.at < Self.suspensionMillisecondsMax else { return nil }
        return (floods.count, floods.names)
    }

    /// The ZAP user IDs of the CURVE keys that are refused because they have too many `HiddenConnections`.
    package var shutOut: [String] { keyNames.filter { isShutOut($0.key, of: $0.value) }.keys.sorted() }

    /// Why `allows` or `allowsCaller` last refused this name.
    package func lastRefusal(of name: String) -> HandshakeRefusal? { accounts[name]?.lastRefusal?.cause }

    /// The producers whose handshakes were recently refused at a limit of theirs, sorted by name. Admins and readers
    /// are left out: their commands wait the limit out, and polling the status must not raise a warning.
    package func limitedProducers(now: BootTime) -> [(name: String, cause: HandshakeRefusal)] {
        settings.keys.sorted().compactMap { name in
            guard let (cause, at) = accounts[name]?.lastRefusal, cause.limit != .hostile else { return nil }
            return now - at < Self.refusalReportMilliseconds ? (name, cause) : nil
        }
    }

    /// The callers that were recently charged with `HiddenConnections`, sorted by name, each with its worst key's count
    /// and the count above which a key is blocked.
    package func hiddenSuspects(now: BootTime) -> [(name: String, count: Int, most: Int)] {
        let counts: [String: Int] = Dictionary(
            keyNames.map { ($0.value, hidden.recentCount(of: $0.key, now: now)) }, uniquingKeysWith: max)
        return counts.filter { $0.value > 0 }.sorted { $0.key < $1.key }.map { name, count in
            (name, count, max(limits(of: name).connections, HiddenConnections.limitMin))
        }
    }

    /// One caller's number of connections, and how often it exceeded each limit.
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

extension [BootTime] {
    /// Whether this sorted array has a time within `handshakeMilliseconds` of `time`, so that the two could be the
    /// accept time and the handshake time of one connection.
    fileprivate func hasNeighbor(of time: BootTime) -> Bool {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if self[middle] > time - QuotaTracker.handshakeMilliseconds { high = middle } else { low = middle + 1 }
        }
        return low < count && self[low] < time + QuotaTracker.handshakeMilliseconds
    }
}
