import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Why no phone has a card of an activity's newest instance.
package enum CardAbsence: Hashable, Sendable {
    /// No device follows any of these topics, and none was started.
    case noFollower(topics: [[UInt8]])
    /// None of the users and devices that its starts name is registered.
    case noDevice
    /// How many devices lack the card for each reason. It is not empty.
    case devices([Reason: Int])

    /// Raw values are in JSON.
    package enum Reason: String, CaseIterable, Sendable {
        case dismissed, unfollowed
        case signedOut = "signed-out"
        case endedByApp = "ended-by-app"
        case endedByProducer = "ended-by-producer"
        /// One of the last two or `unfollowed`, for an audience whose devices are only counted.
        case removed
        /// Ended in a run so old that iOS may have done it. Apps report that like an end of their own.
        case removedOrTimeLimit = "removed-or-time-limit"
        case activitiesOff = "activities-off"
        case timeLimit = "time-limit"
        case tokenLost = "token-lost"
        case noStartToken = "no-start-token"
        case phoneFull = "phone-full"
        case limited, refused

        /// Whether the user, the app or the backend wanted the card gone.
        fileprivate var isChosen: Bool {
            switch self {
            case .dismissed, .unfollowed, .signedOut, .endedByApp, .endedByProducer, .removed, .activitiesOff: true
            case .removedOrTimeLimit, .timeLimit, .tokenLost, .noStartToken, .phoneFull, .limited, .refused: false
            }
        }
    }

    /// Whether every card is gone by choice, so that an update that reaches nobody is no failure.
    package var isChosen: Bool {
        if case .devices(let counts) = self { counts.keys.allSatisfy(\.isChosen) } else { false }
    }
}

/// Whether iOS may have ended a card of a run that began at `start`. An app's card can be a little older than its run.
func mayHaveRunOut(since start: WallTime?, at now: Moment) -> Bool {
    start.map { now.wall >= $0 + Tolerance.lifetime - Tolerance.lifetimeMargin } ?? false
}

/// Explains an activity that has no card, for `why` and the console.
extension CardLayer {
    /// Up to this many devices are examined one by one. That tells apart the ways in which a card was removed.
    private static let examinedMax: Int = 16
    private static let topicsMax: Int = 4

    /// Nil if a phone may have or be getting a card, or if nothing is known of its devices. Without `isDetailed`, it
    /// reads only counters.
    package func absence(of keyState: KeyState, isDetailed: Bool = true) -> CardAbsence? {
        guard keyState.wholeTokenCount(of: keyState.instance) == 0 else { return nil }
        guard let plan = records.current(of: keyState) else { return keyState.closedCards.map { CardAbsence($0) } }
        guard scheduledTime(of: keyState) == nil, !isCancelled(keyState) else { return nil }
        let totals = startTotals(of: keyState).filter { $0.count > 0 }
        if let others = keyState.share?.others {
            // Partitions report most changes of their records only with the next event, so their counts prove nothing.
            return totals.isEmpty && others.starts.allSatisfy { $0.count == 0 } ? missingFollowers(of: plan) : nil
        }
        guard !totals.isEmpty else { return missingFollowers(of: plan) ?? missingDevices(of: plan) }
        let isExamined: Bool = isDetailed && plan.ledger.count <= Self.examinedMax
        var counts: [CardAbsence.Reason: Int] = [:]
        if isExamined {
            // A record that has passed to another user or device ID stands for the same phone as its heir.
            for ordinal in plan.ledger.indices where plan.holders.heir(of: ordinal) == nil {
                guard let reason = reason(at: ordinal, in: plan) else { return nil }
                counts[reason, default: 0] += 1
            }
        }
        for (state, text, count) in counts.isEmpty ? totals : [] {
            guard let reason = CardAbsence.Reason(state, text) else { return nil }
            let isInDoubt: Bool = reason == .removed && mayHaveRunOut(since: plan.anchor?.dueAt, at: context.now)
            counts[isInDoubt ? .removedOrTimeLimit : reason, default: 0] += count
        }
        return .devices(counts)
    }

    private func missingDevices(of plan: StartPlan) -> CardAbsence? {
        let startsCards: Bool = plan.anchor?.options.startsNoCards == false
        return startsCards && plan.topics.isEmpty && plan.failureOfAllStarts != nil ? .noDevice : nil
    }

    private func missingFollowers(of plan: StartPlan) -> CardAbsence? {
        guard plan.hasAllRecords, !plan.topics.isEmpty else { return nil }
        guard plan.topics.allSatisfy({ registry.table.slots(following: $0, app: plan.ledger.app).count == 0 }) else {
            return nil
        }
        let topics: [[UInt8]] = plan.topics.sorted { $0.lexicographicallyPrecedes($1) }
        return .noFollower(topics: Array(topics.prefix(Self.topicsMax)))
    }

    /// The rules may know more than the record, which is corrected only when the device is next reviewed.
    private func reason(at ordinal: Int, in plan: StartPlan) -> CardAbsence.Reason? {
        let status: StoredStatus = plan.ledger.status(at: ordinal)
        let device: DeviceName = plan.ledger.device(at: ordinal)
        let recorded = CardAbsence.Reason(status.state, status.failureReason)
        guard device.isNamed, recorded != .dismissed else { return recorded }
        let facts: CardFacts = queries.collector.facts(of: device, in: plan)
        if facts.wanted.audience == .signedOut { return .signedOut }
        let decided: CardReason = queries.collector.decision(on: facts).reason
        return switch decided {
        // A device that leaves a topic may keep its card, and a sign-out leaves all topics.
        case .unfollowed where [nil, .signedOut, .activitiesOff].contains(recorded): recorded
        // The registry forgets a sign-out after some hours, and the device then merely seems to lack its token.
        case .noStartToken where recorded?.isChosen == true && registry.table.slot(of: device) == nil: recorded
        case .notInAudience, .tooLate, .replaced, .activityEnded: recorded
        default: CardAbsence.Reason(rawValue: decided.rawValue)
        }
    }
}

extension CardAbsence {
    fileprivate init(_ closed: ClosedCards) {
        let counts: [Reason: Int32] = [
            .dismissed: closed.dismissedCount, .endedByApp: closed.endedCount, .signedOut: closed.signedOutCount,
            .removedOrTimeLimit: closed.lateEndedCount,
        ]
        self = .devices(counts.filter { $0.value > 0 }.mapValues { Int($0) })
    }
}

extension CardAbsence.Reason {
    /// For an activity without update tokens. Nil if a start in this state may have a card, or may yet get one.
    fileprivate init?(_ state: StartState, _ failure: String) {
        switch state {
        case .wanted, .sending, .pending, .unknown, .overdue, .channel: return nil
        case .joined: self = .tokenLost
        case .dismissed: self = .dismissed
        case .ended: self = .removed
        case .signedOut: self = .signedOut
        case .tokenless: self = .noStartToken
        case .limited: self = .limited
        case .refused where failure == StartState.activitiesOff: self = .activitiesOff
        case .refused: self = failure == StartState.phoneFull ? .phoneFull : .refused
        }
    }
}

extension StartPlan {
    /// The most starts that `failureOfAllStarts` examines.
    private static let examinedRequestsMax: Int = 64

    /// The first start's outcome, if every start has failed because it found no device with a push-to-start token.
    var failureOfAllStarts: EventOutcome? {
        guard let first = anchor?.outcome, first.foundNoDevice, hasAllRecords,
            ledger.totals.allSatisfy({ $0.status.state == .tokenless }),
            someRequests(Self.examinedRequestsMax).allSatisfy(\.outcome.foundNoDevice)
        else { return nil }
        return first
    }
}
