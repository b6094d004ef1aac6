import Testing

@testable import CarillonDelivery

/// Items that go back to the core after a backoff, so that it can store its intent before each retry.
@Suite struct ParkingTests {
    private var bench = LaneBench()

    init() {
        var alert = item(1, important: true)
        alert.parksInBackoff = true
        bench.offer(alert)
    }

    private mutating func putOff() throws -> [LaneReport] {
        try bench.respond(bench.sent().id, 503, "ServiceUnavailable")
        return takeReports()
    }

    private mutating func takeReports() -> [LaneReport] {
        defer { bench.effects = [] }
        return bench.effects.compactMap { if case .report(let report) = $0 { report } else { nil } }
    }

    @Test mutating func anItemIsGivenBackOnlyAfterItsBackoff() throws {
        let deferrals = try putOff()
        #expect(deferrals.map(\.isParked) == [true] && !deferrals[0].isFinal)
        #expect(bench.send() == nil && bench.reports().isEmpty)
        bench.wait(5_000)
        #expect(bench.send() == nil)
        let last = takeReports()
        #expect(last.map(\.outcome) == [.stale] && last[0].isParked && bench.table.counters.stale == 0)
    }

    @Test mutating func aNewerOfferLetsItGoFirst() throws {
        _ = try putOff()
        bench.offer(item(2))
        bench.wait(5_000)
        #expect(try bench.sent().item.sequence == 1)
    }

    @Test mutating func anItemThatMayHaveArrivedIsNotParked() throws {
        try bench.fail(bench.sent().id, .unknown)
        bench.wait(3_000)
        #expect(try putOff().last?.isParked == false)
    }
}
