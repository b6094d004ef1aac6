package import CarillonCoreTypes
package import CarillonDelivery
package import LiveActivity
package import Wire

/// An action that `OwnerCore` asks its caller to perform. The core does no I/O itself.
package enum OwnerEffect: Hashable, Sendable {
    /// Store and replicate the rows of one turn, those of a shard together. Batch numbers rise by one. Effects that
    /// depend on the rows are emitted after `committed`.
    case write([ShardWrite], batch: UInt64)
    /// Answer a request. A reply that confirms a write is emitted only after its commit.
    case reply(origin: UInt64, Reply)
    /// Tell the event's producer what became of it; best effort.
    indirect case receipt(Receipt)
    /// Give the item to the lanes of these destinations. Its record is committed.
    indirect case offer(PushItem, [Destination])
    /// Remove all items with these tickets from the lanes. Later reports on them are ignored.
    case withdraw(tickets: [UInt64])
    /// APNs says that the channel of this name does not exist: for the coordinator's catalogue.
    case channelLost(Key)
    /// The channel of this name ended so long ago that its app wants it deleted: for the coordinator's catalogue.
    case channelOver(Key)
    /// Ask the coordinator to create this channel. The message may be lost: repeat it until `channelChanged` comes.
    indirect case channelWanted(Key, StoragePolicy, ChannelProducer)
    /// Ask the coordinator to delete this channel. The message may be lost, like `channelWanted`.
    case channelUnwanted(Key)
    /// Tell the node that owns the registry that APNs refused a device token. A nil fault means that it is dead.
    case deviceTokenRefused(Destination, TokenFault?)
    /// Tell the node that owns the registry that APNs accepted a push for an old or previously refused device token.
    case deviceTokenUsed(Destination)
    /// Give an encoded `PartitionMessage` or `StoppedCards` to the owner of a shard; best effort.
    case partitionMessage([UInt8], shard: UInt16, isRelayed: Bool)
    /// Worth a line in the log.
    indirect case notice(Notice)
    /// Where an event is on its way; only with `OwnerSettings.traces`.
    case stage(TraceID, TraceStage)
}
