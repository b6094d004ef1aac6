/// A producer's or admin's request on its way to the node that can handle it. The sender has authenticated the caller,
/// checked its permissions and inspected the payload.
public struct Forward: Hashable, Sendable {
    /// The sender's ID for the request, which the response and the receipts echo.
    public var request: UInt64
    /// How many nodes have forwarded the request; the gateway limits this. The value 128 means that the sender cannot
    /// reach the responsible node and asks the receiver to relay the request.
    public var hops: UInt8
    /// The caller's name.
    public var user: [UInt8]
    /// The caller's session, so that receipts can be routed back.
    public var session: UInt64
    /// What is asked.
    public var content: Content
    /// The part of a split activity that the sender has chosen: the shard of a partition, or `Shard.registry` for the
    /// activity itself. Events have none.
    package var part: UInt16?

    /// The request, in a form that saves the receiver from repeating the sender's inspection.
    public enum Content: Hashable, Sendable {
        /// An event, and what the sender has found in its payload.
        indirect case event(Publish, Inspection)
        /// Everything else: the frames of the caller's message.
        case frames([[UInt8]])
    }

    /// Makes a forward.
    public init(request: UInt64, hops: UInt8, user: [UInt8], session: UInt64, content: Content) {
        self.request = request
        self.hops = hops
        self.user = user
        self.session = session
        self.content = content
    }
}

/// A response or a receipt for a forwarded request.
public struct Forwarded: Hashable, Sendable {
    /// The number from `Forward.request`.
    public var request: UInt64
    /// The caller's session.
    public var session: UInt64
    /// True for the response, false for a receipt. Only receipts follow the response.
    public var isResponse: Bool
    /// The frames for the producer.
    public var frames: [[UInt8]]

    /// Makes a response or a receipt.
    public init(request: UInt64, session: UInt64, isResponse: Bool, frames: [[UInt8]]) {
        self.request = request
        self.session = session
        self.isResponse = isResponse
        self.frames = frames
    }
}

/// Everything that travels on the data plane.
public enum DataMessage: Hashable, Sendable {
    /// Replication and catch-up.
    case replication(ReplicationMessage)
    /// A request for another node.
    case forward(Forward)
    /// The response to a forwarded request, or a receipt.
    case forwarded(Forwarded)
}
