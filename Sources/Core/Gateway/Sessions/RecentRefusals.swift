import Wire

/// A session's latest refused event for each key, while the responses to its other requests may still come. Clocks
/// cannot order requests that arrive together, so their sequence numbers do.
struct RecentRefusals {
    private static let countMax: Int = 1_000

    private var byKey: [Key: (subject: RequestSubject, nack: Nack)] = [:]

    var isEmpty: Bool { byKey.isEmpty }

    mutating func add(_ nack: Nack, of subject: RequestSubject) {
        guard let key = subject.key, nack.sequence != nil, RequestSubject.isEvent(command: subject.command) else {
            return
        }
        if byKey.count >= Self.countMax { byKey = [:] }
        byKey[key.base] = (subject, nack)
    }

    /// Records that the event with `sequence` was accepted. Returns the effect that tells the event log which of the
    /// two came later; nil if none for that key was refused.
    mutating func order(accepted sequence: Int64, of key: Key, user: String) -> GatewayEffect? {
        guard let (subject, nack) = byKey[key.base] else { return nil }
        let isSettled: Bool = sequence > nack.sequence ?? .max
        if isSettled { byKey[key.base] = nil }
        return .refusalOrdered(subject, nack, user: user, isSettled: isSettled)
    }
}
