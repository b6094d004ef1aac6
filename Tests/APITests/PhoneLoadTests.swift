import CarillonAPI
import CarillonRandomness
import Testing

/// The bound on waiting requests of phones, and the spread of their retries.
struct PhoneLoadTests {
    @Test func requestsThatCannotWaitHaveRoomOfTheirOwn() {
        var load = PhoneLoad(connections: 1000)
        #expect((0..<1000).count { _ in load.begin(mayWait: true) } == 500)
        #expect((0..<1000).count { _ in load.begin(mayWait: false) } == 250)
        load.end()
        let admitted: [Bool] = [load.begin(mayWait: true), load.begin(mayWait: false)]
        #expect(admitted == [false, true])
    }

    @Test func retriesSpreadWithTheNumberOfRefusalsAndFitInTheBackgroundTime() {
        var (load, random) = (PhoneLoad(connections: 1000), SplitMix64(seed: 1))
        func delays(_ count: Int, at now: Int64) -> Set<Int> {
            Set(
                (0..<count).compactMap { _ in
                    load.refusal(now: now, using: &random).header.first.flatMap { Int($0.value) }
                })
        }
        #expect(delays(100, at: 0).union([1]) == Set(1...4))
        #expect(delays(20_000, at: 0).union([1]) == Set(1...16))
        #expect(delays(100, at: 20_000).union([1]) == Set(1...4))
    }
}
