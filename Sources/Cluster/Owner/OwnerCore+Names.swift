import Codes
import Delivery
import Wire

/// The table of names: making, finding and dropping them, and each producer's share.
extension OwnerCore {
    /// The name that a ticket was issued for; nil if it is no longer served here.
    func name(ticket: UInt64) -> Name? {
        let slot = Tickets.slot(of: ticket)
        guard slot < slots.count, let name = slots[slot], name.tickets.covers(ticket) else { return nil }
        return name
    }

    /// Makes a new name; nil when the node is full or does not own the name's shard.
    func makeName(_ key: Key, app: UInt16) -> Name? {
        let shard = shard(of: key)
        guard index.count < settings.keysMax || mutant == .namesBeyondLimit, owns(shard) else { return nil }
        return makeName(key, app: app, shard)
    }

    /// Makes a name in the given shard without checking limits.
    func makeName(_ key: Key, app: UInt16, _ shard: UInt16) -> Name {
        let slot = freeSlots.popLast() ?? slots.count
        let name = Name(key: key, shard: shard, account: account(of: key, app: app), ticket: makeTicket(slot: slot))
        if name.isChannel { name.setChannels(destinations(ofChannel: key, app: app), isRevised: false, now: now) }
        name.lastStamp = shards[Int(shard)].forgottenStamp
        name.position = shards[Int(shard)].names.count
        if slot == slots.count { slots.append(name) } else { slots[slot] = name }
        shards[Int(shard)].names.append(name)
        index[key] = name
        return name
    }

    /// A new, unique ticket: a serial number in the high 32 bits and the name's slot in the low 32.
    func makeTicket(slot: Int) -> UInt64 {
        lastTicketSerial += 1
        return lastTicketSerial << 32 | UInt64(slot)
    }

    /// Drops a name from the tables; later reports on it are ignored. Its shard's list, its tokens and its rows are
    /// left to the caller.
    func vacate(_ name: Name) {
        admission.withdraw(ticket: name.tickets.first)
        misses[name] = nil
        stragglers[name] = nil
        tokenless.remove(name)
        expiries.remove(name)
        withheld[name] = nil
        startsAwaitingDevices.remove(name)
        index[name.key] = nil
        namesByProducer.remove(name.creator)
        let slot = Tickets.slot(of: name.tickets.first)
        slots[slot] = nil
        freeSlots.append(slot)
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
        guard hasReached(most, namesByProducer[producer]) else { return nil }
        return Fault(.producerLimit, "it has begun \(most) names that are kept here", at: "names")
    }

    /// Records the producer that created the name, unless one is recorded already.
    func noteCreator(_ name: Name, _ producer: [UInt8]) {
        guard name.setCreator(producer) else { return }
        namesByProducer.add(producer)
        startsByProducer.add(producer, starts[name]?.all.count ?? 0)
        dismissalsByProducer.add(producer, starts[name]?.dismissals ?? 0)
    }
}
