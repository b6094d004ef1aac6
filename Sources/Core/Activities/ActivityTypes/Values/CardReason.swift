/// Why a device has, gets or lacks a card. Raw values are in the API.
package enum CardReason: String, CaseIterable, Sendable {
    /// The card gets updates through its token or channel.
    case shown
    /// The start is scheduled.
    case scheduled
    /// A start is queued or on its way to APNs.
    case starting
    /// APNs has or may have the start, and the phone has not confirmed it.
    case awaitingPhone = "awaiting-phone"
    /// The card has arrived, or should have long ago, and has no update token.
    case noUpdateToken = "no-update-token"
    /// The phone's report lacks the card, so the start is repeated.
    case startLost = "start-lost"
    /// The card is being replaced before the eight-hour limit.
    case renewing
    /// The card is being replaced after a restart, or to mute or unmute its channel.
    case replacing
    /// iOS has ended the card after eight hours.
    case timeLimit = "time-limit"
    /// The card's update token is dead or was removed.
    case tokenLost = "token-lost"
    case noStartToken = "no-start-token"
    /// APNs refused the start or its token.
    case refused
    /// The device has had its starts for this hour.
    case limited
    /// The phone has reported as many running cards as iOS shows, so a start waits for room.
    case phoneFull = "phone-full"
    /// The start has expired, or takes no more devices.
    case tooLate = "too-late"
    case activitiesOff = "activities-off"
    /// The user swiped the card away.
    case dismissed
    case endedByApp = "ended-by-app"
    /// A producer has ended the card of this device or user.
    case endedByProducer = "ended-by-producer"
    /// A newer card has replaced it.
    case replaced
    /// The device has left the topic. A card that it still has is not renewed.
    case unfollowed
    case notInAudience = "not-in-audience"
    case signedOut = "signed-out"
    case activityEnded = "activity-ended"
}

/// The current decision about a device's card, for people. Times are in milliseconds since 1970.
package struct CardExplanation: Hashable, Sendable {
    package var reason: CardReason
    /// When the scheduled start, the repeat or the renewal is due.
    package var nextAt: Int64?
    /// 0 if the app does not identify its cards, or has started this one itself.
    package var generation: UInt16 = 0
    package var isOnChannel: Bool = false
    package var isMuted: Bool = false
    /// When the phone last listed its cards.
    package var reportedAt: Int64?

    package init(_ reason: CardReason, nextAt: Int64? = nil) { (self.reason, self.nextAt) = (reason, nextAt) }
}
