package import CarillonDelivery
package import Wire

/// An input to `OwnerCore`. `origin` identifies the caller's connection and request, and is returned with every reply.
/// Large cases are indirect, because an input is handed down through several layers.
package enum OwnerInput: Sendable {
    /// Publishes an event. The gateway has already authorized it and validated its payload.
    indirect case publish(PublishInput)
    /// One event for a channel and an activity. Both accept it or neither does, and one reply covers both.
    indirect case publishToBoth(channel: PublishInput, activity: PublishInput)
    /// States what an activity shows now, or that its run is over.
    indirect case put(PutInput)
    /// Asks for the newest event of a key. A nil `instance` means the newest instance.
    case get(origin: UInt64, key: Key, instance: UInt32?)
    /// Asks for an event's outcome. With a nil `key`, all keys of this owner are searched, which takes milliseconds on
    /// a large node. With a nil `instance`, the latest event with that ID is meant.
    case status(origin: UInt64, eventID: [UInt8], key: Key?, instance: UInt32? = nil)
    /// Subscribes an update token to an activity.
    indirect case register(RegisterInput)
    /// Registers up to `DeviceInput.updatesMax` tokens of one activity. The reply is `DeviceResponse.updated`.
    indirect case registerAll(origin: UInt64, key: Key, [RegisterInput])
    /// Unsubscribes an update token. `end` is what the app reports about the activity on that device. If the token is
    /// empty, the user and device select the tokens to remove.
    indirect case unregister(RegisterInput, end: ActivityEnd?)
    /// Assigns a push-to-start or ordinary token to a device. Only the owner of the device registry serves it.
    indirect case registerDevice(DeviceTokenInput)
    /// Removes a push-to-start or ordinary token. Only the owner of the device registry serves it.
    indirect case unregisterDevice(DeviceTokenInput)
    /// Updates, removes or lists devices. Only the owner of the device registry serves it.
    indirect case devices(DeviceInput)
    /// Restarts, ends or checks the cards of a device or user.
    indirect case cards(CardInput)
    /// Moves or cancels scheduled starts.
    indirect case schedule(ScheduleInput)
    indirect case adminEnd(AdminEndInput)
    /// Forgets what refuses an activity's calls, after that end if it removes the cards.
    indirect case reset(AdminEndInput, skipsEnded: Bool)
    /// Exports a page of data, or imports a batch.
    indirect case transfer(TransferInput)
    /// Another node reports to the owner of the device registry that APNs refused a device token. A nil fault means
    /// that the token is dead and should be removed.
    case deviceTokenRefused(Destination, TokenFault?)
    /// Another node reports to the owner of the device registry that APNs accepted a push for a device token.
    case deviceTokenUsed(Destination)
    /// Asks for an activity's tokens and starts.
    case showActivity(origin: UInt64, key: Key)
    /// Asks for this node's contribution to a page of the activity list. Only activities whose names begin with a
    /// prefix in `scope` are listed.
    indirect case listActivities(origin: UInt64, app: UInt16, ActivityListing, scope: [[UInt8]])
    /// A request that the gateway has directed to one part of a split activity: a partition, or the activity itself.
    indirect case forPart(OwnerInput)
    /// An encoded `PartitionMessage`, or an encoded `StoppedCards` for the owner of the device registry.
    case partitionMessage([UInt8])
    /// Deletes the record, tokens and starts of a key.
    case forget(origin: UInt64, key: Key)
    /// The catalog's entry for this channel; nil if it was removed. Sent for every channel at start-up and on every
    /// change.
    indirect case channelChanged(key: Key, ChannelEntry?)
    /// The rows of one shard are committed up to this batch.
    case committed(shard: UInt16, upTo: UInt64)
    /// This batch and later ones could not be written locally. Events are refused until `storeRecovered`. The caller
    /// must write the rows again and then report their commit.
    case storeFailed(batch: UInt64)
    /// The disk takes writes again.
    case storeRecovered
    /// The lanes' reports on what became of earlier offers.
    case report([LaneReport])
    /// Carries no request, and only advances the owner's clock.
    case tick
}
