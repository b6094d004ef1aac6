import CarillonDelivery
import CarillonKeys

/// Counts an event's fallback notifications toward its outcome, which waits for them.
///
/// For an update or end they are destinations like any other. The outcome of a start says whether a card was started,
/// so there they count only in `Tally.fallbacks`.
final class FallbackEvent {
    let keyState: KeyState
    let storedEvent: StoredEvent
    /// The start whose alert the notifications carry; nil if the event is an update or an end.
    let request: StartRequest?
    /// How many notifications have no result yet.
    private(set) var openCount: Int = 0

    init(_ event: StoredEvent, of keyState: KeyState, request: StartRequest? = nil) {
        self.keyState = keyState
        self.storedEvent = event
        self.request = request
    }

    func open() {
        openCount += 1
        storedEvent.enterLanes(1)
        if request == nil { storedEvent.addDestinations(1) }
    }

    /// Counts a notification's result; nil takes the notification out of the counts.
    func close(as outcome: LaneReport.Outcome?) {
        openCount -= 1
        storedEvent.leaveLane()
        if outcome == .accepted { storedEvent.countFallback() }
        guard request == nil else { return }
        if let outcome { storedEvent.count(outcome) } else { storedEvent.removeDestination() }
    }
}
