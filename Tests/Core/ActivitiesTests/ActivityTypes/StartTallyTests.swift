import CarillonPrimitives
import Testing

@testable import CarillonActivityTypes

@Suite struct StartTallyTests {
    private func moment(_ hours: Double) -> Moment {
        Moment(wallMilliseconds: 0, bootMilliseconds: Int64(hours * 3_600_000))
    }

    @Test func aTypeWithoutResponsesIsSilentUntilItIsOver() {
        var tally = StartTally()
        tally.sent(30, app: 0, [1], now: moment(5.1))
        tally.sent(30, app: 0, [2], now: moment(5.1))
        for _ in 0..<11 { tally.overdue(app: 0, [2], now: moment(5.4)) }
        for _ in 0..<10 { tally.overdue(app: 0, [1], now: moment(5.4)) }
        #expect(tally.silent(now: moment(6.9)).map(\.kind.attributesType) == [[2]])
        #expect(tally.silent(now: moment(7.1)).isEmpty, "two hours later nobody knows")
        #expect(tally.counts.map(\.counts.overdue) == [10, 11])
    }

    @Test func fewStartsSayNothing() {
        var tally = StartTally()
        tally.sent(19, app: 0, [1], now: moment(1))
        for _ in 0..<19 { tally.overdue(app: 0, [1], now: moment(1)) }
        #expect(tally.silent(now: moment(1)).isEmpty)
    }

    /// Producers choose the types.
    @Test func typesBeyondTheBoundAreCountedTogether() {
        var tally = StartTally()
        for type in 0..<1000 { tally.sent(1, app: 3, [UInt8(type % 256), UInt8(type / 256)], now: moment(1)) }
        #expect(tally.counts.count == 257 && tally.counts.first?.counts.sent == 744)
    }
}
