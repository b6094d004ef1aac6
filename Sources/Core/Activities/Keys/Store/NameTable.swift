import Delivery
import Primitives
import Rows
package import Wire

/// The names that this node serves, by key and by the tickets under which Admit and the lanes know them.
package struct NameTable {
    /// The names by the slots in their tickets.
    package private(set) var slots: [Name?] = []
    /// How many names each producer has created. After a restart a name counts against its last publisher.
    private(set) var countsByCreator = Holdings()
    /// Finds a slot by the name's stem.
    private var index = HashIndex()
    private var freeSlots: [Int] = []
    private var lastSerial: UInt64 = 0

    package var count: Int { index.count }

    /// The name that the key is an instance of.
    package subscript(key: Key) -> Name? {
        index.position(hash: Self.hash(key.nameBytes)) { slots[$0]?.stem.begins(key) == true }.flatMap { slots[$0] }
    }

    /// The name that a ticket was issued for; nil if it is no longer served here.
    package subscript(ticket ticket: UInt64) -> Name? {
        let slot = Tickets.slot(of: ticket)
        guard slot < slots.count, let name = slots[slot], name.tickets.covers(ticket) else { return nil }
        return name
    }

    /// Adds a name that the table lacks.
    mutating func make(_ key: Key, shard: UInt16, account: Account) -> Name {
        let slot = freeSlots.popLast() ?? slots.count
        let name = Name(key: key, shard: shard, account: account, ticket: makeTicket(slot: slot))
        if slot == slots.count { slots.append(name) } else { slots[slot] = name }
        index.insert(hash: Self.hash(key.nameBytes), position: slot)
        return name
    }

    mutating func remove(_ name: Name) {
        let slot = name.slot
        slots[slot] = nil
        freeSlots.append(slot)
        index.remove(hash: Self.hash(name.stem.bytes), position: slot)
        countsByCreator.remove(name.creator)
    }

    /// Records the producer that created the name. Returns false if one is recorded already.
    mutating func setCreator(_ producer: [UInt8], of name: Name) -> Bool {
        guard name.creator.isEmpty else { return false }
        name.creator = countsByCreator.shared(producer)
        countsByCreator.add(producer)
        return true
    }

    /// Makes a ticket for the name's next instance.
    mutating func makeTicket(for name: Name) -> UInt64 { makeTicket(slot: name.slot) }

    /// A ticket has a serial number in its high 32 bits and the name's slot in the low 32.
    private mutating func makeTicket(slot: Int) -> UInt64 {
        lastSerial += 1
        return lastSerial << 32 | UInt64(slot)
    }

    /// The hash has a seed of this process's own, so that producers cannot make names collide.
    private static func hash(_ nameBytes: ArraySlice<UInt8>) -> UInt32 {
        var hasher = Hasher()
        nameBytes.withUnsafeBytes { hasher.combine(bytes: $0) }
        return UInt32(truncatingIfNeeded: hasher.finalize())
    }
}
