package import Delivery
import Wire

/// Warnings for operators that are not about delays: tables that fill up, and stamps far in the future.
extension OwnerCore {
    /// The current use of each `[limits]` setting at which this node refuses new entries.
    package var fillings: [(setting: String, count: Int, most: Int)] {
        var all: [(setting: String, count: Int, most: Int)] = [
            ("keys", names.count, settings.keysMax),
            ("update_tokens", tokens.count + quarantine.count, settings.tokensMax),
        ]
        if owns(Shard.registry) { all.append(("device_tokens", deviceTable.count, settings.deviceTokensMax)) }
        return all
    }

    /// A stamp more than this many seconds ahead comes from wrong clocks or from a node that sent false data.
    private static let futureSeconds: Int64 = 3_600
    /// Most such names that are remembered: an operator needs to know that it is many, not how many.
    private static let futureStampedMax = 1_000

    private func hasFutureStamp(_ name: Name, now: Moment) -> Bool {
        name.isUsed && name.lastStamp > now.wallSeconds + Self.futureSeconds
    }

    /// Records adopted names whose stamps are far in the future. The stamps stay in force, because devices may have
    /// received them and would drop any lower one.
    func noteFutureStamps(_ adoptions: [Adoption]) {
        var found: Set<Name> = futureStamped.filter { hasFutureStamp($0, now: now) }
        for adoption in adoptions where owns(adoption.shard) {
            for name in shards[Int(adoption.shard)].names where found.count < Self.futureStampedMax {
                if hasFutureStamp(name, now: now) { found.insert(name) }
            }
        }
        futureStamped = found
    }

    /// How many adopted names still have stamps far in the future, with one example and its lead; nil if there are
    /// none.
    package func stampsAhead(now: Moment) -> (names: Int, first: String, seconds: Int64)? {
        let found: Set<Name> = futureStamped.filter { hasFutureStamp($0, now: now) }
        guard let name = found.min() else { return nil }
        return (found.count, name.key.name, name.lastStamp - now.wallSeconds)
    }
}
