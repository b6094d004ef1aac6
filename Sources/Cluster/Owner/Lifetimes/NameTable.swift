import Delivery
import Wire

/// The names that this node serves, by key and by the tickets under which Admit and the lanes know them.
struct NameTable {
    /// The names by the slots in their tickets.
    private(set) var slots: [Name?] = []
    /// How many names each producer has created. After a restart a name counts against its last publisher.
    private(set) var countsByCreator = Holdings()
    private var byKey = LargeMap<Key, Name>()
    private var freeSlots: [Int] = []
    private var lastSerial: UInt64 = 0

    var count: Int { byKey.count }

    /// The name with this `Key.base`.
    subscript(key: Key) -> Name? { byKey[key] }

    /// The name that a ticket was issued for; nil if it is no longer served here.
    subscript(ticket ticket: UInt64) -> Name? {
        let slot = Tickets.slot(of: ticket)
        guard slot < slots.count, let name = slots[slot], name.tickets.covers(ticket) else { return nil }
        return name
    }

    mutating func make(_ key: Key, shard: UInt16, account: Account) -> Name {
        let slot = freeSlots.popLast() ?? slots.count
        let name = Name(key: key, shard: shard, account: account, ticket: makeTicket(slot: slot))
        if slot == slots.count { slots.append(name) } else { slots[slot] = name }
        byKey.updateValue(name, forKey: key)
        return name
    }

    mutating func remove(_ name: Name) {
        let slot = Tickets.slot(of: name.tickets.first)
        slots[slot] = nil
        freeSlots.append(slot)
        byKey.removeValue(forKey: name.key)
        countsByCreator.remove(name.creator)
    }

    /// Records the producer that created the name. Returns false if one is recorded already.
    mutating func setCreator(_ producer: [UInt8], of name: Name) -> Bool {
        guard name.setCreator(producer) else { return false }
        countsByCreator.add(producer)
        return true
    }

    /// Makes a ticket for the name's next instance.
    mutating func makeTicket(for name: Name) -> UInt64 { makeTicket(slot: Tickets.slot(of: name.tickets.first)) }

    /// A ticket has a serial number in its high 32 bits and the name's slot in the low 32.
    private mutating func makeTicket(slot: Int) -> UInt64 {
        lastSerial += 1
        return lastSerial << 32 | UInt64(slot)
    }
}
