/// The limits of one caller as `QuotaTracker` applies them at the listeners, before the gateway sees a request.
package struct ListenerLimits: Hashable, Sendable {
    /// The caller's limits in the gateway, of which the listeners also apply `sessions` and `requestsPerSecond`.
    package var caller: CallerLimits
    /// The most new connections per minute, as a long-term average.
    package var connectionsPerMinute: Int
    /// The most HTTP requests in progress and open event streams, together.
    package var httpRequests: Int
    /// The most bytes that may have been received from the caller but not yet read.
    package var waitingBytes: Int

    package init(caller: CallerLimits, connectionsPerMinute: Int, httpRequests: Int, waitingBytes: Int) {
        self.caller = caller
        self.connectionsPerMinute = connectionsPerMinute
        self.httpRequests = httpRequests
        self.waitingBytes = waitingBytes
    }

    var connections: Int { caller.sessions }
    var requestsPerSecond: Int { caller.requestsPerSecond }
}
