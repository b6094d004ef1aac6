/// The limits of one caller as `ProducerBook` applies them at the listeners, before the gateway sees a request.
package struct ListenerLimits: Hashable, Sendable {
    /// The limits that the gateway applies. The listeners use its number of sessions and its request rate.
    package var caller: CallerLimits
    /// The long-term average of new connections per minute.
    package var connectionsPerMinute: Int
    /// Most HTTP requests under way and open event streams.
    package var httpRequests: Int
    /// Most bytes received but not yet read.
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
