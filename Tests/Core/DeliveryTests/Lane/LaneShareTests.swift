import LiveActivity
import Testing

@testable import CarillonDelivery

/// App 0 wants more lanes than the table's 100.
@Suite struct LaneShareTests {
    private func filled(apps: UInt16) -> LaneBench {
        let sender = Sender(lanes: LaneSettings(lanesMax: 100), timeoutMilliseconds: 1_000, seed: 1)
        for app in 0..<apps { sender.addApp(app, pool: PoolSettings(), broadcastsApart: false, now: moment(0)) }
        var bench = LaneBench()
        bench.table = sender.lanes
        for number in 0..<120 { bench.offer(item(1), to: channel(number)) }
        _ = bench.reports()
        return bench
    }

    @Test func theOnlyAppHasTheWholeTable() {
        #expect(filled(apps: 1).table.count == 100)
    }

    @Test func theLastTenthIsKeptForOthers() {
        var bench = filled(apps: 2)
        #expect(bench.table.count == 90)
        for number in 0..<10 { bench.offer(item(1), to: channel(number, app: 1)) }
        #expect(bench.reports().isEmpty)
        bench.offer(item(1), to: channel(10, app: 1))
        #expect(bench.reports() == ["1: overloaded"])
    }

    @Test func anAppThatWasServedIsBelowItsShareAgain() {
        var bench = filled(apps: 2)
        while let request = bench.send() { bench.respond(request.id) }
        for number in 0..<120 { bench.offer(item(1), to: channel(number, app: 1)) }
        _ = bench.reports()
        bench.offer(item(2))
        #expect(bench.reports().isEmpty)
        #expect(bench.table.count == 91)
    }

    @Test func theLastTenthIsNotTakenThroughIdleLanesOfOthers() {
        var bench = filled(apps: 2)
        bench.offer(item(1), to: channel(app: 1))
        bench.wait(11_000)
        #expect(bench.send(LaneGroup(app: 1, broadcast: true)) == nil)
        #expect(bench.reports() == ["1: stale"])
        bench.offer(item(2, at: bench.now), to: channel(200))
        #expect(bench.reports() == ["2: overloaded"])
        #expect(bench.table.count == 91)
    }
}
