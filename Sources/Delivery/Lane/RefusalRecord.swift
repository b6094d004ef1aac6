/// What APNs took and refused lately of what one outlet sends. A refusal may be the fault of one event; when nothing
/// else is taken either, the app has a trouble that its devices notice.
public struct RefusalRecord: Hashable, Sendable {
    /// Refusals of which none was followed by a success, so far.
    public struct Streak: Hashable, Sendable {
        /// When the first of them came, in milliseconds since boot.
        public var since: Int64
        /// When the last one came.
        public var last: Int64
        /// What APNs said last.
        public var reason: String
        /// Whether they concern more than one device or one event of a channel.
        public var isWide = false

        fileprivate var destination: Destination
        fileprivate var ticket: UInt64
        fileprivate var sequence: UInt64
    }

    /// When APNs took something last, in milliseconds since boot.
    public private(set) var acceptedAt = Int64.min
    /// What it has refused since then.
    public private(set) var streak: Streak?

    /// Nothing was sent yet.
    public init() {}

    mutating func accept(_ now: Moment) {
        acceptedAt = now.bootMilliseconds
        if streak != nil { streak = nil }
    }

    mutating func refuse(_ item: PushItem, _ destination: Destination, _ answer: Answer, _ now: Moment) {
        let reason = answer.text(now: now)
        guard var known = streak else {
            streak = Streak(
                since: now.bootMilliseconds, last: now.bootMilliseconds, reason: reason, destination: destination,
                ticket: item.ticket, sequence: item.sequence)
            return
        }
        known.last = now.bootMilliseconds
        known.reason = reason
        // A channel has many devices, so its next event counts like another device.
        let isOther = (known.ticket, known.sequence) != (item.ticket, item.sequence)
        if known.destination != destination || destination.kind == .channel && isOther { known.isWide = true }
        streak = known
    }

    /// Both together: what sending loops saw of the same outlet.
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

    /// How long everything that was tried has been refused, in milliseconds; nil when something was taken since, or
    /// nothing was tried for so long that nobody can tell.
    public func refusedMilliseconds(now: Int64, within lately: Int64) -> Int64? {
        guard let streak, now - streak.last <= lately else { return nil }
        return max(0, now - max(streak.since, acceptedAt))
    }
}
