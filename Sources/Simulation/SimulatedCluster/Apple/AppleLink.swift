internal import CarillonDelivery

/// One connection between a node and APNs.
struct AppleLink: Sendable {
    /// How a connection fails its requests while it stays open and answers PING.
    enum Sickness: CaseIterable, Sendable {
        case swallows
        case responds500
        case resets
        case refuses
    }

    var node: Int
    var run: Int
    /// The connection's ID in the node's sender.
    var connection: LinkID
    /// Whether the node has closed its end of the connection.
    var isClosed = false
    /// A sickness lasts as long as the connection, also after the world has healed.
    var sickness: Sickness?
    private var lastStream: Int32 = -1
    /// Arrival time of the latest request. As on TCP, later requests cannot overtake it.
    var lastArrival: Int64 = 0
    /// Requests by stream, oldest first.
    private(set) var flights: [(stream: Int32, id: FlightID)] = []

    init(node: Int, run: Int, connection: LinkID) {
        self.node = node
        self.run = run
        self.connection = connection
    }

    /// A new stream for a request.
    mutating func openStream(_ id: FlightID) -> Int32 {
        lastStream += 2
        flights.append((lastStream, id))
        if flights.count > 64 { flights.removeFirst() }
        return lastStream
    }

    func above(_ stream: Int32) -> [FlightID] { flights.filter { $0.stream > stream }.map(\.id) }
}
