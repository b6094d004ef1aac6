import CarillonPrimitives
import Testing

@testable import CarillonDelivery

/// What a server says of when to come back.
@Suite struct RetryAfterTests {
    @Test(arguments: [(429, "TooManyRequests"), (503, "Shutdown"), (400, "TopicDisallowed")] as [(UInt16, String)])
    func aRetryAfterStandsAgainstNewerStates(status: UInt16, reason: String) throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let sent = try bench.sent()
        let response = ProviderResponse(status: status, reason: Reason(reason), retryAfterMilliseconds: 1_800_000)
        bench.table.answered(
            sent.id, ResponseClassifier.classify(.broadcast, response), now: bench.now)
        bench.effects += bench.table.takeEffects()
        bench.offer(item(2))
        #expect(bench.table.nextDeadline == bench.now.boot + 1_800_000)
        let told = bench.table.record(of: LaneGroup(app: 0, broadcast: true))?.streak?.reason ?? ""
        if status == 429 { #expect(told.contains("Retry-After, backing off until ")) }
    }

    /// An absurd value must not silence a destination for good, and people see until when it counts.
    @Test func aLongRetryAfterIsHeededForAnHour() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let sent = try bench.sent()
        let response = ProviderResponse(
            status: 503, reason: Reason("ServiceUnavailable"), retryAfterMilliseconds: 86_400_000)
        bench.table.answered(
            sent.id, ResponseClassifier.classify(.broadcast, response), now: bench.now)
        bench.effects += bench.table.takeEffects()
        #expect(bench.table.nextDeadline == bench.now.boot + 3_600_000)
        let reports = bench.reports()
        #expect(reports.count == 1 && reports[0].contains("Retry-After, backing off until "), "\(reports)")
    }
}
