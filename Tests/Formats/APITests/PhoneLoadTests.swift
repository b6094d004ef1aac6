import CarillonAPI
import CarillonRandomness
import Testing

/// The bounds on waiting requests of phones, and the spread of their retries.
struct PhoneLoadTests {
    @Test func requestsThatCannotWaitHaveRoomOfTheirOwn() {
        var load = PhoneLoad(connections: 1000)
        #expect((0..<1000).count { _ in load.begin(mayWait: true) } == 500)
        #expect((0..<1000).count { _ in load.begin(mayWait: false) } == 250)
        load.end()
        let admitted: [Bool] = [load.begin(mayWait: true), load.begin(mayWait: false)]
        #expect(admitted == [false, true])
    }

    /// Submits `count` requests, 100 ms apart from time 0, and answers the one that was submitted at `answered`.
    @Test(arguments: [
        // A burst, a large push or a failover
        (mayWait: true, count: 30, answered: Int64?.none, now: Int64(4_699), isSlow: false),
        // A standing queue, which may be longer for urgent requests
        (true, 30, nil, 4_700, true), (false, 30, nil, 6_699, false), (false, 30, nil, 6_700, true),
        // A queue that moves, but too slowly, until it has caught up
        (true, 60, 500, 6_000, true), (true, 60, 2_000, 6_000, false),
        // Requests for one slow shard, which are few or have been overtaken
        (true, 7, nil, 15_000, false), (true, 30, 2_900, 15_000, false),
    ])
    func onlyAStandingQueueIsSlow(row: (mayWait: Bool, count: Int, answered: Int64?, now: Int64, isSlow: Bool)) {
        var load = PhoneLoad(connections: 1000)
        for number in 0..<row.count { load.noteSubmitted(mayWait: row.mayWait, now: Int64(number) * 100) }
        if let answered = row.answered { load.noteResponse(mayWait: row.mayWait, submittedAt: answered) }
        load.noteResponse(mayWait: !row.mayWait, submittedAt: row.now)
        #expect(load.isSlow(mayWait: row.mayWait, now: row.now) == row.isSlow)
        #expect(!load.isSlow(mayWait: !row.mayWait, now: row.now))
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
