import CarillonDelivery
import CarillonPrimitives
package import CarillonRows
package import Wire

/// The keys that this node serves, indexed by key and by handle.
///
/// Invariants:
/// - A key keeps its slot until it is removed, and all its handles contain that slot.
/// - A slot is either occupied and listed in `index`, or nil and listed in `freeSlots`.
/// - Each handle has a new serial number, so a late report on a removed key does not match the slot's next key.
///
/// It is a class, because a lookup in a struct would first copy all of its fields.
package final class KeyTable {
    /// The keys, indexed by slot (the low half of each of their handles). A free slot is nil.
    package private(set) var slots: [KeyState?] = []
    /// How many keys each producer has created. After a restart a key counts against its last publisher.
    package private(set) var countsByCreator = ProducerUsage()
    package private(set) var countsByApp = AppCounts()
    /// Finds a key's slot by the hash of its app, kind and name.
    private var index = HashIndex()
    private var freeSlots: [Int] = []
    private var lastSerial: UInt64 = 0

    package var count: Int { index.count }

    /// The state that all instances of the key share.
    package subscript(key: Key) -> KeyState? {
        index.position(hash: Self.hash(key.nameBytes)) { slots[$0]?.stem.begins(key) == true }.flatMap { slots[$0] }
    }

    /// The key that a handle was issued for; nil if it is no longer served here.
    package subscript(keyHandle keyHandle: UInt64) -> KeyState? {
        let slot = KeyHandles.slot(of: keyHandle)
        guard slot < slots.count, let keyState = slots[slot], keyState.keyHandles.covers(keyHandle) else { return nil }
        return keyState
    }

    /// Adds a key that the table lacks.
    func make(_ key: Key, shard: UInt16, account: Account) -> KeyState {
        let slot = freeSlots.popLast() ?? slots.count
        let keyState = KeyState(key: key, shard: shard, account: account, keyHandle: makeKeyHandle(slot: slot))
        if slot == slots.count { slots.append(keyState) } else { slots[slot] = keyState }
        countsByApp.add(1, to: account.app)
        index.insert(hash: Self.hash(key.nameBytes), position: slot)
        return keyState
    }

    func remove(_ keyState: KeyState) {
        let slot = keyState.slot
        assert(slots[slot] === keyState && index.count + freeSlots.count == slots.count, "a slot is listed wrongly")
        slots[slot] = nil
        freeSlots.append(slot)
        index.remove(hash: Self.hash(keyState.stem.bytes), position: slot)
        countsByApp.add(-1, to: keyState.account.app)
        countsByCreator.remove(keyState.creator)
    }

    /// Records the producer that created the key. Returns false if one is recorded already.
    func setCreator(_ producer: [UInt8], of keyState: KeyState) -> Bool {
        guard keyState.creator.isEmpty else { return false }
        keyState.creator = countsByCreator.shared(producer)
        countsByCreator.add(producer)
        return true
    }

    /// Makes a new handle, the number by which the lanes will know the key's next instance (see `KeyHandles`).
    func makeKeyHandle(for keyState: KeyState) -> UInt64 { makeKeyHandle(slot: keyState.slot) }

    /// A handle has a serial number in its high 32 bits and the key's slot in the low 32.
    private func makeKeyHandle(slot: Int) -> UInt64 {
        lastSerial += 1
        return lastSerial << 32 | UInt64(slot)
    }

    /// Hashes with a per-process random seed, so that producers cannot make keys collide.
    private static func hash(_ nameBytes: ArraySlice<UInt8>) -> UInt32 {
        var hasher = Hasher()
        nameBytes.withUnsafeBytes { hasher.combine(bytes: $0) }
        return UInt32(truncatingIfNeeded: hasher.finalize())
    }
}
