public import CarillonPrimitives

/// The recent successes and refusals of one app's pushes to tokens, or of its broadcasts. A single refusal may be the
/// fault of one event, but refusals without any success mean that the app's devices get no updates.
public struct RefusalRecord: Hashable, Sendable {
    /// The refusals since the last success.
    public struct Streak: Hashable, Sendable {
        /// When the first refusal came.
        public var since: BootTime
        /// When the latest refusal came.
        public var last: BootTime
        /// The reason of the last refusal.
        public var reason: String
        /// Whether the refusals hit more than one destination, or more than one event of a channel.
        public var isWide = false

        fileprivate var destination: Destination
        fileprivate var keyHandle: UInt64
        fileprivate var sequence: UInt64
    }

    /// When APNs last accepted a request.
    public private(set) var acceptedAt = BootTime.distantPast
    /// The refusals since `acceptedAt`, if any.
    public private(set) var streak: Streak?

    /// Makes an empty record.
    public init() {}

    mutating func accept(_ now: Moment) {
        acceptedAt = now.boot
        if streak != nil { streak = nil }
    }

    mutating func refuse(_ item: PushItem, _ destination: Destination, _ response: ProviderResponse, _ now: Moment) {
        let reason = response.text(now: now)
        guard var known = streak else {
            streak = Streak(
                since: now.boot, last: now.boot, reason: reason, destination: destination,
                keyHandle: item.keyHandle, sequence: item.sequence)
            return
        }
        known.last = now.boot
        known.reason = reason
        // A channel stands for many devices, so refusals of two of its events count like refusals for two tokens.
        let isOther = (known.keyHandle, known.sequence) != (item.keyHandle, item.sequence)
        if known.destination != destination || destination.kind == .channel && isOther { known.isWide = true }
        streak = known
    }

    /// Combines the records that two sending loops keep for the same app's pushes or broadcasts.
    public func merged(with other: RefusalRecord) -> RefusalRecord {
        var result = self
        result.acceptedAt = max(acceptedAt, other.acceptedAt)
        let streaks = [streak, other.streak].compactMap { $0 }.filter { $0.last > result.acceptedAt }
        result.streak = streaks.max { $0.last < $1.last }
        guard streaks.count == 2 else { return result }
        result.streak?.isWide = true
        result.streak?.since = min(streaks[0].since, streaks[1].since)
        return result
    }

    /// For how many milliseconds every request has been refused; nil after a success, or if the last refusal is more
    /// than `lately` milliseconds old.
    public func refusedMilliseconds(now: BootTime, within lately: Int64) -> Int64? {
        guard let streak, now - streak.last <= lately else { return nil }
        return max(0, now - max(streak.since, acceptedAt))
    }
}
