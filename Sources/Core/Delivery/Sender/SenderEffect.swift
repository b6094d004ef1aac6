/// Identifies one connection of a sender. A sender never reuses an ID.
public struct LinkID: Hashable, Sendable {
    /// The index of its route in `Sender.routes`.
    public var route: Int
    /// The connection's ID within the route's pool.
    public var connection: ConnectionID

    /// Makes the ID of a connection in a route's pool.
    public init(route: Int, connection: ConnectionID) {
        self.route = route
        self.connection = connection
    }
}

/// Identifies one request of a sender until it gets a response or fails. A sender never reuses an ID.
public struct FlightID: RawRepresentable, Hashable, Sendable {
    /// The request's slot and serial number in the `FlightTable`, which alone interprets it.
    public let rawValue: UInt64

    /// Wraps the `rawValue` of an ID that a `Sender` issued.
    public init(rawValue: UInt64) {
        self.rawValue = rawValue
    }
}

/// Values that the shell attaches to a batch of requests when they are sent, and gets back with each response.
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
    /// Identifies the request. The shell must pass it to exactly one of `Sender.answered` and `Sender.failed`.
    public var id: FlightID
    /// The connection that is to carry it.
    public var link: LinkID
    /// The token or channel that the request is sent to.
    public var destination: Destination
    /// The item that is sent, from which the shell builds the request's headers.
    public var item: PushItem { shared.item }
    /// Holds `item`.
    public var shared: SharedItem
    /// The HTTP body: for APNs the payload with its timestamp, and for FCM the message. It has no alert if
    /// `item.quiet`.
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
    /// A request as large as those reported by `sizesLost` has got a response, so that warning can be cleared.
    case sizesArrive(route: Int)
}
