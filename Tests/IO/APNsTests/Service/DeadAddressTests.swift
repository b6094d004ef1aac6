import Codes
import Loops
import Testing

@testable import CarillonAPNs

@Suite struct DeadAddressTests {
    /// An attempt to connect may take longer here than the test waits: nothing is served by giving up.
    @Test func addressesThatSwallowEverythingHoldNothingUp() throws {
        let bench = try ServiceBench(
            deadHosts: ["127.0.0.2", "127.0.0.3"],
            change: {
                $0.connectTimeoutMilliseconds = 600_000
                $0.firstConnectTimeoutMilliseconds = 600_000
            }
        ) { turn in
            for request in turn.requests { turn.respond(request) }
        }
        for round in 0..<3 {
            bench.offer(round..<round + 1)
            expectSoon("it is served") { bench.acceptedCount == round + 1 }
            bench.server.each { $0.abort() }
            expectSoon("the connection is replaced") { bench.server.acceptedCount == round + 2 }
        }
        #expect(bench.notices.withLock { $0.map(\.fault.code) } == [])
        bench.stop()
    }
}
