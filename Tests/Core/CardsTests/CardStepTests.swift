import CarillonActivityTypes
import CarillonClockLiterals
import Testing

@testable import CarillonCards

/// What a record says about its card's past. Its start was sent at 10, and its phase began at 20.
@Suite struct CardStepTests {
    private static let sent = Card(request: 1, sentAt: 10, generation: 1)

    private func steps(_ phase: CardPhase, _ card: Card?) -> String {
        CardRecord(phase, since: 20, card: card).steps(on: DeviceName(app: 0, user: [1], device: [2]))
            .map { "\($0.kind.rawValue)@\($0.time)\($0.reason)" }.joined(separator: " ")
    }

    @Test func anIdentifiedCardKeepsTheTimeOfItsStart() {
        #expect(steps(.showing(.token), Self.sent) == "start@10")
        #expect(steps(.sent(.overdue), Self.sent) == "start@10 token-overdue@20")
        #expect(steps(.closed(.dismissed), Self.sent) == "start@10 swipe@20")
        #expect(steps(.closed(.ended), Self.sent) == "start@10 ended-on-phone@20")
        let retired = Self.sent.retired(as: .withdrawn)
        #expect(steps(.revoked(.user), retired) == "start@10 ended-by-producer@20")
        #expect(steps(.signedOut, retired) == "start@10 sign-out@20")
        #expect(steps(.withdrawn, retired) == "start@10 withdrawn@20")
        #expect(steps(.withdrawn, Self.sent.retired(as: .restarted)) == "start@10")
    }

    @Test func noStartIsMadeUp() {
        #expect(steps(.waiting, nil) == "")
        #expect(steps(.sent(.accepted), nil) == "start@20")
        #expect(steps(.showing(.token), nil) == "")
        #expect(steps(.closed(.dismissed), nil) == "swipe@20")
        #expect(steps(.closed(.dismissed), Card(sentAt: 10)) == "swipe@20")
    }

    @Test func aFailedStartHasItsReason() {
        #expect(steps(.failed(.noStartToken), nil) == "start-failed@20no-start-token")
        #expect(steps(.failed(.activitiesOff), nil) == "start-failed@20activities-off")
        #expect(steps(.failed(.refused(reason: "BadTopic")), Self.sent) == "start-failed@20BadTopic")
    }
}
