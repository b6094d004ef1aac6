public import LiveActivity
public import Wire

/// The options that a `PutRequest`, its timeline's entries and an `EndRequest` share.
public struct DeliveryOptions: Sendable {
    /// The `apns-priority`, 5 or 10. Nil lets the node choose.
    public var priority: UInt8?
    /// Orders the app's cards; the highest comes first.
    public var relevanceScore: Double?
    /// Sends the alert as an ordinary notification to the devices of the audience that have no card.
    public var fallback: Bool
    /// Further keys of that notification, such as `thread-id`, `apns-collapse-id` and your app's own.
    public var notification: JSONValue?
    /// Overrides the app's lifecycle settings.
    public var lifecycle: LifecycleOptions

    /// Creates the options.
    public init(
        priority: UInt8? = nil, relevanceScore: Double? = nil, fallback: Bool = false,
        lifecycle: LifecycleOptions = LifecycleOptions()
    ) {
        self.priority = priority
        self.relevanceScore = relevanceScore
        self.fallback = fallback
        self.lifecycle = lifecycle
    }
}
