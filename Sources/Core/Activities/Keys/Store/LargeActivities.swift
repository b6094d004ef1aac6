package import CarillonActivityTypes
import Wire

/// The activities that have reached half of a limit that each has of its own, so that no check scans all keys.
package struct LargeActivities {
    private static let countMax: Int = 16

    private var keyStates: [KeyState] = []

    package init() {}

    package mutating func record(_ keyState: KeyState, count: Int, most: Int) {
        guard count > most / 2, !keyStates.contains(keyState) else { return }
        keyStates = keyStates.filter(\.isUsed).suffix(Self.countMax - 1) + [keyState]
    }

    /// That of the fullest running activity.
    package func usage(_ capacity: Capacity, most: Int, count: (KeyState) -> Int) -> CapacityUsage {
        let fullest: KeyState? = keyStates.filter { $0.isUsed && !$0.hasEnded }.max { count($0) < count($1) }
        return CapacityUsage(capacity, of: fullest?.key.name ?? "", count: fullest.map(count) ?? 0, most: most)
    }
}
