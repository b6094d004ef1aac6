import CarillonActivityTypes
import CarillonDelivery
import Testing

@testable import CarillonCards

/// Whether a chosen device is offered its start, and what the lane's report then means.
@Suite struct StartRulesTests {
    private typealias Decision = StartReportRules.Decision

    private let former = Card(generation: 1)

    /// The rules for a start that its lane has returned unsent, unless the outcome says otherwise.
    private func rules(
        _ outcome: LaneReport.Outcome = .superseded, purpose: StartPurpose = .first, isObsolete: Bool = false,
        closure: EventOutcome? = nil
    ) -> StartReportRules {
        StartReportRules(
            outcome: outcome, isGivenBack: outcome == .superseded, purpose: purpose, isObsolete: isObsolete,
            closure: closure)
    }

    @Test func aTokenHasOneStartInFlight() {
        var retired = former
        retired.fate = .withdrawn
        let rows: [(purpose: StartPurpose, isInFlight: Bool, card: Card?, expected: StartOfferRules.Decision)] = [
            (.first, false, retired, .offer),
            (.first, true, nil, .shareStartInFlight),
            (.first, true, former, .shareStartInFlight),
            (.first, true, retired, .decideAgain(former: retired)),
            (.replacement, true, retired, .shareStartInFlight),
        ]
        for row in rows {
            let found = StartOfferRules.decide(purpose: row.purpose, isTokenInFlight: row.isInFlight, card: row.card)
            #expect(found == row.expected)
        }
    }

    @Test func aStartThatMayHaveArrivedIsNeverRetried() {
        #expect(StartReportRules.read(isAccepted: true, mayHaveArrived: true, hasNewToken: true) == .asReported)
        #expect(StartReportRules.read(isAccepted: false, mayHaveArrived: true, hasNewToken: true) == .doubtful)
        #expect(StartReportRules.read(isAccepted: false, mayHaveArrived: false, hasNewToken: false) == .asReported)
        #expect(
            StartReportRules.read(isAccepted: false, mayHaveArrived: false, hasNewToken: true) == .retryWithNewToken)
    }

    @Test func aReturnedStartCountsOnlyIfItIsNotOfferedAgain() {
        #expect(rules(.accepted, isObsolete: true).count == .outcome(.accepted))
        #expect(rules().count == .notYet)
        #expect(rules(isObsolete: true, closure: .expired).count == .removed)
        #expect(rules(closure: .expired).count == .outcome(.expired))
        #expect(rules(closure: .superseded).count == .outcome(.superseded))
    }

    @Test func onlyAnUnsentFirstStartThatIsStillWantedIsQueuedAgain() {
        func givenBack(_ reason: String?, _ sequel: StartReportRules.Sequel) -> Decision {
            Decision(answer: .givenBack(former: former, reason: reason), sequel: sequel)
        }
        let rows: [(rules: StartReportRules, expected: Decision)] = [
            (rules(.accepted), Decision(answer: .accepted)),
            (rules(.unknown), Decision(answer: .unknown)),
            (rules(.failed(status: 400, reason: "BadTopic")), Decision(answer: .refused(reason: "BadTopic"))),
            (rules(), givenBack(nil, .queueAgain)),
            (rules(isObsolete: true), givenBack("unregistered", .giveUp)),
            (rules(closure: .superseded), givenBack("ended", .giveUp)),
            (rules(closure: .expired), givenBack("expired", .giveUp)),
            (rules(.expired), Decision(answer: .expired(reason: "expired"), sequel: .giveUp)),
            (rules(purpose: .repeated), givenBack(nil, .reviewAgain)),
            (rules(.expired, purpose: .repeated), Decision(answer: .expired(reason: "expired"))),
        ]
        for row in rows { #expect(row.rules.decide(formerCard: former, isDeviceNamed: true) == row.expected) }
        #expect(rules().decide(formerCard: former, isDeviceNamed: false) == givenBack("unregistered", .giveUp))
    }
}
