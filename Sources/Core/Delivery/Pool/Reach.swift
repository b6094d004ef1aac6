public import CarillonPrimitives

/// Whether APNs can be reached from here, as one pool sees it, or several together.
public enum Reach: Hashable, Sendable {
    /// The pool cannot tell: it wants no connection, or APNs refuses the credentials, as it would on any node.
    case idle
    /// There is a connection that answers, as far as is known.
    case reached
    /// A connection is wanted, but none has been open from `since` on. `missedSince` is when connecting began to fail;
    /// it is nil unless requests waited or the pool had been connected before.
    case lost(since: BootTime, missedSince: BootTime? = nil)

    /// Combines two pools' views. `reached` wins, and of two losses the later counts. But a loss with `missedSince`
    /// always wins: that pool may use another host, or the other pool's connection may predate the outage.
    public func merged(with other: Reach) -> Reach {
        switch (self, other) {
        case (.lost(let one, let oneMissed), .lost(let another, let otherMissed)):
            let missed = [oneMissed, otherMissed].compactMap { $0 }.min()
            return .lost(since: min(max(one, another), missed ?? .distantFuture), missedSince: missed)
        case (.lost(_, let missed?), .reached), (.reached, .lost(_, let missed?)):
            return .lost(since: missed, missedSince: missed)
        case (.reached, _), (_, .reached): return .reached
        case (.idle, let one), (let one, .idle): return one
        }
    }
}
