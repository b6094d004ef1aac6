package import CarillonPrimitives

/// The response to a `CardInput` or a `ScheduleInput`.
package enum CardResponse: Hashable, Sendable {
    /// The payload and timestamp of an activity's newest update or end, returned to a card that may have missed it.
    package struct State: Hashable, Sendable {
        package let payload: [UInt8]
        package let timestampSeconds: Int64

        package init(payload: [UInt8], timestampSeconds: Int64) {
            self.payload = payload
            self.timestampSeconds = timestampSeconds
        }
    }

    /// What a move has done with the pending entries. Raw values are in the API.
    package enum TimelineMove: String, Sendable {
        case moved, stayed
    }

    /// How many devices the restart or end applies to.
    case changed(devices: Int)
    /// How many starts were moved or cancelled. `timeline` is nil for a cancellation, and without pending entries.
    case rescheduled(starts: Int, timeline: TimelineMove?)
    /// `began` is when the instance's first start was accepted. It is for phones whose cards can outlive their name.
    case keep(State?, began: WallTime? = nil)
    /// The app should take the card off the screen.
    case remove(CardReason)
}
