/// The settings of the connection pool of one origin, which is one app's credentials and one host.
public struct PoolSettings: Hashable, Sendable {
    /// Connections kept open once the pool was needed; 0 to `connectionsMax`. 0 opens one only when something waits.
    public var connectionsMin: Int
    /// Most connections that take requests or are being opened. Draining ones are not counted: their replacement
    /// must not wait.
    public var connectionsMax: Int
    /// At this interval, the pool closes the connections that the interval's peak demand did not need. It is long
    /// enough for the rate limit on new connections (`churn`) to refill.
    var shrinkAfterMilliseconds: Int64 = 60_000
    /// The pool does not shrink below this size.
    var connectionsKept: Int { max(2, connectionsMin) }
    /// Most requests at once on one connection, whatever the peer allows.
    public var streamsMax: Int
    /// The floor of the `BulkWindow`: large audiences may always have this many requests in flight.
    package var bulkWindowMin: Int = 1_024
    /// Requests after which a connection is replaced, before stream identifiers run out at 2^31-1 (RFC 9113 5.1.1).
    public var requestsPerConnectionMax: Int
    /// Most time for TCP, TLS and the first SETTINGS.
    public var connectTimeoutMilliseconds: Int64
    /// The timeout of the first connection attempt. It doubles with each failure up to `connectTimeoutMilliseconds`, so
    /// that one lost packet does not cost the full timeout.
    public var firstConnectTimeoutMilliseconds: Int64
    /// How long an idle connection may be silent before it gets a PING. This keeps NAT mappings alive. Apple finds an
    /// hour fine, and libraries ping every 15 to 60 s (Docs/APNs.md 1.6).
    public var pingAfterIdleMilliseconds: Int64
    /// Idle time after which the next request waits for a PING to be answered. That costs a round trip, but a request
    /// sent into a dead connection would be seconds late and, since it may have arrived, replayed without its alert.
    public var quietAfterMilliseconds: Int64
    /// How long a request waits for an idle connection to answer its PING. The connection is then closed and replaced.
    public var wakeTimeoutMilliseconds: Int64
    /// Silence with requests in flight after which a PING is sent. Together with `pongTimeoutMilliseconds` it is below
    /// the request time-out, so that a dead connection is found before its requests time out one by one.
    public var pingAfterSilenceMilliseconds: Int64
    /// How long to wait for the response to a PING before closing the connection.
    public var pongTimeoutMilliseconds: Int64
    /// How long a draining connection may take to finish its requests before it is closed.
    public var drainTimeoutMilliseconds: Int64
    /// How long the peer may allow no stream while requests wait, before the connection counts as degraded.
    public var starvedAfterMilliseconds: Int64
    /// The number of consecutive failed requests after which a connection counts as degraded.
    public var failuresMax: Int
    /// A connection with two or more consecutive failures also counts as degraded once the first is this old.
    public var failingMilliseconds: Int64
    /// A request is late if it waits longer than this for its response. Detecting that takes up to twice as long.
    public var lateAfterMilliseconds: Int64
    /// How many consecutive requests a connection must serve to prove healthy, which resets the `replacement` backoff.
    public var proofOfHealth: Int
    /// How long a replaced connection may finish its requests while another one works. It is then closed, and they are
    /// retried.
    public var takeBackAfterMilliseconds: Int64
    /// The backoff between replacements of degraded connections while the new ones serve nothing either. The fault is
    /// then not the connection's, and opening more of them would look like an attack.
    public var replacement: BackOff
    /// The back-off while connections fail or end before their first response. Its maximum of 15 s detects recovery
    /// soon and does not flood APNs.
    public var connect: BackOff
    /// The cap on `connect` while the host is unreachable: such attempts cannot burden APNs, and the network may
    /// recover at any moment.
    public var unreachableWaitMilliseconds: Int64
    /// The rate limit for new connections. APNs treats frequent reconnecting as an attack (Docs/APNs.md 1.6).
    public var churn: Budget
    /// The shortest time between two refunds to `churn`, the rate limit on new connections. A connection is refunded if
    /// it has served `proofOfHealth` requests.
    public var refundIntervalMilliseconds: Int64
    /// How many consecutive refusals of the credentials make the pool stop sending.
    public var refusalsMax: Int
    /// The backoff between test requests while APNs refuses the credentials. It starts low, because only the connection
    /// may be at fault.
    public var circuit: BackOff
    /// The number of errors, minus successes, at which a connection is limited to a quarter of its streams. A bad
    /// device token counts as four errors.
    public var penaltyMax: Int

    /// Creates the default settings. All values are our choice, not Apple's.
    public init() {
        connectionsMin = 1
        connectionsMax = 4
        streamsMax = 500
        requestsPerConnectionMax = 1_000_000_000
        connectTimeoutMilliseconds = 10_000
        firstConnectTimeoutMilliseconds = 3_000
        pingAfterIdleMilliseconds = 60_000
        quietAfterMilliseconds = 3_000
        wakeTimeoutMilliseconds = 1_000
        pingAfterSilenceMilliseconds = 3_000
        pongTimeoutMilliseconds = 5_000
        drainTimeoutMilliseconds = 15_000
        starvedAfterMilliseconds = 3_000
        failuresMax = 5
        failingMilliseconds = 1_000
        lateAfterMilliseconds = 2_000
        proofOfHealth = 20
        takeBackAfterMilliseconds = 2_000
        replacement = BackOff(baseMilliseconds: 1_000, maxMilliseconds: 30_000)
        connect = BackOff(baseMilliseconds: 250, maxMilliseconds: 15_000)
        churn = Budget(capacity: 12, refillMillitokensPerSecond: 200)
        unreachableWaitMilliseconds = 5_000
        refundIntervalMilliseconds = 1_000
        refusalsMax = 2
        circuit = BackOff(baseMilliseconds: 1_000, maxMilliseconds: 15_000)
        penaltyMax = 40
    }

    /// A copy with the numbers clamped to their valid ranges.
    func bounded() -> PoolSettings {
        var result = self
        result.connectionsMax = max(1, connectionsMax)
        result.connectionsMin = min(max(0, connectionsMin), result.connectionsMax)
        result.streamsMax = max(1, streamsMax)
        result.requestsPerConnectionMax = min(max(1, requestsPerConnectionMax), 1 << 30 - 1)
        result.refusalsMax = max(1, refusalsMax)
        result.penaltyMax = max(1, penaltyMax)
        result.failuresMax = max(1, failuresMax)
        result.lateAfterMilliseconds = max(1, lateAfterMilliseconds)
        return result
    }
}

extension PoolSettings {
    /// Adapts settings meant for `proven` lanes to the pool for `trust`, which keeps fewer connections.
    mutating func narrow(for trust: LaneGroup.Trust) {
        if trust != .proven { connectionsMin = 0 }
        // APNs closes a connection after some tens of bad tokens. Reconnect slowly, so as not to look like an attack.
        if trust == .doubtful {
            connectionsMax = 1
            churn = Budget(capacity: 3, refillMillitokensPerSecond: 100)
        }
        // A stuck request gets a connection to itself, so that it cannot block others. Reconnect slowly here too.
        if trust == .stuck {
            connectionsMax = 2
            streamsMax = 1
            churn = Budget(capacity: 6, refillMillitokensPerSecond: 100)
        }
    }
}

extension CloseReason {
    /// Whether the connection is closed because it stopped answering, for which a request on it may be to blame.
    var isSilence: Bool { self == .silent || self == .sick || self == .drainTimeout }
}
