package import LiveActivity
package import Wire

/// An input to the coordinator's `ChannelCatalogue`. `origin` identifies the caller's connection and request.
package enum ChannelInput: Sendable {
    /// Creates a channel for this name; `key` is of kind channel.
    case create(
        origin: UInt64, app: UInt16, key: Key, policy: StoragePolicy, by: ChannelProducer = ChannelProducer())
    /// Gives a new name to a channel that exists at APNs. A `policy` must match the channel's.
    case adopt(origin: UInt64, app: UInt16, key: Key, channelID: [UInt8], policy: StoragePolicy?)
    /// Deletes the channel of this name.
    case delete(origin: UInt64, app: UInt16, key: Key)
    /// The first `limit` channels of an app whose names come after `after`, in the order of their bytes.
    case list(origin: UInt64, app: UInt16, after: [UInt8] = [], limit: Int = .max)
    /// The channel of this name, as a list of one or none.
    case show(origin: UInt64, key: Key)
    /// Compares APNs' list of an app's channels with the catalogue; changes nothing. `isNext` asks for another page of
    /// the previous comparison.
    case compare(origin: UInt64, app: UInt16, isNext: Bool)
    /// An operator deletes a channel that belongs to no name, by Apple's ID.
    case discard(origin: UInt64, app: UInt16, channelID: [UInt8])
    /// An operator gives a name one of its former channels back, by Apple's ID.
    case restore(origin: UInt64, app: UInt16, key: Key, channelID: [UInt8])
    /// APNs' response to the `manage` effect with this intent number.
    case answered(intent: UInt64, response: ChannelAnswer)
    /// An owner reports that APNs refused a push because this key's channel does not exist.
    case lost(Key)
    /// The name's owner says that it ended `delete_channels_after_ms` ago.
    case over(Key)
    /// An owner needs this channel. Does nothing if it exists or is being created or deleted.
    case wanted(app: UInt16, key: Key, policy: StoragePolicy, by: ChannelProducer)
    /// An owner no longer needs this channel.
    case unwanted(Key)
}

/// The producer that asks for a channel.
package struct ChannelProducer: Hashable, Sendable {
    /// The name in its certificate; empty when it has none.
    package var name: [UInt8] = []
    /// Most channels that it may have, over all apps.
    package var channelsMax = Int.max

    /// Makes an anonymous producer without a limit.
    package init() {}

    /// Makes a named producer with a limit.
    package init(name: [UInt8], channelsMax: Int) {
        self.name = name
        self.channelsMax = channelsMax
    }
}

extension ChannelInput {
    /// The origin of the request that waits for a response, if any.
    package var origin: UInt64? {
        switch self {
        case .create(let origin, _, _, _, _), .delete(let origin, _, _), .list(let origin, _, _, _),
            .show(let origin, _), .compare(let origin, _, _), .discard(let origin, _, _), .restore(let origin, _, _, _),
            .adopt(let origin, _, _, _, _):
            origin
        case .answered, .lost, .over, .wanted, .unwanted: nil
        }
    }
}
