public import CarillonPrimitives

/// Merges the withdrawals that fall within one batch of offers, because each would otherwise scan all lanes.
///
/// They all run before the batch, and the offers of the batch that they would have removed are skipped instead (see
/// `covers`). The position of an offer or a withdrawal is the number of offers that came before it.
public struct Withdrawals: Sendable {
    private var pending = FIFO<(tickets: [UInt64], position: UInt64)>()
    /// The position of each ticket's last withdrawal in the present batch.
    private var positions: [UInt64: UInt64] = [:]
    private var lastPosition: UInt64 = 0

    /// Makes an empty list.
    public init() {}

    /// Adds a withdrawal of the tickets' offers before `position`, which is no lower than that of the last call.
    public mutating func add(_ tickets: [UInt64], position: UInt64) { pending.append((tickets, position)) }

    /// Withdraws in one scan all that is due by `end`. Call it before the lanes get the batch that ends there.
    public mutating func run(upTo end: UInt64, on lanes: LaneTable, now: Moment) {
        if !positions.isEmpty { positions = [:] }
        while let next = pending.first, next.position <= end {
            pending.removeFirst()
            for ticket in next.tickets { positions[ticket] = next.position }
            lastPosition = next.position
        }
        if !positions.isEmpty { lanes.withdraw(tickets: positions.keys, now: now) }
    }

    /// Whether an offer of the batch is withdrawn. Only offers ahead of a withdrawal cost a look-up, which the scan
    /// would otherwise have made in their lanes.
    public func covers(ticket: UInt64, at position: UInt64) -> Bool {
        position < lastPosition && position < positions[ticket] ?? 0
    }
}
