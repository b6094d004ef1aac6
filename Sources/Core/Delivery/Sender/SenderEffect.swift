/// Identifies one connection of a sender. A sender never reuses an ID.
public struct LinkID: Hashable, Sendable {
    /// The index of its route in `Sender.routes`.
    public var route: Int
    /// What the route's pool calls it.
    public var connection: ConnectionID

    /// Names the connection of a route.
    public init(route: Int, connection: ConnectionID) {
        self.route = route
        self.connection = connection
    }
}

/// Identifies one request of a sender until it gets a response or fails. A sender never reuses an ID.
public struct FlightID: RawRepresentable, Hashable, Sendable {
    /// Opaque.
    public let rawValue: UInt64

    /// Wraps a value that came from a sender.
    public init(rawValue: UInt64) {
        self.rawValue = rawValue
    }
}

/// What the shell knows when requests leave, and gets back with the response of each.
public struct Departure: Hashable, Sendable {
    /// The serial of the provider token that the requests carry.
    public var tokenSerial: UInt32
    /// A reading of a high-resolution clock, from which the shell measures latency.
    public var nanoseconds: Int64

    /// Makes a departure.
    public init(tokenSerial: UInt32 = 0, nanoseconds: Int64 = 0) {
        self.tokenSerial = tokenSerial
        self.nanoseconds = nanoseconds
    }
}

/// A request that is ready to be written.
public struct PushRequest: Hashable, Sendable {
    /// Exactly one `Sender.answered` or `Sender.failed` must name it.
    public var id: FlightID
    /// The connection that is to carry it.
    public var link: LinkID
    /// Where it goes.
    public var destination: Destination
    /// What its headers are made from.
    public var item: PushItem
    /// The payload with its timestamp, and without its alert if it is a replay.
    public var body: [UInt8]
}

/// An action that a sender asks its caller to perform.
public enum SenderEffect: Hashable, Sendable {
    /// Write the request.
    case request(PushRequest)
    /// The request has timed out, so reset its stream. Its response or failure must still be reported.
    case cancel(FlightID, LinkID)
    /// Resolve the route's host anew and open a connection; the pool's `opened` or `Sender.closed` must follow.
    case connect(LinkID)
    /// Close the connection now; `Sender.failed` for each of its requests and then `Sender.closed` must follow.
    case close(LinkID, CloseReason)
    /// Send a PING.
    case ping(LinkID)
    /// Something about a route that an operator should know.
    case tell(route: Int, PoolReport)
    /// Large requests get lost on this connection's path, while small ones arrive.
    case sizesLost(LinkID, SizeLimit.Finding)
    /// A request as large as those that were lost has arrived on the route.
    case sizesArrive(route: Int)
}
