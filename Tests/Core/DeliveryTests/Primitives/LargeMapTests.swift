import CarillonPrimitives
import CarillonRandomness
import Testing

@Suite struct LargeMapTests {
    private final class CountedKey: Hashable {
        var timesHashed = 0

        static func == (left: CountedKey, right: CountedKey) -> Bool { left === right }

        func hash(into hasher: inout Hasher) {
            timesHashed += 1
            hasher.combine(ObjectIdentifier(self))
        }
    }

    @Test func growingHashesNoKeyAgain() {
        let keys = (0..<1_000).map { _ in CountedKey() }
        var map = LargeMap<CountedKey, Int>()
        for key in keys { map.updateValue(0, forKey: key) }
        #expect(keys.allSatisfy { $0.timesHashed == 1 })
    }

    @Test func aLookAtSomeEntriesTakesTheLastOrSpreadsOverAll() {
        var map = LargeMap<Int, Void>()
        #expect(Array(map.last(3)).isEmpty && !map.contains(0))
        for key in 0...4_096 { map.updateValue((), forKey: key) }
        #expect(map.last(3).map(\.key) == [4_096, 4_095, 4_094] && map.contains(0))
        #expect(map.sample(3).map(\.key) == [0, 1_366, 2_732] && Array(map.sample(4_097)).count == 4_097)
    }

    @Test func holdsWhatADictionaryHoldsOverSeveralPages() {
        var random = SplitMix64(seed: 1)
        var map = LargeMap<UInt64, Int>()
        var model: [UInt64: Int] = [:]
        for step in 0..<40_000 {
            let key = random.next() % 14_000
            let isAlike =
                step % 4 == 0
                ? map.removeValue(forKey: key) == model.removeValue(forKey: key)
                : map.updateValue(step, forKey: key) == model.updateValue(step, forKey: key)
            #expect(isAlike)
        }
        #expect(map.count == model.count && map.count > 8_192)
        #expect(map.prefix(.max).allSatisfy { model[$0.key] == $0.value && map[$0.key] == $0.value })
        while !map.isEmpty { model[map.entry(at: 0).key] = map.removeValue(forKey: map.entry(at: 0).key).map { ~$0 } }
        #expect(model.values.allSatisfy { $0 < 0 })
    }
}
