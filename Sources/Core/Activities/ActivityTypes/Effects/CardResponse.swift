/// The response to a `CardInput` or a `ScheduleInput`.
package enum CardResponse: Hashable, Sendable {
    /// The payload and timestamp of an activity's newest update or end, returned to a card that may have missed it.
    package struct State: Hashable, Sendable {
        package let payload: [UInt8]
        package let timestampSeconds: Int64

        package init(payload: [UInt8], timestampSeconds: Int64) {
            (self.payload, self.timestampSeconds) = (payload, timestampSeconds)
        }
    }

    /// How many devices the restart or end applies to. In response to a `ScheduleInput`, how many starts were moved or
    /// cancelled.
    case changed(devices: Int)
    case keep(State?)
    /// The app should take the card off the screen.
    case remove(CardReason)
}
