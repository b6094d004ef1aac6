/// Size limits of the simulated APNs. Anything beyond a limit is refused with an error, or dropped and counted.
package enum Limits {
    /// Apps of the account.
    package static let apps = 10_000
    /// Provider keys of the account.
    package static let keys = 1_000
    /// Devices.
    package static let devices = 200_000
    /// Activities over all devices.
    package static let activities = 400_000
    /// Push tokens of all kinds.
    package static let tokens = 400_000
    /// Cards that run on one device; a start beyond is dropped (`targetMaximumExceeded`, Docs/APNs.md 5.7).
    package static let activitiesPerDevice = 5
    /// Groups of devices that follow every new channel.
    package static let standingFollowers = 1_000
    /// Bundle IDs for which one offline device has a message stored.
    package static let storedPerDevice = 16
    /// Deliveries on their way to devices; more are lost and counted.
    package static let deliveriesUnderWay = 2_000_000
    /// Shown states that a device remembers.
    package static let historyPerActivity = 16
    /// Recent alerts that an activity remembers in order to detect ringing twice.
    package static let alertsRemembered = 64
    /// Latest accepted `apns-id`s among which a repetition is noticed.
    package static let messageIDsRemembered = 1 << 18
    /// Bytes of a channel ID; longer ones are `BadChannelId`.
    package static let channelIDBytes = 128
    /// Bytes of a collapse ID (Docs/APNs.md 3.1).
    package static let collapseIDBytes = 64
    /// Bytes of a device token.
    package static let tokenBytes = 8...256
    /// Longest time APNs keeps a broadcast (Docs/APNs.md 5.7).
    package static let broadcastStoredMilliseconds: Int64 = 8 * 3_600_000
    /// Longest time APNs keeps a device push (Docs/APNs.md 5.7).
    package static let pushStoredMilliseconds: Int64 = 30 * 86_400_000
}
