import CarillonPrimitives
import Testing

@testable import CarillonDelivery

/// A pool follows its backlog.
@Suite struct PoolSizeTests {
    /// Lets 50 ms pass for each round trip, in which APNs completes every handshake, PING and request.
    private func send(_ requests: Int, _ bench: inout PoolBench) -> Int64 {
        let began = bench.now.boot
        var waiting = requests
        while waiting > 0, bench.now.boot - began < 60_000 {
            var sent: [UInt64] = []
            bench.pool.wake(now: bench.now)
            while sent.count < waiting, let id = bench.begin() { sent.append(id) }
            waiting -= sent.count
            bench.need(waiting)
            bench.wait(50)
            for effect in bench.said() {
                if case .connect(let id) = effect { bench.opened(id.rawValue, limit: 1_000) }
                if case .ping(let id) = effect { bench.pool.pong(id, now: bench.now) }
                if case .close(let id, _) = effect { bench.closed(id.rawValue, .asked) }
            }
            for id in sent { bench.respond(id) }
        }
        return bench.now.boot - began
    }

    private func bench(max: Int, _ trust: LaneGroup.Trust = .proven) -> PoolBench {
        PoolBench(max: max) {
            $0.streamsMax = 10
            $0.narrow(for: trust)
        }
    }

    @Test(arguments: [LaneGroup.Trust.proven, .new]) func itGrowsQuicklyShrinksAndGrowsAgain(trust: LaneGroup.Trust) {
        var bench = bench(max: 10, trust)
        for _ in 0..<2 {
            #expect(send(1_000, &bench) <= 800, "ten open connections need 500 ms")
            #expect(bench.pool.liveCount == 10)
            for _ in 0..<120 {
                bench.wait(1_000)
                _ = send(1, &bench)
            }
            #expect(bench.pool.count == 2)
        }
    }

    @Test func quietConnectionsRejoinWhileAnotherHasRoom() {
        var bench = bench(max: 4)
        _ = send(400, &bench)
        #expect(bench.pool.liveCount == 4)
        bench.wait(5_000)
        bench.pool.noteReceived(connection(1), now: bench.now)
        #expect(send(400, &bench) <= 550)
        #expect(bench.pool.counters.connects == 4)
    }
}
