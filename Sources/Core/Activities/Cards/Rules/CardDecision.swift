import CarillonActivityTypes

/// The next step for one device and activity, and its reason.
struct CardDecision: Equatable {
    enum Action: Equatable {
        /// Nothing to do until a fact changes, or until a time in milliseconds since 1970.
        case wait(until: Int64?)
        case start(StartPurpose, isQuiet: Bool)
        /// Records why no start can be sent.
        case fail(StartState, detail: String)
        /// Records that the card is on the phone.
        case confirm
        /// Sends the activity's events to a card that the phone may have, without another start.
        case subscribe
        /// Records that the card is gone or must go. With `sendsEnd`, its token gets an end.
        case end(StartState, Card.Fate, sendsEnd: Bool)
    }

    let action: Action
    let reason: CardReason
    /// Whether an alert with `fallback` goes to the device as an ordinary notification.
    var getsFallback: Bool = false

    init(_ action: Action, _ reason: CardReason) { (self.action, self.reason) = (action, reason) }

    static func wait(_ reason: CardReason, until time: Int64? = nil) -> CardDecision {
        CardDecision(.wait(until: time), reason)
    }

    /// The card goes, and returns when it is wanted again.
    static func withdraw(_ reason: CardReason, sendsEnd: Bool = false) -> CardDecision {
        CardDecision(.end(.ended, .withdrawn, sendsEnd: sendsEnd), reason)
    }
}

/// Why a device gets a start. In all cases but the first, an older card may be on the phone and goes afterwards.
enum StartPurpose: Hashable {
    case first
    /// The phone has reported that it lacks the previous start.
    case repeated
    case replacement
    case renewal(attempt: UInt8)
}
