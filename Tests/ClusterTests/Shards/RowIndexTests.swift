import Testing

@testable import Cluster

@Suite struct RowIndexTests {
    /// Few different hashes make long runs of slots, which also wrap around the table's end.
    @Test(arguments: [3, 40, 1 << 32] as [UInt64]) func findsWhatADictionaryFinds(hashCount: UInt64) {
        var dice = Dice(seed: hashCount)
        var index = RowIndex()
        var hashes: [Int: UInt32] = [:]
        for _ in 0..<3_000 {
            let (position, other) = (Int(dice.below(60)), Int(dice.below(60)))
            if let hash = hashes.removeValue(forKey: position) {
                if hashes[other] == nil, dice.below(3) == 0 {
                    index.move(hash: hash, from: position, to: other)
                    hashes[other] = hash
                } else {
                    index.remove(hash: hash, position: position)
                    #expect(index.position(hash: hash) { $0 == position } == nil)
                }
            } else {
                let hash = ~UInt32(dice.next() % hashCount)
                index.insert(hash: hash, position: position)
                hashes[position] = hash
            }
            #expect(hashes.allSatisfy { position, hash in index.position(hash: hash) { $0 == position } != nil })
        }
    }
}
