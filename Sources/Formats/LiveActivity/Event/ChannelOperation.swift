public import Codes

/// One request to APNs' channel management host (Docs/APNs.md 3.3). Channel IDs are base64, exactly as APNs gave them.
public enum ChannelOperation: Hashable, Sendable {
    /// Creates a channel. This is not idempotent: if the response is lost, only `list` shows whether the channel
    /// exists.
    case create(StoragePolicy)
    /// Asks for the policy of a channel, which also tells whether it exists.
    case read(channelID: [UInt8])
    /// Deletes a channel permanently.
    case delete(channelID: [UInt8])
    /// Asks for all channels of the app, up to 10,000.
    case list
}

/// The result of a `ChannelOperation`.
public enum ChannelAnswer: Hashable, Sendable {
    /// APNs has made a channel with this ID.
    case created(channelID: [UInt8])
    /// The channel exists and has this policy.
    case policy(StoragePolicy)
    /// APNs has no channel of the ID that was to be read or deleted.
    case missing
    /// APNs has deleted the channel.
    case deleted
    /// The IDs of all channels, in the order of APNs.
    case listed([[UInt8]])
    /// APNs refused permanently. The reason is Apple's, or `HTTP <status>`.
    case refused(reason: String)
    /// The operation was certainly not carried out and may work later: no connection, 429, 503.
    case unavailable(reason: String)
    /// The response was lost, or a create got a 5xx other than 503, so the request may have been carried out.
    case lost(reason: String)
    /// A create got a response without a usable ID. It may have left an orphaned channel, and a retry would probably
    /// leave another.
    case unusable(reason: String)

    /// Converts an error of the connection to APNs' management host into the result of `operation`.
    public init(_ fault: Fault, to operation: ChannelOperation) {
        let reason = fault.detail.isEmpty ? fault.code.slug : fault.detail
        switch fault.code {
        case .apnsAnswerLost: self = .lost(reason: reason)
        case .apnsAnswerUnreadable:
            if case .create = operation {
                self = .unusable(reason: reason)
            } else {
                self = .refused(reason: fault.detail)
            }
        case .apnsRefused: self = .refused(reason: fault.detail)
        default: self = .unavailable(reason: reason)
        }
    }
}
