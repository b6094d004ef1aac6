import Testing

@testable import CarillonDelivery

/// Bad tokens go their own way.
@Suite struct TokenTrustTests {
    private let proven = LaneGroup(app: 0, broadcast: false)
    private let new = LaneGroup(app: 0, broadcast: false, trust: .new)
    private let doubtful = LaneGroup(app: 0, broadcast: false, trust: .doubtful)

    private func bench() -> LaneBench {
        var settings = LaneSettings()
        settings.provesTokens = true
        return LaneBench(settings)
    }

    private func update(_ sequence: UInt64, by registrant: UInt32) -> PushItem {
        var item = item(sequence, keyHandle: UInt64(registrant))
        item.registrant = registrant
        return item
    }

    private func refuse(_ bench: inout LaneBench, _ id: SendID) {
        bench.table.answered(id, verdict(400, "BadDeviceToken", .device), now: bench.now)
        bench.effects += bench.table.takeEffects()
    }

    @Test func aTokenIsProvenOnceAPNsTookIt() throws {
        var bench = bench()
        bench.offer(update(1, by: 1), to: token())
        #expect(bench.send(proven) == nil)
        let first = try bench.sent(new)
        bench.offer(update(2, by: 1), to: token())
        bench.respond(first.id)
        #expect(try bench.sent(proven).item.sequence == 2)
        bench.offer(item(1), to: channel())
        #expect(bench.send() != nil, "channels are APNs' own")
        bench.offer(update(1, by: 0), to: token(7))
        #expect(bench.send(proven) != nil, "it was served before, by another node or an earlier run")
    }

    @Test func itStaysProvenWhenItsLaneIsForgotten() throws {
        var bench = bench()
        bench.offer(update(1, by: 1), to: token())
        try bench.respond(bench.sent(new).id)
        bench.wait(60_000)
        #expect(bench.table.count == 0)
        var next = update(2, by: 1)
        next.timestampSeconds += 60
        bench.offer(next, to: token())
        #expect(bench.send(proven) != nil)
    }

    /// The producer's waiting tokens are moved apart too, or they would hold up the new tokens of other producers.
    @Test func whoBringsManyBadTokensTriesHisNextOnesApart() throws {
        var bench = bench()
        let allowed = TokenTrust.badTokenBudget.capacity
        for number in 0..<2 * allowed { bench.offer(update(1, by: 1), to: token(number)) }
        bench.offer(update(1, by: 2), to: token(1_000))
        for _ in 0...allowed { try refuse(&bench, bench.sent(new).id) }
        bench.effects = []
        #expect(try bench.sent(new).item.registrant == 2)
        #expect(bench.send(new) == nil && bench.table.readyCount(doubtful) == allowed - 1)
        try refuse(&bench, bench.sent(doubtful).id)
        bench.wait(TokenTrust.distrustMilliseconds)
        var late = update(1, by: 1)
        late.timestampSeconds += TokenTrust.distrustMilliseconds / 1000
        bench.offer(late, to: token(2_000))
        #expect(bench.send(new) != nil, "that is not held against him for ever")
    }
}
