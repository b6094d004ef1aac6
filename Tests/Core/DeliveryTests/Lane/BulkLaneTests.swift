import LiveActivity
import Testing

@testable import CarillonDelivery

/// A large audience (key handle 1) and small updates (key handle 2) share a lane group.
@Suite struct BulkLaneTests {
    private let laneGroup = LaneGroup(app: 0, broadcast: false)

    private func offerBulk(_ bench: inout LaneBench) {
        var bulk = item(1, at: bench.now)
        bulk.isBulk = true
        for number in 0..<5 { bench.offer(bulk, to: token(number)) }
    }

    private func sentKeyHandles(_ bench: inout LaneBench) -> [UInt64] {
        var keyHandles: [UInt64] = []
        while let request = bench.send(laneGroup) { keyHandles.append(request.item.keyHandle) }
        return keyHandles
    }

    @Test func theyTakeTurns() {
        var bench = LaneBench()
        offerBulk(&bench)
        for number in 10..<13 { bench.offer(item(1, keyHandle: 2), to: token(number)) }
        #expect(bench.table.readyCount(laneGroup) == 8)
        #expect(sentKeyHandles(&bench) == [2, 1, 2, 1, 2, 1, 1, 1])
    }

    @Test func anAudienceThatComesBackWithAFreshTimestampPassesNoSmallUpdate() {
        var bench = LaneBench()
        offerBulk(&bench)
        bench.wait(11_000)
        #expect(sentKeyHandles(&bench).isEmpty)
        #expect(bench.table.counters.stale == 5)
        offerBulk(&bench)
        bench.offer(item(1, keyHandle: 2, at: bench.now), to: token(10))
        #expect(sentKeyHandles(&bench).prefix(2).contains(2))
    }
}
