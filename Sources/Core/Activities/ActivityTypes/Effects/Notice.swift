package import CarillonPrimitives
package import Codes
package import Wire

/// Something that happened in an owner or in the `ChannelCatalog` and should be logged. Only `feedback`, which is not
/// logged, may hold a token.
package enum Notice: Hashable, Sendable {
    /// An event for the backend's webhooks. Emitted only if `OwnerSettings.emitsFeedback` is set.
    indirect case feedback(Feedback)
    /// A batch of rows could not be written to disk. Its events were refused, and the write is retried later.
    case storeFailed(batch: UInt64)
    /// A row of an adopted shard is unusable and was skipped. The shard's other rows were loaded.
    indirect case rowLeftOut(shard: UInt16, Fault)
    /// After a data loss or a restore from backup, `count` scheduled events or timeline entries will not be sent.
    case plansLost(count: Int)
    /// A channel was created at APNs.
    case channelCreated(app: UInt16)
    /// A request to create a channel got no response. APNs then listed one unused channel, which was taken to be the
    /// requested one. This happens only for `OwnerSettings.exclusiveApps`.
    case channelAdopted(app: UInt16)
    /// APNs' response to a request to create a channel was lost, so APNs may now have a channel that no name uses.
    case channelMayBeLeft(app: UInt16)
    /// APNs no longer has a channel that this cluster did not delete. A new channel is created for its name.
    case channelLost(app: UInt16)
    /// This name has a new channel, because APNs lost the former one. Apps must subscribe to the new ID.
    case channelReplaced(Key)
    /// APNs has a former channel of this name again. Events now go to both it and the current channel.
    case channelFound(Key)
    /// A former channel of this name has become its current channel again.
    case channelRestored(Key)
    /// The name's channels were deleted at APNs.
    case channelDeleted(Key, ChannelDeletionCause)
    /// APNs has channels that this cluster does not know; they are left alone.
    case channelsUnknown(app: UInt16, count: Int)
    /// A channel operation was refused by APNs, or could not reach it.
    case channelProblem(app: UInt16, reason: String)
    /// A token was removed because its provider said that it is dead.
    case tokenGone(app: UInt16, status: UInt16, reason: String, provider: PushProvider = .apns)
    /// A token was quarantined: it is kept but no longer sent to, because it is not valid for the app's environment or
    /// APNs topic.
    case tokenQuarantined(
        app: UInt16, fault: TokenFault, reason: String, isInOtherEnvironment: Bool = false,
        provider: PushProvider = .apns)
    /// APNs has just refused so many of the app's tokens at once that a fault at APNs is likely. The tokens are kept in
    /// case APNs is wrong.
    case tokensDied(app: UInt16)
    /// APNs accepted a token that it had refused, so other refused tokens are tried too.
    case tokensRevived(app: UInt16)
    /// An activity was started on a device, and its app has not registered the update token in time.
    case startOverdue(app: UInt16, waitedMilliseconds: Int64)
    /// A start was not sent, because the device has reached `OwnerSettings.startsPerDeviceHourMax`.
    case startLimited(app: UInt16)
    /// APNs or FCM permanently refused an event for at least one token or channel.
    case refused(app: UInt16, status: UInt16, reason: String, provider: PushProvider = .apns)
}
