import ActivityTypes
package import Keys
import Primitives

/// The keys whose next event is withheld, because its producer has lost the right to publish it.
package final class KeyHolds {
    /// `since` is in milliseconds since boot.
    package typealias Hold = (producer: [UInt8], since: Int64)

    /// How long an event is held back before it fails, in milliseconds. Configuration changes reach the nodes one by
    /// one, so a name may have moved to a node that does not know its producer yet.
    package static let withheldMilliseconds: Int64 = 600_000

    private var withheld: [Name: Int64] = [:]

    package var all: [Hold] { withheld.compactMap { name, since in name.waiting.map { ($0.record.producer, since) } } }

    /// Whether an event of the name is being held back.
    package func isWithheld(_ name: Name) -> Bool { withheld[name] != nil && name.waiting != nil }

    func hasHold(on name: Name) -> Bool { !withheld.isEmpty && withheld[name] != nil }

    /// Begins or continues a hold. Returns when it began, in milliseconds since boot.
    func beginHold(of name: Name, now: Moment) -> Int64 {
        let since = withheld[name] ?? now.bootMilliseconds
        withheld[name] = since
        return since
    }

    func endHold(of name: Name) { if !withheld.isEmpty { withheld[name] = nil } }

    /// Returns the keys that were held.
    func endAll() -> [Name] {
        defer { withheld = [:] }
        return withheld.keys.sorted()
    }
}
