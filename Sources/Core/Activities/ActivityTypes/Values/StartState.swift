/// The state of an activity's start on one device. Raw values are on disk: never renumber.
@usableFromInline package enum StartState: UInt8, Hashable, Sendable {
    /// The intent to send is stored, and the start is on its way to APNs.
    case sending = 1
    /// APNs accepted the start; the app has not yet registered the activity's update token.
    case pending = 2
    /// APNs' response was lost or the node restarted, so the activity may have started. The phone's next list of its
    /// cards decides.
    case unknown = 3
    /// The app has registered the update token.
    case joined = 4
    /// APNs accepted the start, and the card subscribes to a channel.
    case channel = 5
    /// APNs refused the start, or it expired. The device's record has the reason.
    case refused = 6
    /// The device had reached its hourly limit on starts.
    case limited = 7
    /// The device has no push-to-start token for the start's attributes type.
    case tokenless = 8
    /// The user took the activity off the screen.
    case dismissed = 9
    /// The activity ended on the device.
    case ended = 10
    /// APNs accepted the start, or may have, but the app did not register the update token in time.
    case overdue = 11
    /// A lane gave the start back unsent, and it will be offered again. A device that has a row of its own (see
    /// `StartPages`) loses that row in this state, unless it has had a retired card.
    case wanted = 12
    /// A sign-out has ended the activity on the device. It is started again if the user returns.
    case signedOut = 13

    /// The state's name in the protocol and on the command line.
    package var name: String {
        switch self {
        case .sending: "sending"
        case .pending: "pending"
        case .unknown: "unknown"
        case .joined: "joined"
        case .channel: "channel"
        case .refused: "refused"
        case .limited: "limited"
        case .tokenless: "no-start-token"
        case .dismissed: "dismissed"
        case .ended: "ended"
        case .overdue: "overdue"
        case .wanted: "wanted"
        case .signedOut: "signed-out"
        }
    }

    /// Whether the app's update token is still awaited.
    @inlinable package var awaitsToken: Bool { self == .pending || self == .unknown }
    /// Whether the start certainly created no activity on the device.
    @inlinable package var hasFailed: Bool { self == .refused || self == .limited || self == .tokenless }

    package var mayBeStarted: Bool { self == .wanted || self == .signedOut || hasFailed }

    /// The reason that is recorded for a start when the device has Live Activities turned off.
    package static let activitiesOff: String = "activities-off"
    /// The reason of a start that waits until the phone has room for another card.
    package static let phoneFull: String = CardReason.phoneFull.rawValue
}
