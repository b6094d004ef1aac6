import CarillonPrimitives
package import LiveActivity

/// A message that APNs accepted, read once and shared by everything that keeps or shows it.
package final class Message: Sendable {
    /// Position among all accepted messages of the world; orders what was accepted.
    package let sequence: UInt64
    /// `aps.event`; nil if it is absent or unknown to devices.
    package let event: EventKind?
    /// `aps.timestamp` in whole seconds, nil when absent or no number.
    package let timestampSeconds: Int64?
    /// Bytes of `content-state` as they came; empty when absent.
    package let state: [UInt8]
    /// Identity of the content: a hash of `state`.
    package let stateHash: UInt64
    /// Identity of what rings: a hash of the alert and the content; nil when the message does not ring.
    package let alertIdentity: UInt64?
    /// Bytes of `alert` as they came; empty when absent.
    package let alert: [UInt8]
    /// When APNs accepted it, milliseconds since 1970.
    package let acceptedAtMilliseconds: Int64
    /// Whether the content state decodes, for each schema that the receivers use.
    let verdicts: [Verdict]
    /// For an ordinary notification: its whole body and its `apns-collapse-id`.
    package let notification: (body: [UInt8], collapseID: String?)?
    let timing: Timing
    let doubts: [PhoneDoubt]

    /// The priority and the dates of a message, in milliseconds since 1970.
    struct Timing: Sendable {
        var isLowPriority: Bool = false
        var staleAt: Int64?
        var dismissalAt: Int64?
    }

    /// The result of decoding the content state with one schema.
    struct Verdict: Sendable {
        let schema: Int
        let decodes: Bool
        /// Value of the schema's monotone field.
        let monotone: Double?
    }

    init(
        sequence: UInt64, event: EventKind?, timestampSeconds: Int64?, state: [UInt8], alertIdentity: UInt64?,
        alert: [UInt8],
        acceptedAtMilliseconds: Int64, timing: Timing, verdicts: [Verdict],
        notification: (body: [UInt8], collapseID: String?)? = nil
    ) {
        self.notification = notification
        self.sequence = sequence
        self.event = event
        self.timestampSeconds = timestampSeconds
        self.state = state
        self.stateHash = FNV1a.hash(state)
        self.alertIdentity = alertIdentity
        self.alert = alert
        self.acceptedAtMilliseconds = acceptedAtMilliseconds
        self.verdicts = verdicts
        self.timing = timing
        let mayBeHeld: Bool = timing.isLowPriority && event != .start && alert.isEmpty
        doubts =
            PhoneDoubt.all(isEnd: event == .end, alert: alert, hasState: !state.isEmpty)
            + (mayBeHeld ? [.lowPriority] : [])
    }

    /// A copy of the message with the verdict of one more schema.
    func judged(by verdict: Verdict) -> Message {
        Message(
            sequence: sequence, event: event, timestampSeconds: timestampSeconds, state: state,
            alertIdentity: alertIdentity, alert: alert,
            acceptedAtMilliseconds: acceptedAtMilliseconds, timing: timing, verdicts: verdicts + [verdict])
    }

    /// Whether a device would show the same after either of the two, whatever their timestamps and alerts.
    func saysTheSame(as other: Message) -> Bool { event == other.event && state == other.state }

    /// The verdict for a schema; without a schema every state decodes.
    func verdict(for schema: Int?) -> Verdict {
        guard let schema else { return Verdict(schema: -1, decodes: true, monotone: nil) }
        return verdicts.first { $0.schema == schema } ?? Verdict(schema: schema, decodes: false, monotone: nil)
    }
}
