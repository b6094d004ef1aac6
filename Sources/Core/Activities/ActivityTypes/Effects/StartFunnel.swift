/// How far the starts of an activity's newest instance have come, in devices. The steps are cumulative: a device that
/// has dismissed the activity still counts as sent and accepted.
package struct StartFunnel: Hashable, Sendable {
    /// The devices of the audience that have been considered for a start so far.
    package var targeted: Int = 0
    /// The devices whose start was handed to APNs.
    package var sent: Int = 0
    package var accepted: Int = 0
    /// Accepted starts whose card subscribes to a channel. These devices report no token.
    package var onChannel: Int = 0
    package var onAndroid: Int = 0
    package var tokenReported: Int = 0
    package var dismissed: Int = 0
    /// The devices whose start was sent, got no response, and was not repeated.
    package var unknown: Int = 0
    /// The devices whose start failed, counted by reason: one of Apple's, or `no-start-token`, `limited`, `expired`,
    /// `ended` or `unregistered`.
    package var failed: [String: Int] = [:]
    /// Whether a start is scheduled or still being sent.
    package var isInProgress: Bool = false
    package var topics: [[UInt8]] = []
    /// Apple's ID of the channel that Carillon created for the instance.
    package var channelID: [UInt8]?
    package var noChannel: NoChannel?

    package init() {}
}
