import Codes
import CoreTypes
import Delivery
import Wire

/// Makes and drops names, and keeps each producer within its share of them.
extension OwnerCore {
    /// Makes a new name; nil when the node is full or does not own the name's shard.
    func makeName(_ key: Key, app: UInt16) -> Name? {
        let shard = shard(of: key)
        guard names.count < settings.keysMax || mutant == .namesBeyondLimit, owns(shard) else { return nil }
        return makeName(key, app: app, shard)
    }

    /// Makes a name in the given shard without checking limits.
    func makeName(_ key: Key, app: UInt16, _ shard: UInt16) -> Name {
        let name = names.make(key, shard: shard, account: channels.account(of: key, app: app))
        if name.isChannel { name.setChannels(channels.destinations(of: key, app: app), isRevised: false, now: now) }
        name.lastStamp = shards[Int(shard)].forgottenStamp
        name.position = Int32(truncatingIfNeeded: shards[Int(shard)].names.count)
        shards[Int(shard)].names.append(name)
        return name
    }

    /// Drops a name from the tables; later reports on it are ignored. Its shard's list, its tokens and its rows are
    /// left to the caller.
    func vacate(_ name: Name) {
        admission.withdraw(ticket: name.tickets.first)
        misses.remove(name)
        stragglers.removeValue(forKey: name)
        expiries.remove(name)
        withheld[name] = nil
        startsAwaitingDevices.remove(name)
        names.remove(name)
        name.vacate()
    }

    // MARK: Shares of producers

    /// Whether a producer's `count` has reached its limit `most`. The limit assumes an even share of the shards, so it
    /// grows in proportion while this node also serves the shards of nodes that are down.
    func hasReached(_ most: Int, _ count: Int) -> Bool {
        guard count >= most else { return false }
        let share = Int(Shard.count)
        return count >= most * max(share, shardCount * membersCount) / share
    }

    /// The refusal for a producer that has reached its limit of names on this node; nil below the limit.
    func refusalToBegin(_ producer: [UInt8], _ most: Int) -> Fault? {
        guard hasReached(most, names.countsByCreator[producer]) else { return nil }
        return Fault(
            .producerLimit, "this node holds the producer's maximum of channels and activities (names = \(most))",
            at: "names")
    }

    /// Records the producer that created the name, unless one is recorded already.
    func noteCreator(_ name: Name, _ producer: [UInt8]) {
        if names.setCreator(producer, of: name) { starts.noteCreator(of: name) }
    }
}
