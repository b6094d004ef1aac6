public import CarillonPrimitives

/// Merges the calls to `LaneTable.withdraw` that fall within one batch of offers, because each call scans all lanes.
///
/// The merged withdrawal runs before the batch. The offers of the batch that it would have removed are skipped instead
/// (see `covers`). The *position* of an offer or a withdrawal is the number of offers that came before it.
public struct Withdrawals: Sendable {
    private var pending = FIFO<(keyHandles: [UInt64], position: UInt64)>()
    /// For each key's `PushItem.keyHandle`: how many offers came before its last withdrawal in the present batch.
    private var positions: [UInt64: UInt64] = [:]
    private var lastPosition: UInt64 = 0

    /// Makes an empty list.
    public init() {}

    /// Queues a withdrawal of these keys' offers (by `PushItem.keyHandle`) among the first `position` offers. Positions
    /// must not decrease.
    public mutating func add(_ keyHandles: [UInt64], position: UInt64) { pending.append((keyHandles, position)) }

    /// Applies all withdrawals up to position `end` in one scan of the lanes. Call it before the lanes get the batch of
    /// offers that ends at `end`.
    public mutating func run(upTo end: UInt64, on lanes: LaneTable, now: Moment) {
        if !positions.isEmpty { positions = [:] }
        while let next = pending.first, next.position <= end {
            pending.removeFirst()
            for keyHandle in next.keyHandles { positions[keyHandle] = next.position }
            lastPosition = next.position
        }
        if !positions.isEmpty { lanes.withdraw(keyHandles: positions.keys, now: now) }
    }

    /// Whether to skip the offer at `position` of the current batch, because its key was withdrawn after it.
    public func covers(keyHandle: UInt64, at position: UInt64) -> Bool {
        position < lastPosition && position < positions[keyHandle] ?? 0
    }
}
