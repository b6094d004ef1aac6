package import LiveActivity
package import Wire

/// An input to the coordinator's `ChannelCatalog`. `origin` identifies the caller's connection and request.
package enum ChannelInput: Sendable {
    /// Creates a channel for this name; `key` is of kind channel. An existing one must have `policy`, unless
    /// `takesAnyPolicy`.
    case create(
        origin: UInt64, app: UInt16, key: Key, policy: StoragePolicy, by: ChannelProducer = ChannelProducer(),
        takesAnyPolicy: Bool = false)
    /// Makes the name's channel permanent, and creates it if need be. If `policy` is given, it must match.
    case createPermanent(origin: UInt64, app: UInt16, key: Key, policy: StoragePolicy?, by: ChannelProducer)
    /// Registers a channel that already exists at APNs under the new name `key`. If `policy` is given, it must match
    /// the channel's. The name gets `marks`, also if it has the channel already.
    case adopt(
        origin: UInt64, app: UInt16, key: Key, channelID: [UInt8], policy: StoragePolicy?, marks: ChannelMarks = [])
    /// Deletes the channel of this name.
    case delete(origin: UInt64, app: UInt16, key: Key)
    /// Lists an app's channels, sorted by name: the first `limit` whose names come after `after`.
    case list(origin: UInt64, app: UInt16, after: [UInt8] = [], limit: Int = .max)
    /// Looks up the channel of this name. The reply is a list with one channel or none.
    case show(origin: UInt64, key: Key)
    /// Compares APNs' list of an app's channels with the catalog; changes nothing. `isNext` asks for another page of
    /// the previous comparison.
    case compare(origin: UInt64, app: UInt16, isNext: Bool)
    /// An operator deletes a channel that belongs to no name, by Apple's ID.
    case discard(origin: UInt64, app: UInt16, channelID: [UInt8])
    /// An operator gives a name one of its former channels back, by Apple's ID. An ID that the name never had is an
    /// adoption, and gives it `marks`.
    case restore(origin: UInt64, app: UInt16, key: Key, channelID: [UInt8], marks: ChannelMarks = [])
    /// APNs' response to a request from `ChannelCatalog.Effect.manage`. `intent` is that request's serial number.
    case answered(intent: UInt64, response: ChannelAnswer)
    /// An owner reports that APNs refused a push because this key's channel does not exist.
    case lost(Key)
    /// The channel's owner reports that the channel ended `delete_channels_after_ms` ago, and can be deleted.
    case over(Key)
    /// An owner asks for this channel to be created. Ignored if it exists or is being created or deleted.
    case wanted(app: UInt16, key: Key, policy: StoragePolicy, by: ChannelProducer)
    /// An owner asks for this channel to be deleted, because it no longer needs it.
    case unwanted(Key)
    /// An activity's owner claims this channel or gives it up. Ignored if its sender has changed meanwhile.
    case sender(Key, ChannelSender)
}

/// The producer that asks for a channel.
package struct ChannelProducer: Hashable, Sendable {
    /// The name in the producer's certificate; empty if it has none.
    package var name: [UInt8] = []
    /// The most channels that the producer may have, over all apps.
    package var channelsMax = Int.max
    /// `ChannelNeed.rank` for a start's channel. A caller that waits for the response comes before them all.
    package var rank: UInt32 = .max

    /// Makes an anonymous producer without a limit.
    package init() {}

    package init(name: [UInt8], channelsMax: Int, rank: UInt32 = .max) {
        self.rank = rank
        self.name = name
        self.channelsMax = channelsMax
    }
}

extension ChannelInput {
    /// The origin of the request that waits for a response, if any.
    package var origin: UInt64? {
        switch self {
        case .create(let origin, _, _, _, _, _), .delete(let origin, _, _), .list(let origin, _, _, _),
            .show(let origin, _), .compare(let origin, _, _), .discard(let origin, _, _),
            .restore(let origin, _, _, _, _),
            .adopt(let origin, _, _, _, _, _), .createPermanent(let origin, _, _, _, _):
            origin
        case .answered, .lost, .over, .wanted, .unwanted, .sender: nil
        }
    }
}
