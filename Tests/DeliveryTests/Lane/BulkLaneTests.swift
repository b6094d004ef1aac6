import LiveActivity
import Testing

@testable import CarillonDelivery

/// A large audience (ticket 1) and small updates (ticket 2) share an outlet.
@Suite struct BulkLaneTests {
    private let outlet = Outlet(app: 0, broadcast: false)

    private func offerBulk(_ bench: inout LaneBench) {
        var bulk = item(1, at: bench.now)
        bulk.isBulk = true
        for number in 0..<5 { bench.offer(bulk, to: token(number)) }
    }

    private func sentTickets(_ bench: inout LaneBench) -> [UInt64] {
        var tickets: [UInt64] = []
        while let request = bench.send(outlet) { tickets.append(request.item.ticket) }
        return tickets
    }

    @Test func theyTakeTurns() {
        var bench = LaneBench()
        offerBulk(&bench)
        for number in 10..<13 { bench.offer(item(1, ticket: 2), to: token(number)) }
        #expect(bench.table.readyCount(outlet) == 8)
        #expect(sentTickets(&bench) == [2, 1, 2, 1, 2, 1, 1, 1])
    }

    @Test func anAudienceThatComesBackWithAFreshTimestampPassesNoSmallUpdate() {
        var bench = LaneBench()
        offerBulk(&bench)
        bench.wait(11_000)
        #expect(sentTickets(&bench).isEmpty)
        #expect(bench.table.counters.stale == 5)
        offerBulk(&bench)
        bench.offer(item(1, ticket: 2, at: bench.now), to: token(10))
        #expect(sentTickets(&bench).prefix(2).contains(2))
    }
}
