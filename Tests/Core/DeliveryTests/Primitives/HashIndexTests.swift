import CarillonPrimitives
import CarillonRandomness
import Testing

@Suite struct HashIndexTests {
    /// Few different hashes make long runs of slots, which also wrap around the table's end.
    @Test(arguments: [3, 40, 1 << 32] as [UInt64]) func findsWhatADictionaryFinds(hashCount: UInt64) {
        var random = SplitMix64(seed: hashCount)
        var index = HashIndex()
        var hashes: [Int: UInt32] = [:]
        for _ in 0..<3_000 {
            let (position, other) = (Int(random.below(60)), Int(random.below(60)))
            if let hash = hashes.removeValue(forKey: position) {
                if hashes[other] == nil, random.below(3) == 0 {
                    index.move(hash: hash, from: position, to: other)
                    hashes[other] = hash
                } else {
                    index.remove(hash: hash, position: position)
                    #expect(index.position(hash: hash) { $0 == position } == nil)
                }
            } else {
                let hash = ~UInt32(random.next() % hashCount)
                index.insert(hash: hash, position: position)
                hashes[position] = hash
            }
            #expect(hashes.allSatisfy { position, hash in index.position(hash: hash) { $0 == position } != nil })
        }
    }
}
