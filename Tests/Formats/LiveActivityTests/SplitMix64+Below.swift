import CarillonRandomness

extension SplitMix64 {
    /// Returns a number in `0..<bound` as an `Int`, which these tests use as an index.
    mutating func below(_ bound: Int) -> Int { Int(below(Int64(bound))) }
}
