/// The response to a `CardInput`.
package enum CardResponse: Hashable, Sendable {
    /// The newest update or end, for a card that may have missed it.
    package struct State: Hashable, Sendable {
        package let payload: [UInt8]
        package let timestampSeconds: Int64

        package init(payload: [UInt8], timestampSeconds: Int64) {
            (self.payload, self.timestampSeconds) = (payload, timestampSeconds)
        }
    }

    /// How many devices a restart or end applies to. For a `ScheduleInput`, how many starts.
    case changed(devices: Int)
    case keep(State?)
    /// The app should take the card off the screen.
    case remove(CardReason)
}
