import ActivityTypes
import Primitives

/// The keys of one owned shard.
struct ShardKeys {
    /// A forgotten name's stamp is not kept if it is more than this many seconds ahead of the clock. Forgetting a name
    /// is thus the way to recover from a stamp far in the future.
    private static let keptStampLead: Int64 = 20

    private(set) var names: [Name] = []
    /// The highest stamp of the names forgotten here. A phone may still show such a name, and would drop the first
    /// state after the name is reused if it had the same stamp.
    private var forgottenStamp: Int64 = 0

    /// Lists a new key, whose timestamps continue after those of the forgotten keys.
    mutating func add(_ name: Name) {
        name.timestamps.resume(after: forgottenStamp)
        name.position = Int32(truncatingIfNeeded: names.count)
        names.append(name)
    }

    mutating func forget(_ name: Name, now: Moment) {
        let stamp: Int64 = name.timestamps.last
        if stamp <= now.wallSeconds + Self.keptStampLead { forgottenStamp = max(forgottenStamp, stamp) }
        guard let last = names.popLast(), last !== name else { return }
        names[Int(name.position)] = last
        last.position = name.position
    }
}
