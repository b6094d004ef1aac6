package import CarillonDelivery
package import Wire

/// An input to `OwnerCore`. `origin` identifies the caller's connection and request, and is returned with every reply.
/// Large cases are indirect, because an input is handed down through several layers.
package enum OwnerInput: Sendable {
    /// An event that has been authenticated, allowed, decoded and inspected.
    indirect case publish(PublishInput)
    /// One event for a channel and an activity. Both accept it or neither does, and one reply covers both.
    indirect case publishToBoth(channel: PublishInput, activity: PublishInput)
    /// Asks for the newest event of a key. A nil `instance` means the newest instance.
    case get(origin: UInt64, key: Key, instance: UInt32?)
    /// Asks for an event's outcome. Without a key, all keys of this owner are searched, which takes milliseconds on a
    /// large node. Without an instance, the latest event with that ID is meant.
    case status(origin: UInt64, eventID: [UInt8], key: Key?, instance: UInt32? = nil)
    /// Subscribes an update token to an activity.
    indirect case register(RegisterInput)
    /// Registers up to `DeviceInput.updatesMax` tokens of one activity. The reply is `DeviceResponse.updated`.
    indirect case registerAll(origin: UInt64, key: Key, [RegisterInput])
    /// Unsubscribes an update token. `end` is what the app reports about the activity on that device. With an empty
    /// address, the user and device select the tokens.
    indirect case unregister(RegisterInput, end: ActivityEnd?)
    /// Assigns a push-to-start or ordinary token to a device. For the owner of the registry.
    indirect case registerDevice(DeviceTokenInput)
    /// Removes a push-to-start or ordinary token. For the owner of the registry.
    indirect case unregisterDevice(DeviceTokenInput)
    /// Updates, removes or lists devices. For the owner of the registry.
    indirect case devices(DeviceInput)
    /// Restarts, ends or checks the cards of a device or user.
    indirect case cards(CardInput)
    /// Moves or cancels scheduled starts.
    indirect case schedule(ScheduleInput)
    /// Exports or imports records.
    indirect case transfer(TransferInput)
    /// APNs refused a token of a device at another node; nil: it is dead. For the owner of the registry.
    case deviceTokenRefused(Destination, TokenFault?)
    /// APNs accepted another node's push for a device token. For the owner of the registry.
    case deviceTokenUsed(Destination)
    /// Asks for an activity's tokens and starts.
    case showActivity(origin: UInt64, key: Key)
    /// Asks for this node's part of a page of the activities whose names have a prefix in `scope`.
    indirect case listActivities(origin: UInt64, app: UInt16, ActivityListing, scope: [[UInt8]])
    /// A request that the gateway has directed to one part of a split activity.
    indirect case forPart(OwnerInput)
    /// An encoded `PartitionMessage`, or `StoppedCards` for the owner of the registry.
    case partitionMessage([UInt8])
    /// Deletes the record, tokens and starts of a key.
    case forget(origin: UInt64, key: Key)
    /// The catalogue's entry for this channel; nil if it was removed. Sent for every channel at start-up and on every
    /// change.
    indirect case channelChanged(key: Key, ChannelEntry?)
    /// The rows of one shard are committed up to this batch.
    case committed(shard: UInt16, upTo: UInt64)
    /// This batch and later ones could not be written locally. Events are refused until `storeRecovered`. The caller
    /// must write the rows again and then report their commit.
    case storeFailed(batch: UInt64)
    /// The disk takes writes again.
    case storeRecovered
    /// Reports from lanes.
    case report([LaneReport])
    /// Time has passed.
    case tick
}
