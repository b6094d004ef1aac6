import CarillonActivityTypes
import CarillonPrimitives

/// The next step for one device and activity, and its reason.
struct CardDecision: Equatable {
    enum Action: Equatable {
        /// Nothing to do until a fact changes, or until a time.
        case wait(until: WallTime?)
        case start(StartPurpose, isQuiet: Bool)
        /// Records why no first start can be sent.
        case fail(StartFailure)
        /// Records that the app has started the card itself.
        case adopt
        /// Subscribes an Android phone that may have the card to the activity's events, without another start.
        case subscribe
        /// Records that the card is there, is gone or must go. The rules then decide again.
        case record(CardEvent)
    }

    let action: Action
    let reason: CardReason

    init(_ action: Action, _ reason: CardReason) {
        self.action = action
        self.reason = reason
    }

    static func wait(_ reason: CardReason, until time: WallTime? = nil) -> CardDecision {
        CardDecision(.wait(until: time), reason)
    }

    static func record(_ event: CardEvent, _ reason: CardReason) -> CardDecision {
        CardDecision(.record(event), reason)
    }
}

/// Why a device gets a start. Except for `first`, an older card may be on the phone, and is removed later.
enum StartPurpose: Hashable {
    case first
    /// The previous start is sent again, because the phone's list lacks its card or it did not subscribe the device.
    case repeated
    /// The first start is sent once more, because it has expired without a sign of its card. The phone is probably
    /// offline, so APNs stores it for long.
    case overdue
    case replacement
    case renewal(attempt: UInt8)

    var isRepeat: Bool { self == .repeated || self == .overdue }
}
