public import CarillonPrimitives

/// Identifies one connection of a pool. A pool never reuses an ID.
public struct ConnectionID: RawRepresentable, Hashable, Sendable {
    /// Counts up from 1.
    public let rawValue: UInt64

    /// Wraps the `rawValue` of an ID that a `ConnectionPool` issued.
    public init(rawValue: UInt64) {
        self.rawValue = rawValue
    }
}

/// An action that a pool asks its caller to perform.
public enum PoolEffect: Hashable, Sendable {
    /// Resolve the host anew and open a connection; `opened` or `closed` must follow.
    case connect(ConnectionID)
    /// Close the connection now, even with requests in flight, and then call `closed`.
    case close(ConnectionID, CloseReason)
    /// Send a PING; `pong` may follow.
    case ping(ConnectionID)
    /// Retire the connection on our initiative: start no more requests and let open ones finish. `close` follows.
    case drain(ConnectionID)
    /// Something that an operator should know.
    case report(PoolReport)
}

/// Why a pool closes a connection.
public enum CloseReason: UInt8, Hashable, Sendable {
    /// It was draining, and its last request has ended.
    case drained
    /// It was draining, and still had requests in flight after `drainTimeoutMilliseconds`.
    case drainTimeout
    /// It did not finish opening before the connect timeout.
    case connectTimeout
    /// A PING was not answered.
    case silent
    /// It is degraded, and its remaining requests are to be retried on another connection.
    case sick
    /// It was still being opened when the pool no longer wanted it.
    case unwanted
}

/// Why a connection ended, as the shell saw it.
public enum CloseCause: UInt8, Hashable, Sendable {
    /// A failure of DNS, TCP or TLS, the end of the stream, or a reset. A new connection may work.
    case transient
    /// The pool asked for it with `PoolEffect.close`.
    case asked
    /// The peer refused our certificate in the handshake.
    case credentialsRefused
}

/// How a request ended, as far as its connection is concerned.
public enum RequestEnd: Hashable, Sendable {
    /// A response arrived, and was classified as this verdict.
    case answered(Verdict)
    /// The peer reset the request's stream, whether or not it had processed the request.
    case reset
    /// Cancelled by us after it timed out.
    case timedOut
    /// Ended with its connection, which is reported separately through `closed`.
    case cutOff
}

/// What an operator should know about a pool.
public enum PoolReport: Hashable, Sendable {
    /// APNs refuses the credentials, so nothing is sent until a test request succeeds. `reason` is Apple's.
    case credentialsRefused(reason: String, retryInMilliseconds: Int64)
    /// APNs accepts the credentials again after refusing them, and sending resumes.
    case credentialsAccepted
    /// A connection got so many error responses that it is limited to a quarter of its streams.
    case distrusted(ConnectionID)
    /// A connection that was `distrusted` has recovered, and may use all its streams again.
    case trusted(ConnectionID)
    /// A connection is needed, but the rate limit on new connections (`PoolSettings.churn`) delays it.
    case churnLimited
    /// A degraded connection is being replaced. `response` is its last response, if any.
    case replaced(ConnectionID, Degradation, response: String?)
}

/// A period in which all of a pool's attempts to connect or send have failed.
public struct PoolProblem: Hashable, Sendable {
    /// When it began.
    public var sinceBootMilliseconds: BootTime
    /// What went wrong last, in words.
    public var reason: String
    /// When the latest failure happened.
    public var lastBootMilliseconds: BootTime
    /// Whether requests were affected. If not, the problem ends as soon as a connection works.
    var metRequests: Bool

    /// The time from the first failure to the last. Later time does not count, because nothing was tried in it.
    public var milliseconds: Int64 { max(0, lastBootMilliseconds - sinceBootMilliseconds) }

    /// Whether the last failure is recent enough to report. Waiting requests are retried within `recentMilliseconds`,
    /// so after that the affected events have expired or moved elsewhere.
    public func isRecent(bootMilliseconds: BootTime) -> Bool {
        bootMilliseconds - lastBootMilliseconds <= Self.recentMilliseconds
    }

    /// For how long after its last failure a problem is still reported. It exceeds the longest pause between two
    /// attempts plus the duration of an attempt.
    static let recentMilliseconds: Int64 = 60_000
}

/// What a pool counted since it was made.
public struct PoolCounters: Hashable, Sendable {
    /// Connections requested, plus those that were made but lost an address race.
    public var connects = 0
    /// Connections that ended before their first response.
    public var failedConnects = 0
    /// GOAWAY frames on connections that took requests.
    public var goAways = 0
    /// Requests started.
    public var started = 0
    /// Requests that were started on a connection without room, which means that the caller bypassed `choose`.
    public var overcommitted = 0
    /// Inputs for connections that the pool does not know or has given up.
    public var ignored = 0
    /// How many times the pool stopped sending because APNs refused the credentials.
    public var refusals = 0
    /// Connections replaced because they were degraded, indexed by the raw value of the `Degradation`.
    public var replaced = [Int](repeating: 0, count: Degradation.allCases.count)

    /// All zero.
    public init() {}
}
