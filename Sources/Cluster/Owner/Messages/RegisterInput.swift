public import Delivery
public import Wire

/// A request to register or unregister an activity's update token.
public struct RegisterInput: Hashable, Sendable {
    /// The caller's connection and request.
    public var origin: UInt64
    /// The activity.
    public var key: Key
    /// The instance the token belongs to; nil means the newest. One above an ended newest instance is allowed, so
    /// that tokens can be there before the first event.
    public var instance: UInt32?
    /// The update token.
    public var destination: Destination
    /// The caller's name for the user, at most 128 bytes; empty when not told.
    public var user: [UInt8]
    /// The caller's name for the device, at most 128 bytes; empty when not told. A new token of the same user and
    /// device replaces the old one.
    public var device: [UInt8]
    /// Name of the producer that registers the token. A registration may create the activity's name.
    public var producer: [UInt8] = []
    /// Most names that the producer may have begun here.
    public var namesMax = Int.max
    /// Most update tokens that the producer may have registered here.
    public var tokensMax = Int.max

    /// Makes a registration.
    public init(
        origin: UInt64, key: Key, instance: UInt32? = nil, destination: Destination, user: [UInt8] = [],
        device: [UInt8] = []
    ) {
        self.origin = origin
        self.key = key
        self.instance = instance
        self.destination = destination
        self.user = user
        self.device = device
    }
}
