package import CarillonPrimitives
package import Codes
package import Wire

/// What the core finds worth logging. Only `feedback`, which is not logged, may hold a token.
package enum Notice: Hashable, Sendable {
    /// For webhooks; only with `OwnerSettings.emitsFeedback`.
    indirect case feedback(Feedback)
    /// A batch could not be written; its events were refused and it is written again later.
    case storeFailed(batch: UInt64)
    /// A row of an adopted shard is unusable and was skipped. The shard's other rows were loaded.
    indirect case rowLeftOut(shard: UInt16, Fault)
    /// Shards that were adopted after a loss or from a backup have plans that will not be sent.
    case plansLost(count: Int)
    /// A channel was created at APNs.
    case channelCreated(app: UInt16)
    /// An unassigned channel at APNs was adopted for a pending create, because all of the app's channels are this
    /// cluster's.
    case channelAdopted(app: UInt16)
    /// The response to a create was lost, so APNs may now have a channel that no name uses.
    case channelMayBeLeft(app: UInt16)
    /// A channel is gone at APNs though nobody here deleted it; another is made for its name.
    case channelLost(app: UInt16)
    /// The channel of this name has a new ID, which apps must follow: the former one was gone at APNs.
    case channelReplaced(Key)
    /// A former channel of this name exists again. It now gets every event, as does the current one.
    case channelFound(Key)
    /// A former channel of this name has become its current channel again.
    case channelRestored(Key)
    /// APNs has channels that this cluster does not know; they are left alone.
    case channelsUnknown(app: UInt16, count: Int)
    /// A channel operation was refused by APNs, or could not reach it.
    case channelProblem(app: UInt16, reason: String)
    /// A token was removed because its provider said that it is dead.
    case tokenGone(app: UInt16, status: UInt16, reason: String, provider: PushProvider = .apns)
    /// A token is kept but not sent to any more: it is not of this app's environment or topic.
    case tokenQuarantined(
        app: UInt16, fault: TokenFault, reason: String, isInOtherEnvironment: Bool = false,
        provider: PushProvider = .apns)
    /// APNs reports most previously served tokens as dead. They are kept in case APNs is wrong.
    case tokensDied(app: UInt16)
    /// APNs accepted a token that it had refused, so other refused tokens are tried too.
    case tokensRevived(app: UInt16)
    /// An activity was started on a device, and its app has not registered the update token in time.
    case startOverdue(app: UInt16, waitedMilliseconds: Int64)
    /// A start was not sent because the device has reached its hourly limit.
    case startLimited(app: UInt16)
    /// A provider refused an event on at least one destination for good.
    case refused(app: UInt16, status: UInt16, reason: String, provider: PushProvider = .apns)
}
