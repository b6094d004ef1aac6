import CarillonActivityTypes
package import CarillonKeys
package import CarillonPrimitives

/// The keys whose next event is withheld, because its producer has lost the right to publish it.
package final class KeyHolds {
    /// The producer of a withheld event, and when the hold began.
    package typealias Hold = (producer: [UInt8], since: BootTime)

    /// How long an event is held back before it fails, in milliseconds. Configuration changes reach the nodes one by
    /// one, so a key may have moved to a node that does not know its producer yet.
    package static let withheldMilliseconds: Int64 = 600_000

    private var withheld: [KeyState: BootTime] = [:]

    package var all: [Hold] {
        withheld.compactMap { keyState, since in keyState.waiting.map { ($0.record.producer, since) } }
    }

    /// Whether an event of the key is being held back.
    package func isWithheld(_ keyState: KeyState) -> Bool { withheld[keyState] != nil && keyState.waiting != nil }

    func hasHold(on keyState: KeyState) -> Bool { !withheld.isEmpty && withheld[keyState] != nil }

    /// Marks the key's next event as withheld, unless it already is. Returns when the hold began.
    func beginHold(of keyState: KeyState, now: Moment) -> BootTime {
        let since = withheld[keyState] ?? now.boot
        withheld[keyState] = since
        return since
    }

    func endHold(of keyState: KeyState) { if !withheld.isEmpty { withheld[keyState] = nil } }

    /// Ends all holds, and returns the keys that had one.
    func endAll() -> [KeyState] {
        defer { withheld = [:] }
        return withheld.keys.sorted()
    }
}
