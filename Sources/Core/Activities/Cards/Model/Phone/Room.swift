import CarillonDevices
import CarillonPrimitives
import Wire

/// How much room a phone has for another card, judging by its stored list of the cards of all activities.
enum Room {
    case ample
    /// Several activities run or have only just stopped, so that their renewals may fill the phone.
    case crowded
    /// The phone may have been full, but most of its cards have stopped since.
    case cleared
    /// The phone may have been full, and several activities want the place that has become free.
    case contested
    /// The phone runs as many cards as it can, and drops further starts.
    case full

    /// The room of a phone that is not full.
    init(beside cards: [ReportedCard]) {
        let wouldFillPhone: Bool = cards.count >= PushProvider.apns.runningCardsMax
        switch (Self.haveSeveralActivities(cards), wouldFillPhone) {
        case (false, false): self = .ample
        case (true, false): self = .crowded
        case (false, true): self = .cleared
        case (true, true): self = .contested
        }
    }

    /// Whether a card may have had to wait for a place for its successor.
    var isScarce: Bool {
        switch self {
        case .ample, .cleared: false
        case .crowded, .contested, .full: true
        }
    }

    /// Whether a start that the phone has dropped would fit now.
    var hasOpenedUp: Bool { self == .cleared || self == .contested }

    private static func haveSeveralActivities(_ cards: [ReportedCard]) -> Bool {
        guard cards.count >= Tolerance.crowdedActivities else { return false }
        return Set(cards.filter(\.isCurrent).map(\.activity)).count >= Tolerance.crowdedActivities
    }
}
