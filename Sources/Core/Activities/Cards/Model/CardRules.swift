import CarillonActivityTypes

/// Decides what one device needs for one activity (Docs/Internals/Starts.md). Starts, repeats, renewal, fallbacks, the
/// phones' checks and `why` all ask here. It is pure. Times are in milliseconds since 1970.
struct CardRules {
    /// How long a start that cannot leave now waits at most before the rules decide again.
    private static let retryMilliseconds: Int64 = 300_000

    var wanted: Wanted
    var sent: CardRecord
    var seen: Seen
    /// Whether a lane has a start for the device.
    var isStartInLane: Bool = false
    var now: Int64

    func decide() -> CardDecision {
        let usual: CardDecision = decideApartFromEnd()
        guard wanted.stage == .ended else { return usual }
        var ended: CardDecision = CardDecision(lacksSubscriber ? .subscribe : .wait(until: nil), .activityEnded)
        // The end's own alert is judged by the cards that it has found.
        ended.getsFallback = usual.getsFallback
        return ended
    }

    /// The decision about the card itself, whether the activity has ended or not.
    func decideApartFromEnd() -> CardDecision {
        // The registry forgets a sign-out, so the record has to remember that the end covers it.
        if isRevoked, !sent.phase.isRevoked, sent.card != nil { return .record(.revoked(.user), .endedByProducer) }
        if isRevoked { return .wait(.endedByProducer) }
        if sent.phase == .sending || isStartInLane { return .wait(.starting, until: now + 1_000) }
        var decision: CardDecision =
            switch sent.phase {
            case .sent, .showing: decideWithCard()
            case .closed(let end): decideAfterClosing(end)
            default: decideWithoutCard()
            }
        decision.getsFallback = getsFallback(decision.reason)
        return decision
    }

    /// A producer's end for a user also covers that user's later devices, and those that return after a sign-out.
    var revocation: CardPhase.Revocation? {
        if case .revoked(let scope) = sent.phase { return scope }
        guard wanted.isUserRevoked else { return nil }
        let wasAway: Bool = (sent.phase == .signedOut || wanted.hasSignedOut) && sent.card?.fate != .restarted
        return sent.card == nil || wasAway ? .user : nil
    }

    var isRevoked: Bool { revocation != nil }
    var identifiesCards: Bool { wanted.policy != nil }
    var renews: Bool { wanted.policy?.renews == true }
    var hasActivitiesOff: Bool { wanted.activitiesEnabled == false }

    /// A start, or the wait for whatever keeps it from leaving.
    func start(_ purpose: StartPurpose, isQuiet: Bool = true, _ reason: CardReason) -> CardDecision {
        if let obstacle { return .wait(obstacle.reason, until: obstacle == .limited ? retryTime : nil) }
        guard wanted.stage == .running else { return .wait(reason, until: retryTime) }
        if seen.isFull, let step = freeingOwnRoom(reason) { return step }
        return CardDecision(.start(purpose, isQuiet: isQuiet), reason)
    }

    /// Why no start can be sent.
    var obstacle: StartFailure? {
        if hasActivitiesOff { return .activitiesOff }
        guard let token = wanted.startToken else { return .noStartToken }
        if let fault = token.fault, !wanted.mayTryToken { return .refused(reason: fault.name) }
        guard wanted.hasRoom else { return .refused(reason: StartState.tokenLimit) }
        if seen.isFull, seen.runningGenerations.isEmpty { return .phoneFull }
        return wanted.isLimited ? .limited : nil
    }

    private var retryTime: Int64? {
        guard let policy = wanted.policy else { return nil }
        return now + min(policy.renews ? policy.timeout(ofAttempt: 1) : .max, Self.retryMilliseconds)
    }
}
