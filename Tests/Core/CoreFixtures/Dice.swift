import CarillonRandomness

/// The seeded generator, with the draws that these tests need.
package struct Dice: RandomNumberGenerator {
    private var random: SplitMix64

    package init(seed: UInt64) { random = SplitMix64(seed: seed &* 0x9e37_79b9_7f4a_7c15 &+ 1) }

    package mutating func next() -> UInt64 { random.next() }

    package mutating func below(_ bound: Int64) -> Int64 { random.below(bound) }

    package mutating func between(_ low: Int64, _ high: Int64) -> Int64 { low + below(high - low + 1) }

    package mutating func chance(percent: Int64) -> Bool { below(100) < percent }
}
