import Testing

@testable import CarillonDelivery

/// A request that is open each time a connection falls silent may be the cause, so it is sent apart from others.
@Suite struct StuckLaneTests {
    private let stuck = LaneGroup(app: 0, broadcast: true, trust: .stuck)
    private var patient: LaneSettings {
        var settings = LaneSettings()
        settings.timestampAgeMaxMilliseconds = 1_000_000
        settings.replaysMax = 100
        return settings
    }

    /// Sends what the lane of a channel has, and lets its connection fall silent. Then another lane may be served
    /// before the first one tries again.
    private func silence(_ bench: inout LaneBench, thenServe: Bool = false) throws {
        let request = try bench.sent()
        bench.wait(8_000)
        bench.fail(request.id, .silenced)
        if thenServe { try serveAnother(&bench) }
        bench.wait(6_000)
    }

    private func serveAnother(_ bench: inout LaneBench) throws {
        bench.offer(item(1, at: bench.now), to: channel(2))
        try bench.respond(bench.sent().id)
    }

    @Test func theSecondSilenceSetsALaneApartUntilItsNextResponse() throws {
        var bench = LaneBench(patient)
        bench.offer(item(1))
        try silence(&bench, thenServe: true)
        try silence(&bench)
        #expect(bench.send() == nil)
        let alone = try bench.sent(stuck)
        #expect(alone.item.sequence == 1 && alone.item.quiet)
        bench.offer(item(2, at: bench.now))
        bench.respond(alone.id)
        #expect(try bench.sent().item.sequence == 2)
    }

    /// Else those that are there by chance would get no turn.
    @Test func whoSilencesConnectionsAloneRestsAlsoWhenThereIsNews() throws {
        var bench = LaneBench(patient)
        bench.offer(item(1))
        try silence(&bench, thenServe: true)
        try silence(&bench, thenServe: true)
        let alone = try bench.sent(stuck)
        bench.wait(8_000)
        bench.fail(alone.id, .silenced)
        bench.offer(item(2, at: bench.now))
        #expect(bench.send(stuck) == nil && bench.send() == nil)
        bench.wait(15_000)
        #expect(try bench.sent(stuck).item.sequence == 2)
    }

    /// Else all would have to leave one by one after an outage.
    @Test func whileNobodyIsServedNobodyIsToBlame() throws {
        var bench = LaneBench(patient)
        try serveAnother(&bench)
        bench.offer(item(1))
        for _ in 0..<5 { try silence(&bench) }
        #expect(bench.send(stuck) == nil)
        #expect(bench.send() != nil)
    }

    @Test func onlyWhatIsCertainIsSaidOfSizes() {
        var limit = SizeLimit()
        limit.lost(2_500)
        #expect(limit.finding == nil)
        limit = limit.arrived(300) ?? SizeLimit()
        #expect(limit.finding == nil, "once may be chance")
        limit.lost(3_000)
        #expect(limit.finding == SizeLimit.Finding(lost: 2_500, arrived: 300))
        #expect(limit.arrived(2_600) == nil, "it is not the size")
    }
}
