import CarillonActivityTypes
import Wire

/// Whether the phone has the card of the device's latest start. `ListReader` derives it.
enum Presence: Equatable {
    /// No list says anything about the card.
    case unknown
    /// The card is listed without a status, so it has arrived but may no longer run.
    case arrived
    case running
    /// The user or the app has removed this generation, which may precede the latest.
    case closed(ActivityEnd, generation: UInt16)
    /// The card has stopped, but neither the user nor the app chose that.
    case gone(atTimeLimit: Bool)
    /// The phone has listed its cards since the start was sent, and this card is not among them.
    case missing(Certainty)

    /// How far a list that lacks a card can be believed.
    enum Certainty {
        case certain
        /// The card may have arrived since, without a list that this owner has seen.
        case doubtful
        /// The record suggests that a later list had the card, and was lost with the former owner.
        case outdated
    }

    var isMissing: Bool { if case .missing = self { true } else { false } }
}
