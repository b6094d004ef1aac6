package import CarillonPrimitives
package import Wire

/// Why a device has, gets or lacks a card. Raw values are in the API.
package enum CardReason: String, CaseIterable, Sendable {
    /// The card gets updates through its token or channel.
    case shown
    /// The start is scheduled.
    case scheduled
    /// A start is queued or on its way to APNs.
    case starting
    /// APNs has accepted the start, or may have, and the phone has not confirmed the card yet.
    case awaitingPhone = "awaiting-phone"
    /// The card has arrived, or should have long ago, and has no update token.
    case noUpdateToken = "no-update-token"
    /// The phone's latest list of its cards lacks this one, so the start is repeated.
    case startLost = "start-lost"
    /// The card is being replaced before the eight-hour limit.
    case renewing
    /// The card is being replaced because of a restart request, or to move it to or from the muted channel.
    case replacing
    /// iOS has ended the card after eight hours.
    case timeLimit = "time-limit"
    /// The card's update token is dead or was removed.
    case tokenLost = "token-lost"
    case noStartToken = "no-start-token"
    /// APNs or FCM refused the start or its token, or a `StartLimit` did.
    case refused
    /// The device has reached its hourly limit on starts.
    case limited
    /// The phone has reported as many running cards as iOS shows, so a start waits for room.
    case phoneFull = "phone-full"
    /// The start has expired, or no longer admits devices that join its audience.
    case tooLate = "too-late"
    case activitiesOff = "activities-off"
    /// The user swiped the card away.
    case dismissed
    case endedByApp = "ended-by-app"
    /// A producer has ended the card of this device or user.
    case endedByProducer = "ended-by-producer"
    /// A newer card has replaced this one.
    case replaced
    /// The device has left the topic. A card that it still has is not renewed.
    case unfollowed
    case notInAudience = "not-in-audience"
    case signedOut = "signed-out"
    case activityEnded = "activity-ended"
}

/// Why a device has or lacks a card, as shown to operators.
package struct CardExplanation: Hashable, Sendable {
    package var reason: CardReason
    /// When the next action on the card is due: its scheduled start, a repeated start or its renewal. Nil if none is
    /// planned.
    package var nextAt: WallTime?
    /// The card's number among the successive cards on this phone. 0 if the app does not identify its cards, or started
    /// this one itself.
    package var generation: UInt16 = 0
    package var isOnChannel: Bool = false
    package var isMuted: Bool = false
    /// When the latest start was sent; nil if the app does not identify its cards, or started this one itself.
    package var startedAt: WallTime?
    /// When the phone last listed its cards.
    package var reportedAt: WallTime?
    /// The limit that has refused the start, if it is one of Carillon's own.
    package var limit: StartLimit?
    /// Nil unless no push reaches the card.
    package var frozenBy: FrozenCards.Cause?

    package init(_ reason: CardReason, nextAt: WallTime? = nil) {
        self.reason = reason
        self.nextAt = nextAt
    }
}
