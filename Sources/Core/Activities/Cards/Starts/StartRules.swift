import CarillonActivityTypes
import CarillonDelivery

// The pure part of sending a start. `CardRules` has already chosen its devices. A fact that costs a lookup is an
// autoclosure, so that it is found only where it decides something.

/// Decides whether a chosen device is offered its start. It is pure.
enum StartOfferRules {
    /// A token is in flight already if it has moved to the device while the same phone is being started under its
    /// former name.
    enum Decision: Equatable {
        case offer
        /// The start in flight serves this device too, but its report will not come here.
        case shareStartInFlight
        /// The start in flight may be of this retired card's generation, so the device is decided again later.
        case decideAgain(former: Card)
    }

    static func decide(purpose: StartPurpose, isTokenInFlight: Bool, card: @autoclosure () -> Card?) -> Decision {
        guard isTokenInFlight else { return .offer }
        guard let card = card(), card.isRetired, purpose == .first else { return .shareStartInFlight }
        return .decideAgain(former: card)
    }
}

/// Decides what a lane's final report means for a start. It is pure.
struct StartReportRules {
    /// How far the report's outcome can be taken as it is.
    enum Reading: Equatable {
        case asReported
        /// An earlier try may have arrived, so the outcome is `unknown` and the start is not sent again.
        case doubtful
        /// Only the token was at fault, and the device has a new one. The start counts as given back unsent.
        case retryWithNewToken
    }

    /// How the start counts for its event's receipt.
    enum Count: Equatable {
        case outcome(LaneReport.Outcome)
        /// The device no longer wants the start.
        case removed
        /// The start will be offered again, and counted then.
        case notYet
    }

    /// What follows for a start that certainly did not arrive.
    enum Sequel: Equatable {
        case nothing
        /// A first start goes back into its request's walk.
        case queueAgain
        /// A first start has failed for good.
        case giveUp
        /// `CardRules` decides again about a repeat, replacement or renewal.
        case reviewAgain
    }

    struct Decision: Equatable {
        /// What the device's record is told.
        let answer: StartAnswer
        var sequel: Sequel = .nothing
    }

    var outcome: LaneReport.Outcome
    /// `LaneReport.isGivenBack`.
    var isGivenBack: Bool
    var purpose: StartPurpose
    /// `StartPlan.Attempt.isObsolete`.
    var isObsolete: Bool
    /// `StartRequest.closure`.
    var closure: EventOutcome?

    static func read(isAccepted: Bool, mayHaveArrived: Bool, hasNewToken: @autoclosure () -> Bool) -> Reading {
        if mayHaveArrived { return isAccepted ? .asReported : .doubtful }
        return hasNewToken() ? .retryWithNewToken : .asReported
    }

    var count: Count {
        guard isGivenBack else { return .outcome(outcome) }
        if isObsolete { return .removed }
        guard let closure else { return .notYet }
        return .outcome(closure == .expired ? .expired : .superseded)
    }

    /// `formerCard` is what the device's card returns to if the start was not sent. A device is no longer named once it
    /// has been erased.
    func decide(formerCard: Card?, isDeviceNamed: @autoclosure () -> Bool) -> Decision {
        switch outcome {
        case .accepted: return Decision(answer: .accepted)
        case .unknown, .deferred: return Decision(answer: .unknown)
        case .failed(_, let reason), .gone(_, let reason, _): return Decision(answer: .refused(reason: reason))
        case .environmentUnavailable: return Decision(answer: .refused(reason: TokenFault.environmentUnavailable.name))
        case .expired, .superseded, .stale, .overloaded:
            guard purpose == .first else {
                guard isGivenBack else { return Decision(answer: .expired(reason: "expired")) }
                return Decision(answer: .givenBack(former: formerCard, reason: nil), sequel: .reviewAgain)
            }
            guard let reason = reasonToGiveUp(isUnwanted: isObsolete || !isDeviceNamed()) else {
                return Decision(answer: .givenBack(former: formerCard, reason: nil), sequel: .queueAgain)
            }
            let answer: StartAnswer =
                isGivenBack ? .givenBack(former: formerCard, reason: reason) : .expired(reason: reason)
            return Decision(answer: answer, sequel: .giveUp)
        }
    }

    /// Why an unsent first start is not offered again; nil if it is.
    private func reasonToGiveUp(isUnwanted: Bool) -> String? {
        if isUnwanted { return "unregistered" }
        if closure == .superseded { return "ended" }
        return outcome == .expired || closure != nil ? "expired" : nil
    }
}
