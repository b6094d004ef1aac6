/// A request to send one `PushItem` to one token or channel, as the core passes it to the sending threads.
public struct LaneOffer: Sendable, Hashable {
    /// The event to send, with its payload and headers.
    public var shared: SharedItem
    /// The token or channel to send it to.
    public var destination: Destination

    /// Makes an offer.
    public init(_ shared: SharedItem, destination: Destination) {
        self.shared = shared
        self.destination = destination
    }
}
