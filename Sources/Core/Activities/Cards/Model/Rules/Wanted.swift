import CarillonActivityTypes
import CarillonPrimitives

/// What a device should show. It is derived from the published starts and the device registry, and never stored.
struct Wanted {
    enum Audience {
        case member
        /// The device was in the audience of a start that the activity's end has cancelled.
        case cancelled
        /// The device has left the topic, but keeps its card if it has one.
        case left
        /// The device has left the topic, and asked for its cards to be ended.
        case dropped
        case signedOut
        /// Another part of a split activity serves the device, as can happen when it signs in again.
        case elsewhere
        case never

        var isMember: Bool { self == .member || self == .cancelled }
        var keepsCard: Bool { isMember || self == .left }

        /// Why a device outside the audience gets no start.
        var reason: CardReason {
            switch self {
            case .left, .dropped: .unfollowed
            case .signedOut: .signedOut
            case .member, .cancelled, .elsewhere, .never: .notInAudience
            }
        }
    }

    enum Stage {
        case scheduled, running, ended
        /// Nothing can be started now, because no start includes the device, the one that does may not be sent again,
        /// or the device is being erased or renamed.
        case paused
    }

    struct Finish {
        /// Whether the card would follow the producer's own channel, on which Carillon cannot end it.
        var followsOwnChannel: Bool
        /// Whether a newer alert follows, which only a card can show.
        var hasLaterAlert: Bool = false
        var hasOrdinaryToken: Bool = false
    }

    struct StartToken {
        var registeredAt: WallTime
        var fault: TokenFault?
    }

    /// The app's settings for repeating and renewing cards. Nil if the app does not identify its cards by generation;
    /// its devices then get first starts only.
    var policy: CardPolicy?
    var lateStartMilliseconds: Int64
    var audience: Audience = .member
    var stage: Stage = .running
    /// When the start that includes the device is due.
    var dueAt: WallTime = .zero
    /// When this owner loaded the activity, and so sent again the ends that the former one had not finished.
    var loadedAt: WallTime = .zero
    var isByTopic: Bool = false
    /// Whether the start that includes the device is going through its audience for the first time.
    var isFirstPass: Bool = false
    /// Whether the device may have joined the audience just as its activity was split, long after the start. Its new
    /// partition then meets it in a first pass.
    var joinedDuringSplit: Bool = false
    /// Whether the start that includes the device takes no further devices.
    var isClosed: Bool = false
    var hasFallback: Bool = false
    /// Whether the start has `no_store`.
    var isUnstored: Bool = false
    /// Nil unless the run has ended, and its start goes on only to deliver the alert.
    var finish: Finish?
    /// Whether Carillon, not the producer, chooses the card's channel, and so can put it on the muted one.
    var choosesChannel: Bool = false
    /// Whether a producer has ended the cards of the device's user.
    var isUserRevoked: Bool = false
    var isMuted: Bool = false
    var activitiesEnabled: Bool?
    var startToken: StartToken?
    /// Whether a start token that APNs has refused may be tried again.
    var mayTryToken: Bool = false
    /// Whether an update or an end has followed the start.
    var hasUpdate: Bool = false
    /// Whether the state that a start would carry is past its stale date. It is looked up only for a card that is old
    /// enough to be renewed.
    var isStale: Bool = false
    /// Whether the start is too large to take a `CardLabel`.
    var lacksRoomForLabel: Bool = false
    /// The limit on tokens that the start would exceed by adding a subscriber, as on Android.
    var reachedLimit: StartLimit?
    /// Whether the device's last start failed because its node had no Firebase service account, or one of another
    /// project, and this node may have the right one.
    var hasGainedKey: Bool = false

    // These three are costly, so `FactCollector` looks them up only where they matter. Nil means that it has not, and
    // each rule that reads one must say what follows from that.

    /// Whether the device has signed out since its latest start. Known if it has had a start and has no card now.
    var hasSignedOut: Bool?
    /// Whether the device has reached its hourly limit. Known for a full phone that a start includes. For any other,
    /// `FactCollector.decision` looks it up once the rules have chosen a start, and asks them again if it is true.
    var isLimited: Bool?
    /// Whether the start may be sent again with the activity's state. Known for a full phone that a start includes.
    /// For any other, `StartReconciler` checks it before it sends.
    var mayStartAgain: Bool?

    /// Whether the start has found the device in its audience when it was due.
    var isOriginalMember: Bool { isFirstPass && !joinedDuringSplit }
    /// The start token, unless the provider has refused it.
    var usableToken: StartToken? { startToken?.fault == nil ? startToken : nil }
}
