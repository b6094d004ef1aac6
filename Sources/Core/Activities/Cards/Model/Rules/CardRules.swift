import CarillonActivityTypes
import CarillonPrimitives
import Codes

/// Decides what one device needs for one activity (Docs/Internals/Starts.md). Starts, repeats, renewal, fallbacks, the
/// phones' checks and `why` all ask here. It is pure.
struct CardRules {
    var wanted: Wanted
    var sent: CardRecord
    var seen: Seen
    /// Whether a lane has a start for the device.
    var isStartInLane: Bool = false
    var now: WallTime

    /// What the phone shows. A rule derives it once, and passes it on.
    var phone: PhoneState { PhoneState(sent, seen: seen, renewalAge: renewalAge, now: now) }

    func decide() -> CardDecision {
        guard wanted.stage == .ended else { return decideApartFromEnd() }
        return CardDecision(lacksSubscriber ? .subscribe : .wait(until: nil), .activityEnded)
    }

    /// The decision that would apply if the activity had not ended.
    func decideApartFromEnd() -> CardDecision {
        // Store the revocation in the record, because it may depend on a sign-out that the registry will forget.
        if isRevoked, !sent.phase.isRevoked, sent.card != nil { return .record(.revoked(.user), .endedByProducer) }
        if isRevoked { return .wait(.endedByProducer) }
        if sent.phase == .sending || isStartInLane { return .wait(.starting, until: now + Tolerance.laneRetry) }
        return switch sent.phase {
        case .sent, .showing: decideWithCard(on: phone)
        case .closed(let end): decideAfterClosing(end, phone.presence)
        default: decideWithoutCard()
        }
    }

    /// How a producer has ended the card: for this device, or for its whole user. Nil if no producer has. An end for a
    /// user also covers that user's later devices, and those that return after a sign-out.
    var revocation: CardPhase.Revocation? {
        if case .revoked(let scope) = sent.phase { return scope }
        guard wanted.isUserRevoked else { return nil }
        // A sign-out counts only once it has taken the card away, and it is looked up from then on.
        let wasAway: Bool = sent.phase == .signedOut || wanted.hasSignedOut == true
        return switch sent.card?.fate {
        case nil: .user
        case .restarted: nil
        case .unchanged, .withdrawn: wasAway ? .user : nil
        }
    }

    var isRevoked: Bool { revocation != nil }
    var identifiesCards: Bool { wanted.policy != nil }
    var renews: Bool { wanted.policy?.renews == true }
    var renewalAge: Int64? { renews ? wanted.policy?.renewAfterMilliseconds : nil }
    var hasActivitiesOff: Bool { wanted.activitiesEnabled == false }

    /// Decides to send a start if that is possible now. Otherwise decides to wait, or to make room on a full phone
    /// first.
    func start(_ purpose: StartPurpose, isQuiet: Bool = true, _ reason: CardReason) -> CardDecision {
        if let obstacle { return .wait(obstacle.reason, until: obstacle == .limited ? retryTime : nil) }
        guard wanted.stage == .running else { return .wait(reason, until: retryTime) }
        if seen.room == .full, let step = freeingOwnRoom(reason) { return step }
        return CardDecision(.start(purpose, isQuiet: isQuiet), reason)
    }

    /// Why no start can be sent to the device; nil if one can.
    var obstacle: StartFailure? {
        if hasActivitiesOff { return .activitiesOff }
        guard let token = wanted.startToken else { return .noStartToken }
        if let fault = token.fault, !wanted.mayTryToken { return .refused(reason: fault.name) }
        if let limit = wanted.reachedLimit { return .refused(reason: limit.rawValue) }
        if wanted.lacksRoomForLabel, seen.needsLabel { return .refused(reason: Code.tooLarge.slug) }
        if seen.room == .full, !seen.listsRunningCard { return .phoneFull }
        // An unknown limit is no obstacle yet, because choosing a start is what gets it looked up.
        return wanted.isLimited == true ? .limited : nil
    }

    var retryTime: WallTime? {
        guard let policy = wanted.policy else { return nil }
        return now + min(policy.renews ? policy.timeout(ofAttempt: 1) : .max, Tolerance.obstacleRetry)
    }
}
