/// A producer's or admin's request on its way to the node that can handle it. The sender has authenticated the caller,
/// checked its permissions and inspected the payload.
public struct Forward: Hashable, Sendable {
    /// The forwarding node's ID for the request, which the response and the receipts echo.
    public var request: UInt64
    /// How many nodes have forwarded the request so far, which the gateway limits. The special value 128 asks the
    /// receiver to relay the request, because the sender cannot reach the responsible node.
    public var hops: UInt8
    /// The name of the authenticated producer or admin that made the request. It is not an app's user ID.
    public var user: [UInt8]
    /// The caller's session, so that receipts can be routed back.
    public var session: UInt64
    /// The forwarded request itself: an inspected event, or the frames of any other message.
    public var content: Content
    /// Which part of a split activity the request is for: the shard of one partition, or `Shard.registry` as a marker
    /// for the activity itself. Nil if the sender has chosen none, and always for events.
    package var part: UInt16?
    /// How long the request has been in the cluster before it was sent on.
    package var heldMilliseconds: UInt16 = 0
    /// The index of the last Raft entry that the sender had applied when it chose the receiver. Nil for a detour.
    package var routedAtIndex: UInt64?

    /// The request, in a form that saves the receiver from repeating the sender's inspection.
    public enum Content: Hashable, Sendable {
        /// An event, and what the sender has found in its payload.
        indirect case event(Publish, Inspection)
        /// Any request other than an event, as the frames of the caller's producer-protocol message.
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
    /// True if this is the response to the request, and false if it is a receipt for the request's event.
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

/// A message between the nodes' data ports, which carry replication and forwarded requests.
public enum DataMessage: Hashable, Sendable {
    /// Replication and catch-up.
    case replication(ReplicationMessage)
    /// A request for another node.
    case forward(Forward)
    /// The response to a forwarded request, or a receipt.
    case forwarded(Forwarded)
}
