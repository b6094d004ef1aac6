public import Delivery
import Wire

/// What an operator has to hear of although nothing is late: tables that fill up, and stamps that have leapt.
extension OwnerCore {
    /// How much is taken of each setting of `[limits]` beyond which this node refuses what is new.
    public var fillings: [(setting: String, count: Int, most: Int)] {
        var all: [(setting: String, count: Int, most: Int)] = [
            ("keys", index.count, settings.keysMax),
            ("update_tokens", tokens.count + quarantined.count, settings.tokensMax),
        ]
        if owns(Shard.registry) { all.append(("device_tokens", deviceTable.count, settings.deviceTokensMax)) }
        return all
    }

    /// A stamp that lies further ahead comes from wrong clocks or from a node that lied, in seconds.
    private static let leapSeconds: Int64 = 3_600
    /// Most such names that are remembered: an operator needs to know that it is many, not how many.
    private static let leaptMax = 1_000

    private func hasLeapt(_ slot: Int, now: Moment) -> Bool {
        slot < slots.count && slots[slot].isUsed && slots[slot].lastStamp > now.wallSeconds + Self.leapSeconds
    }

    /// Notes the names of adopted shards whose stamps lie far ahead. They are believed all the same: devices may have
    /// been sent them, and would drop everything below.
    mutating func noteLeaps(_ adoptions: [Adoption], now: Moment) {
        var found: Set<Int> = leapt.filter { hasLeapt($0, now: now) }
        for adoption in adoptions where owns(adoption.shard) {
            for slot in shards[Int(adoption.shard)].slots where found.count < Self.leaptMax {
                if hasLeapt(Int(slot), now: now) { found.insert(Int(slot)) }
            }
        }
        leapt = found
    }

    /// How many of those are still ahead, one of them, and by how much; nil when none is.
    public func stampsAhead(now: Moment) -> (names: Int, first: String, seconds: Int64)? {
        let found: Set<Int> = leapt.filter { hasLeapt($0, now: now) }
        guard let slot = found.min() else { return nil }
        return (found.count, slots[slot].key.name, slots[slot].lastStamp - now.wallSeconds)
    }
}
