import Codes
import Testing
import Wire

@testable import CarillonClient

/// A command whose handshakes a node holds back. Its time-out is 5 s.
@Suite struct LimitWaitTests {
    private struct Outcome: Equatable {
        var failure: Code?
        var second: Int64?
        var redials: Int = 0
    }

    /// Plays 100 s, in which the node holds each handshake until `heldUntil`, and is silent from then on.
    private func play(patience: Int64, retry: Int64 = 2000, heldUntil: Int64 = .max) -> Outcome {
        let timeouts = ClientSession.Patience(
            answerMilliseconds: 5000, resendMilliseconds: 3000, connectMilliseconds: 1_000_000)
        let session = ClientSession(name: "test", patience: timeouts, now: 0)
        session.limitWait = LimitWait(
            .init(patienceMilliseconds: patience, retryMilliseconds: retry), answerMilliseconds: 5000)
        session.request(waiter: 1, deadline: 5000) { .ping(sequence: $0) }
        var outcome = Outcome()
        for now in stride(from: Int64(0), to: 100_000, by: 50) where outcome.failure == nil {
            if now < heldUntil { session.awaitAdmission(now: now) }
            session.tick(now: now)
            for effect in session.takeEffects() {
                if case .response(_, .failure(let refusal)) = effect {
                    (outcome.failure, outcome.second) = (refusal.fault.code, now / 1000)
                } else if case .changeNode = effect {
                    outcome.redials += 1
                    session.disconnected(now: now)
                }
            }
        }
        return outcome
    }

    @Test func itWaitsForItsPatienceAndThenNamesTheLimit() {
        let outcome: Outcome = play(patience: 60_000)
        #expect(outcome.failure == .connectionHeld && outcome.second == 60 && (15...30).contains(outcome.redials))
    }

    @Test func withoutPatienceTheTimeOutStays() {
        #expect(play(patience: 0) == Outcome(failure: .connectionHeld, second: 5, redials: 2))
    }

    @Test func anUrgentCommandTriesFarMoreOften() {
        #expect(play(patience: 0, retry: 150).redials >= 9)
        #expect(play(patience: 0, retry: 150, heldUntil: 1_000).redials == 0)
    }

    @Test func aNodeThatFallsSilentIsNotExcusedByTheLimit() {
        let outcome: Outcome = play(patience: 60_000, heldUntil: 10_500)
        #expect(outcome.failure == .noAnswer && outcome.second == 15)
    }

    @Test func anOrdinaryHandshakeChangesNothing() {
        #expect(play(patience: 60_000, heldUntil: 150) == Outcome(failure: .noAnswer, second: 5))
    }
}
