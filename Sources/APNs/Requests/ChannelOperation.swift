public import LiveActivity

/// One request to the channel management host (Docs/APNs.md 3.3).
public enum ChannelOperation: Sendable, Hashable {
    /// Makes a channel. Not idempotent at Apple: when the answer is lost, only `list` shows whether it exists.
    case create(StoragePolicy)
    /// Asks for the policy of a channel, which also tells whether it exists.
    case read(channelID: String)
    /// Deletes a channel for ever. One that does not exist counts as deleted.
    case delete(channelID: String)
    /// All channels of the app, up to 10,000.
    case list
}

/// What came of a `ChannelOperation`.
public enum ChannelAnswer: Sendable, Hashable {
    /// The ID that APNs chose, base64, to be used exactly as it is.
    case created(channelID: String)
    /// The policy of the channel.
    case policy(StoragePolicy)
    /// APNs has no channel of the ID that was to be read.
    case missing
    /// Gone. `existed` is false when APNs did not know it.
    case deleted(existed: Bool)
    /// The IDs of all channels, in the order of APNs.
    case channels([String])
}
