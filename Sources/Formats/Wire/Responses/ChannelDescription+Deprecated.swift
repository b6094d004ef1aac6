public import LiveActivity

extension ChannelDescription {
    /// Deprecated and meaningless: nodes always send 1, as release 0.1 did.
    @available(*, deprecated, message: "Use the instance that CarillonProducer.get returns.")
    public var instance: UInt32 {
        get { legacyInstance }
        set { legacyInstance = newValue }
    }

    /// Deprecated and meaningless: nodes always send 0, as release 0.1 did.
    @available(*, deprecated, message: "Nodes do not report when a channel was created.")
    public var createdAtMilliseconds: Int64 {
        get { legacyCreatedAt }
        set { legacyCreatedAt = newValue }
    }

    /// The initializer of 0.1.
    @available(*, deprecated, message: "Use init(channel:state:channelID:storage:reason:).")
    public init(
        channel: String, state: State, channelID: String, storage: StoragePolicy, instance: UInt32,
        createdAtMilliseconds: Int64, reason: String = ""
    ) {
        self.init(channel: channel, state: state, channelID: channelID, storage: storage, reason: reason)
        legacyInstance = instance
        legacyCreatedAt = createdAtMilliseconds
    }
}
