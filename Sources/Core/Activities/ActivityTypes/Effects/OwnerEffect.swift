package import CarillonCoreTypes
package import CarillonDelivery
package import LiveActivity
package import Wire

/// An action that `OwnerCore` asks its caller to perform. The core does no I/O itself.
package enum OwnerEffect: Hashable, Sendable {
    /// Store and replicate the rows of one turn, each shard's rows together. Each batch has a higher number than the
    /// last. Effects that depend on the rows are emitted after `OwnerInput.committed`.
    case write([ShardWrite], batch: UInt64)
    /// Respond to a request. A reply that confirms a write is emitted only after its commit.
    case reply(origin: UInt64, Reply)
    /// Send the event's outcome to its producer; best effort.
    indirect case receipt(Receipt)
    /// Pass the push to the lanes of these tokens and channels. Its `EventRecord` is already committed.
    indirect case offer(PushItem, [Destination])
    /// Remove from the lanes all pushes of these keys, given by their `KeyHandles` (the numbers by which lanes know
    /// them). Later reports on those pushes are ignored.
    case withdraw(keyHandles: [UInt64])
    /// Tell the coordinator's catalog that APNs reports this key's channel as missing.
    case channelLost(Key)
    /// Tell the coordinator's catalog that this channel ended `delete_channels_after_ms` ago and can be deleted.
    case channelOver(Key)
    /// Ask the coordinator to create this channel. The message may be lost, so the owner repeats it until it gets
    /// `OwnerInput.channelChanged`.
    indirect case channelWanted(Key, StoragePolicy, ChannelProducer)
    /// Ask the coordinator to delete this channel. The message may be lost, like `channelWanted`.
    case channelUnwanted(Key)
    /// Ask the coordinator to change this channel's sender. The message may be lost, like `channelWanted`.
    indirect case channelSender(Key, ChannelSender)
    /// Tell the owner of the device registry that APNs refused a device token. A nil fault asks it to remove the token
    /// as dead.
    case deviceTokenRefused(Destination, TokenFault?)
    /// Tell the owner of the device registry that APNs accepted a push for an old or quarantined device token, so that
    /// it refreshes the token's registration time and clears its fault.
    case deviceTokenUsed(Destination)
    /// Give an encoded `PartitionMessage`, `StoppedCards` or `RivalMessage` to the owner of a shard; best effort.
    case partitionMessage([UInt8], shard: UInt16, isRelayed: Bool)
    /// Log the notice, or pass it to webhooks if it is `feedback`.
    indirect case notice(Notice)
    /// Record a step of an event in its trace; only with `OwnerSettings.traces`.
    case stage(TraceID, TraceStage)
}
