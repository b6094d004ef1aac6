/// The limits of one caller as `ProducerBook` applies them at the doors, before the gateway sees a request.
public struct DoorLimits: Hashable, Sendable {
    /// The limits that the gateway applies. The doors use its number of sessions and its request rate.
    public var caller: CallerLimits
    /// Connections made in a minute over a long time.
    public var connectionsPerMinute: Int
    /// Most HTTP requests under way and open event streams.
    public var httpRequests: Int
    /// Most bytes received but not yet read.
    public var waitingBytes: Int

    /// Makes limits.
    public init(caller: CallerLimits, connectionsPerMinute: Int, httpRequests: Int, waitingBytes: Int) {
        self.caller = caller
        self.connectionsPerMinute = connectionsPerMinute
        self.httpRequests = httpRequests
        self.waitingBytes = waitingBytes
    }

    var connections: Int { caller.sessions }
    var requestsPerSecond: Int { caller.requestsPerSecond }
}
