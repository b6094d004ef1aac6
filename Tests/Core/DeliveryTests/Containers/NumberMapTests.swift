import CarillonDelivery
import CarillonRandomness
import Testing

@Suite struct NumberMapTests {
    @Test(arguments: [3, 40, 2_000] as [UInt64]) func itAgreesWithADictionary(keys: UInt64) {
        var random = SplitMix64(seed: keys)
        var map = NumberMap<Int>()
        var model: [UInt64: Int] = [:]
        for step in 0..<10_000 {
            let key = (random.next() % keys) << (step % 2 * 32)
            #expect(map[key] == model[key] && map.count == model.count)
            if random.next() % 3 == 0 {
                let (removed, expected) = (map.remove(key), model.removeValue(forKey: key))
                #expect(removed == expected)
            } else {
                map.set(step, for: key)
                model[key] = step
            }
        }
        #expect(Dictionary(uniqueKeysWithValues: map.all.map { ($0.key, $0.value) }) == model)
    }
}
