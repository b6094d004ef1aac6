import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonGateway

@Suite struct RateLimitTests {
    @Test func aRateAllowsItsBurstAndThenItself() {
        var limit = RateLimit(60, inMilliseconds: 60_000, burst: 3)
        let taken = (0..<10_000).filter { limit.charge(now: BootTime(milliseconds: Int64(1_000_000 + $0))) }
        #expect(taken.count == 12, "three at once and one each second: \(taken)")
        #expect(taken.prefix(3) == [0, 1, 2])
    }

    @Test func whatNobodyLimitsIsNotCounted() {
        let allowance = Allowance(.unlimited)
        #expect((0..<100_000).allSatisfy { _ in allowance.charge(now: 0) })
    }

    @Test func otherLimitsCountAtOnceForAllSessionsOfAName() {
        let allowance = Allowance(
            CallerLimits(sessions: 1, requestsPerSecond: 2, names: 1, deviceTokens: 1, updateTokens: 1, channels: 1))
        #expect((0..<4).map { _ in allowance.charge(now: 0) } == [true, true, false, false])
        allowance.use(
            CallerLimits(sessions: 1, requestsPerSecond: 3, names: 1, deviceTokens: 1, updateTokens: 1, channels: 1))
        #expect((0..<4).map { _ in allowance.charge(now: 0) } == [true, true, true, false])
    }
}
