import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoordination

/// Which clock is right, by what requests for leases show.
@Suite struct ClockWatchTests {
    private static let hour: Int64 = 3_600_000
    private let voters = (1...3).map { NodeID(high: $0, low: 0) }

    private struct Bench {
        var watch: ClockWatch
        let voters: [NodeID]
        var now: Int64 = 50_000

        mutating func ask(_ number: Int, ahead: Int64 = 0, isProven: Bool = true) -> ClockWatch.Judgment {
            now += 10
            return watch.judge(
                voters[number - 1], wallMilliseconds: 1_800_000_000_000 + now + ahead, isProven: isProven,
                voters: voters, now: BootTime(milliseconds: now))
        }
    }

    private func bench(_ count: Int = 3) -> Bench {
        Bench(watch: ClockWatch(settings: CoordinatorSettings(), me: voters[0]), voters: Array(voters.prefix(count)))
    }

    @Test func oneClockAloneIsNotKnownToBeRight() {
        var bench = bench()
        #expect(bench.ask(1, ahead: Self.hour, isProven: false) == .unknown)
        #expect(bench.ask(2) == .right)
        #expect(bench.ask(1, ahead: Self.hour, isProven: false) == .off(Self.hour))
        #expect(bench.ask(3) == .right)
        #expect(bench.ask(1) == .right)
    }

    @Test func ofTwoClocksTheOneThatWasRightBeforeIsRight() {
        for (first, second) in [(true, false), (false, true)] {
            var bench = bench()
            _ = bench.ask(1, ahead: Self.hour, isProven: first)
            #expect(bench.ask(2, isProven: second) == (second ? .right : .off(-Self.hour)))
        }
    }

    @Test func ofTwoNewClocksOthersTellAndThenThisNodes() {
        var bench = bench()
        _ = bench.ask(1, isProven: false)
        #expect(bench.ask(2, ahead: Self.hour, isProven: false) == .unknown)
        bench.now += 5_000
        #expect(bench.ask(1, isProven: false) == .unknown, "an hour is too much for a guess")
        #expect(bench.ask(2, ahead: 30_000, isProven: false) == .off(30_000))
        #expect(bench.ask(1, isProven: false) == .right)
        #expect(bench.ask(2, ahead: Self.hour, isProven: false) == .unknown)
        #expect(bench.ask(3, ahead: Self.hour, isProven: false) == .right)
        #expect(bench.ask(1, isProven: false) == .off(-Self.hour))
    }

    @Test func aClusterOfOneTakesAnyClock() {
        var bench = bench(1)
        #expect(bench.ask(1) == .right)
        #expect(bench.ask(1, ahead: -25 * Self.hour, isProven: false) == .right)
    }

    @Test func theOperatorSeesSinceWhenAClockIsOff() {
        var bench = bench()
        _ = bench.ask(1)
        _ = bench.ask(2)
        _ = bench.ask(3, ahead: -Self.hour)
        bench.now += 990
        _ = bench.ask(3, ahead: -Self.hour)
        #expect(
            bench.watch.clock(of: voters[2], now: BootTime(milliseconds: bench.now))
                == MemberClock(offsetMilliseconds: -Self.hour, offForMilliseconds: 1_000))
        #expect(bench.watch.clock(of: voters[0], now: BootTime(milliseconds: bench.now))?.offForMilliseconds == nil)
        #expect(bench.watch.clock(of: voters[0], now: BootTime(milliseconds: bench.now + 20_000)) == nil)
    }

    @Test func betweenTwoOthersThatDisagreeTheCoordinatorWaitsForItsOwnClock() {
        var bench = bench()
        #expect(bench.ask(2) == .unknown)
        #expect(bench.ask(3, ahead: -6_000) == .unknown)
        #expect(bench.ask(1, isProven: false) == .right)
        #expect(bench.ask(3, ahead: -6_000) == .off(-6_000))
    }
}
