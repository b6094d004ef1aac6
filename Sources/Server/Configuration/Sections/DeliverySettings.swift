/// `[delivery]`: connections to APNs, timeouts and pacing.
package struct DeliverySettings: Sendable, Hashable {
    /// Threads that talk to APNs.
    package var loops = 1
    /// The maximum number of HTTP/2 connections to APNs in one `ConnectionPool`.
    package var connections = 10
    /// The maximum number of requests in flight on one connection. A lower limit from APNs takes precedence.
    package var streamsMax = 1000
    /// Milliseconds after which a request without a response times out.
    package var streamTimeoutMilliseconds = 10_000
    /// Milliseconds within which a connection must be ready for requests.
    package var connectTimeoutMilliseconds = 5_000
    /// The minimum interval between two updates of one key, in milliseconds.
    package var keyIntervalMilliseconds = 1_000
    /// The window in milliseconds for batching a steady stream of events; 0 turns batching off.
    package var gatherMilliseconds = 10
    /// Milliseconds after a start within which the app should register the card's update token. After that, the token
    /// is reported as missing.
    package var startTokenWaitMilliseconds = 900_000
    /// How long a start waits for a device's push-to-start token, in milliseconds.
    package var lateStartMilliseconds: Int = 900_000
    /// Milliseconds after which a new provider token is signed.
    package var tokenRenewMilliseconds = 2_700_000

    /// Creates the default settings.
    package init() {}
}

extension DeliverySettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .integer("loops", \.loops, 1...16, "Threads that send to APNs. Use at most one per CPU."),
        .integer(
            "connections", \.connections, 1...64,
            """
            Maximum HTTP/2 connections to APNs per app and thread. The pool grows and shrinks with the backlog. Tokens \
            that APNs has not accepted yet have a second pool of this size. Apple publishes no limit, but treats \
            frequent reconnects as an attack.
            """),
        .integer(
            "streams_max", \.streamsMax, 1...10_000,
            "Maximum requests in flight per connection. A lower limit announced by APNs takes precedence."),
        .integer(
            "stream_timeout_ms", \.streamTimeoutMilliseconds, 100...600_000,
            "Timeout of an APNs request. After it, the outcome is unknown and the latest state is sent."
        ),
        .integer(
            "connect_timeout_ms", \.connectTimeoutMilliseconds, 100...600_000,
            "Timeout for the TCP, TLS and HTTP/2 handshakes together."),
        .integer(
            "key_interval_ms", \.keyIntervalMilliseconds, 10...3_600_000,
            """
            Minimum interval between updates of one channel or activity. Faster updates are conflated, and the latest \
            is always sent. aps.timestamp rises by at least a second with each update, so below 1000 the timestamps of \
            a busy key run ahead of the clock: by 4 s each second at 200.
            """),
        .integer(
            "gather_ms", \.gatherMilliseconds, 0...50,
            """
            Batching window for requests, which saves CPU and disk flushes. It applies only above a few hundred \
            events per second. Under load, phones' requests wait longer, up to 280 ms. 0 turns batching off.
            """),
        .integer(
            "start_token_wait_ms", \.startTokenWaitMilliseconds, 1_000...86_400_000,
            """
            How long after a start the app may take to register its update token. A missing token is then reported in \
            the log, the status and `carillon activity show`.
            """),
        .integer(
            "late_start_ms", \.lateStartMilliseconds, 0...86_400_000,
            """
            How long a start waits for a device that has no push-to-start token. A token that is registered within \
            this time gets the start, with the latest state.
            """),
        .integer(
            "token_renew_ms", \.tokenRenewMilliseconds, 1_200_000...3_540_000,
            "Interval between provider token renewals. Apple requires 20 to 60 minutes."
        ),
    ]
}
