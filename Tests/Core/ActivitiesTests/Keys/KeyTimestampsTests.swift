import CarillonRandomness
import Testing

@testable import CarillonKeys

@Suite struct KeyTimestampsTests {
    /// Events are published, replaced unsent and sent, and starts leave, while the clock moves both ways.
    @Test(arguments: UInt64(1)...50) func aNewTimestampExceedsAllThatWereSent(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        var timestamps = KeyTimestamps()
        var (clock, sent): (Int64, Int64) = (1_000, 0)
        var unsent: Int64?
        for _ in 0..<200 {
            clock += Int64(random.next() % 4) - 1
            switch random.next() % 3 {
            case 0:
                let issued = timestamps.issue(.init(unused: unsent), clockSeconds: clock)
                #expect(issued > sent && issued >= clock)
                unsent = issued
            case 1: sent = max(sent, unsent.take() ?? 0)
            default:
                guard unsent == nil else { continue }
                sent = max(sent, timestamps.issue(.start(lowestUnsent: nil), clockSeconds: clock))
            }
        }
    }

    @Test func startsAndReplacedEventsDoNotRunAheadOfTheClock() {
        var timestamps = KeyTimestamps()
        for _ in 0..<5 { #expect(timestamps.issue(.start(lowestUnsent: nil), clockSeconds: 100) == 99) }
        let first = timestamps.issue(.next, clockSeconds: 100)
        #expect(timestamps.issue(.reusing(first), clockSeconds: 100) == 100)
        #expect(timestamps.issue(.next, clockSeconds: 100) == 101)
        #expect(timestamps.issue(.rewinding(to: first), clockSeconds: 100) == 100)
        #expect(timestamps.preview(.next, clockSeconds: 100) == 101)
    }
}
