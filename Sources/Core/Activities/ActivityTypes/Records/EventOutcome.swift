/// What became of an event. Only `accepted` and `deferred` are not final.
package enum EventOutcome: Hashable, Sendable {
    /// The event is stored, and has no final outcome yet.
    case accepted
    /// The event is waiting, because APNs or FCM is failing or throttling. This is stored as `accepted`.
    case deferred
    /// APNs responded with 200 for at least one destination. Whether a device received the event cannot be known.
    case apnsAccepted
    /// A newer event of the key replaced this one, or this is a start and the app began the activity before it was
    /// sent.
    case superseded
    /// The event's `expires_at` passed before it was sent.
    case expired
    /// APNs accepted the event for no destination. The reason is one of Apple's, or the node's own if it sent nothing.
    case failed(reason: String)
    /// The event was sent and the response was lost, or the node cannot tell after a restart.
    case unknown

    /// The outcome's name in receipts and in `status`.
    package var name: String {
        switch self {
        case .accepted: "accepted"
        case .deferred: "deferred"
        case .apnsAccepted: "apns_accepted"
        case .superseded: "superseded"
        case .expired: "expired"
        case .failed: "failed"
        case .unknown: "unknown"
        }
    }

    /// Why the event failed; empty for every other outcome.
    package var reason: String {
        if case .failed(let reason) = self { reason } else { "" }
    }

    package var isFailure: Bool { if case .failed = self { true } else { false } }

    /// Whether the outcome is `superseded`, `expired` or `failed`, all of which say that APNs did not accept the event.
    package var deniesArrival: Bool { self == .superseded || self == .expired || isFailure }

    /// Whether the event is settled.
    package var isFinal: Bool { self != .accepted && self != .deferred }

    /// The number that stands for the outcome in rows, without its reason. Never renumber.
    package var code: UInt8 {
        switch self {
        case .accepted, .deferred: 0
        case .apnsAccepted: 1
        case .superseded: 2
        case .expired: 3
        case .failed: 4
        case .unknown: 5
        }
    }

    package init?(code: UInt8, reason: [UInt8]) {
        switch code {
        case 0: self = .accepted
        case 1: self = .apnsAccepted
        case 2: self = .superseded
        case 3: self = .expired
        case 4: self = .failed(reason: String(decoding: reason, as: UTF8.self))
        case 5: self = .unknown
        default: return nil
        }
    }

    /// Whether the provider rejected the tokens as belonging to another environment or app. Unlike dead tokens, that
    /// points to a wrong setting.
    package var blamesSettings: Bool {
        guard case .failed(let reason) = self else { return false }
        return TokenFault(status: 400, reason: reason) != nil
    }

    /// Whether it is that of a start which found no follower, or no device with a push-to-start token.
    package var foundNoDevice: Bool {
        self == .failed(reason: "no-follower") || self == .failed(reason: StartState.tokenless.name)
    }
}
