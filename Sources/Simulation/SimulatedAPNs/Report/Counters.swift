/// What a world counted since it began or since the last reset. Every number only grows.
package struct Counters: Hashable, Sendable {
    /// Requests judged.
    package var requests = 0
    /// Answers with status 200, 201 or 204.
    package var accepted = 0
    /// Error answers by reason.
    package var refused: [SimulatedReason: Int] = [:]
    /// Requests carried out and left unanswered by a fault.
    package var unanswered = 0
    /// Requests above the last stream of a GOAWAY: not carried out.
    package var unprocessed = 0
    /// Requests reset with REFUSED_STREAM.
    package var resets = 0
    /// Messages accepted whose `apns-id` (or `apns-request-id`) had been accepted before.
    package var acceptedTwice = 0
    /// Messages handed to devices.
    package var delivered = 0
    /// Messages that changed what a device shows.
    package var shown = 0
    /// Alerts that lit up a device.
    package var alerts = 0
    /// Times a device showed an older state than before: a smaller stamp, or a smaller value of the schema's monotone
    /// field.
    package var wentBack = 0
    /// Times a device rang again for the same alert with the same content.
    package var alertedTwice = 0
    /// Messages whose content state or attributes did not decode.
    package var decodeFailures = 0
    /// Messages that no device understands: no JSON, no `aps`, no stamp, unknown event.
    package var unreadable = 0
    /// Updates that reached an activity after its end.
    package var updatesAfterEnd = 0
    /// Ends that reached an activity after its end.
    package var endsAfterEnd = 0
    /// Messages ignored because their stamp was not newer.
    package var ignoredOlder = 0
    /// Messages ignored because their stamp was too far in the past.
    package var ignoredTooOld = 0
    /// Messages for devices that were offline, not stored.
    package var missedOffline = 0
    /// Stored messages replaced by a newer one before they were delivered.
    package var storedOverwritten = 0
    /// Stored messages that expired before they were delivered.
    package var storedExpired = 0
    /// Deliveries lost by a fault or beyond a limit.
    package var lost = 0
    /// Starts that started nothing: no alert, unknown type, attributes that do not decode, unknown channel, full
    /// device.
    package var startsDropped = 0
    /// Activities started by push.
    package var started = 0
    /// Starts and priority-10 updates that a phone dropped because its budget was spent.
    package var overBudget: Int = 0
    /// Pushes to a token that the phone has rotated.
    package var toReplacedTokens: Int = 0
    /// GOAWAY frames sent.
    package var goAways = 0

    /// All zero.
    package init() {}

    /// Error answers over all reasons.
    package var refusedTotal: Int { refused.values.reduce(0, +) }

    mutating func refuse(_ reason: SimulatedReason) { refused[reason, default: 0] += 1 }
}
