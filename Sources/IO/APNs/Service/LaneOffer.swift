public import CarillonDelivery

/// A request to send one `PushItem` to one token or channel, as the core passes it to the sending threads.
public struct LaneOffer: Sendable, Hashable {
    /// The event to send, with its payload and headers.
    public var item: PushItem
    /// The token or channel to send it to.
    public var destination: Destination

    /// Makes an offer.
    public init(item: PushItem, destination: Destination) {
        self.item = item
        self.destination = destination
    }
}
