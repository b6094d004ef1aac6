import CarillonActivityTypes
import CarillonClockLiterals
import CarillonPrimitives
import LiveActivity
import Testing

/// The states of scheduled events, and the times that releases up to 0.5 have stored for them.
@Suite struct FutureStateTests {
    private func start(notBefore: Int64?, expiresAt: Int64?) -> EventRecord {
        EventRecord(
            EventRecordFields(
                instance: 1, event: .start, notBeforeMilliseconds: notBefore.map(WallTime.init(milliseconds:)),
                expiresAtMilliseconds: expiresAt.map(WallTime.init(milliseconds:)),
                acceptedAtMilliseconds: 100))
    }

    @Test(
        arguments: [
            (500, nil, .pending), (500, 900, .pending), (nil, nil, .published), (50, 900, .published),
            (500, 100, .retired),
            (nil, 0, .retired), (500, 0, .lost), (0, 100, .cancelled),
        ] as [(Int64?, Int64?, FutureState)])
    func storedTimesKeepTheirMeaning(notBefore: Int64?, expiresAt: Int64?, state: FutureState) {
        let record = start(notBefore: notBefore, expiresAt: expiresAt)
        #expect(record.state(isSettled: false) == state && record.isOpen == state.isOpen)
    }

    @Test func everyTransitionOfAScheduledStartIsStored() {
        let events: [FutureState.Event] = [.cancelled, .closed, .recovered, .foundUnsent, .publishedAgain]
        for (first, second) in events.flatMap({ first in events.map { (first, $0) } }) {
            var record = start(notBefore: 500, expiresAt: nil)
            for event in [first, second] { record.apply(event, isSettled: false) }
            #expect(record.state(isSettled: false) == FutureState.pending.after(first).after(second))
        }
    }
}
