/// The *handles* of a key: the numbers that identify it to `Admission` and to the lanes.
package struct KeyHandles: Sendable {
    /// How many handles of earlier instances are kept. Lanes hold few of them, because a new instance waits until the
    /// earlier ends are sent.
    private static let formerMax = 64

    /// The handle that the key was created with, which identifies it to `Admission`. Lower handles with the same
    /// `KeyTable` slot belong to a key that was forgotten.
    package let first: UInt64
    /// The handles issued after `first`, one for each new instance, oldest first. Old ones are kept because lanes that
    /// APNs holds up may still contain the ends of their instances.
    private var later: [UInt64] = []

    init(first: UInt64) { self.first = first }

    /// Identifies the key to the lanes. Each instance gets a new handle, so that what the lanes remember of an ended
    /// instance does not block the next.
    package var current: UInt64 { later.last ?? first }

    /// The key's index in `KeyTable.slots`, which is the low half of each of its handles.
    static func slot(of keyHandle: UInt64) -> Int { Int(keyHandle & 0xffff_ffff) }

    package var all: [UInt64] { ([first] + later).suffix(Self.formerMax + 1) }

    /// Whether a handle with the key's slot was issued for this key. The serial in a handle wraps around after weeks on
    /// a busy node, and a key may live longer than that.
    func covers(_ keyHandle: UInt64) -> Bool { keyHandle &- first <= current &- first }

    /// Switches to a new handle and remembers the old one.
    mutating func renew(_ keyHandle: UInt64) {
        if later.count > Self.formerMax { later.removeFirst() }
        later.append(keyHandle)
    }
}
