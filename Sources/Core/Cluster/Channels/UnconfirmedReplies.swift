import CarillonPrimitives
import Wire

/// The coordinator's replies to changes of channels, each held until the name's owner has the change too. An owner
/// judges events by its own copy of the catalog, and the caller's next event may reach it at once.
///
struct UnconfirmedReplies {
    /// How often an owner that has not confirmed is asked again.
    private static let askMilliseconds: Int64 = 25

    struct Reply {
        let origin: UInt64
        let effect: NodeEffect
        let shard: UInt16
        let owner: NodeID
        /// The log index that the owner must have applied, and since when that is known to be committed.
        let index: UInt64
        let since: BootTime
        /// When the owner's present lease is over. A later one takes effect only once it has applied `index`.
        let leaseEnd: BootTime
    }

    private var replies: [Reply] = []
    private var askAt: BootTime = .distantFuture

    var isEmpty: Bool { replies.isEmpty }
    var nextDeadline: BootTime? { isEmpty ? nil : askAt }

    mutating func hold(_ reply: Reply) {
        // A heartbeat of the same millisecond could not be told from one that left before the commit.
        askAt = min(isEmpty ? .distantFuture : askAt, reply.since + 1)
        replies.append(reply)
    }

    /// The owners that should be sent a heartbeat now.
    mutating func takeOwnersToAsk(now: BootTime) -> [NodeID] {
        guard !isEmpty, now >= askAt else { return [] }
        askAt = now + (replies.contains { $0.since >= now } ? 1 : Self.askMilliseconds)
        return Set(replies.map(\.owner)).sorted()
    }

    mutating func takeReleased(now: BootTime, isConfirmed: (Reply) -> Bool) -> [Reply] {
        var released: [Reply] = []
        replies.removeAll { reply in
            let isReleased: Bool = now >= reply.leaseEnd || isConfirmed(reply)
            if isReleased { released.append(reply) }
            return isReleased
        }
        return released
    }

    mutating func takeAll() -> [Reply] {
        defer { replies = [] }
        return replies
    }
}
