import CarillonActivityTypes
import Wire

/// Where a device stands with the card of one activity instance. `CardRecord.apply` has the transitions.
enum CardPhase: Hashable {
    /// No start has been handed to a lane, or the lane has given it back unsent.
    case waiting
    /// The first start is stored and on its way to the provider.
    case sending
    /// The start may have reached the phone, but nothing carries updates to its card yet.
    case sent(Progress)
    /// Updates can reach the card. While another card is started to replace it, the phase stays until the new one has
    /// arrived.
    case showing(Route)
    /// The start has certainly created no card.
    case failed(StartFailure)
    /// The user, the app or the system has closed the card. Only a restart brings it back.
    case closed(ActivityEnd)
    /// The card is gone, but neither the user nor a producer rejected it. It is started again when it is wanted.
    case withdrawn
    /// A sign-out has removed the card. It is started again if the user signs back in.
    case signedOut
    /// A producer has ended the card. Only a producer's restart brings it back.
    case revoked(Revocation)

    enum Progress: Hashable {
        case accepted
        /// The provider's response was lost.
        case unknown
        /// No update token came in time.
        case overdue
    }

    enum Route: Hashable {
        case token, channel
    }

    /// Whether a producer has ended the card of this one device, or the cards of all devices of its user.
    enum Revocation: Hashable {
        case device, user
    }

    /// Whether the phone has no card and may be given one, because no user, app or producer has closed or ended it.
    var isVacant: Bool {
        switch self {
        case .waiting, .failed, .withdrawn, .signedOut: true
        case .sending, .sent, .showing, .closed, .revoked: false
        }
    }

    /// Whether a start is known or suspected to have put a card on the phone.
    var mayHaveCard: Bool {
        switch self {
        case .sent, .showing: true
        default: false
        }
    }

    /// Whether a device in this phase may take over the `CardRecord` that its phone had under a former user or device
    /// ID.
    var mayInherit: Bool { isVacant || isRevoked }
    var isSent: Bool { if case .sent = self { true } else { false } }
    var isClosed: Bool { if case .closed = self { true } else { false } }
    var isRevoked: Bool { if case .revoked = self { true } else { false } }
    var failure: StartFailure? { if case .failed(let failure) = self { failure } else { nil } }
}

/// Why a start has created no card.
enum StartFailure: Hashable {
    case activitiesOff
    case noStartToken
    /// The device has reached its hourly limit of starts.
    case limited
    /// The phone shows as many cards as it can.
    case phoneFull
    /// The provider has refused the start or its token, or the start has expired.
    case refused(reason: String)

    var reason: CardReason {
        switch self {
        case .activitiesOff: .activitiesOff
        case .noStartToken: .noStartToken
        case .limited: .limited
        case .phoneFull: .phoneFull
        case .refused: .refused
        }
    }
}

/// Flags for what has happened to a device's start, whatever its `CardPhase` is now. The counts of sent, accepted and
/// confirmed starts come from these. Raw values are on disk.
struct CardMarks: OptionSet, Hashable {
    var rawValue: UInt8

    static let sent = CardMarks(rawValue: 1)
    static let accepted = CardMarks(rawValue: 2)
    static let tokenReported = CardMarks(rawValue: 4)
    static let onChannel = CardMarks(rawValue: 8)
    static let hadFallback = CardMarks(rawValue: 16)
    /// The device got its `CardRecord` through a start for a topic.
    static let ofTopic = CardMarks(rawValue: 32)
    /// Another partition serves the device. The record only says that its user's cards were ended.
    static let elsewhere = CardMarks(rawValue: 64)
    /// The start itself has subscribed the device, as on Android.
    static let subscribedByStart = CardMarks(rawValue: 128)
}
