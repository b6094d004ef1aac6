import CarillonDelivery
import CarillonHTTP2
import CarillonHTTP2Server
import Codes
import Loops
import Testing

@testable import CarillonAPNs

/// The network drops packets without reporting an error.
@Suite struct SilentWayTests {
    /// A firewall has forgotten the connection while nothing was to be sent.
    @Test func nothingIsSentIntoAConnectionThatDiedWhileItWasQuiet() throws {
        let bench = try ServiceBench(change: {
            $0.quietAfterMilliseconds = 1
            // These time-outs are too long to help, so the loss must be detected in another way.
            $0.pingAfterIdleMilliseconds = 3_600_000
            $0.pingAfterSilenceMilliseconds = 600_000
            $0.requestTimeoutMilliseconds = 600_000
        }) { turn in
            for request in turn.requests { turn.respond(request) }
        }
        bench.offer(0..<1)
        expectSoon("it works") { bench.acceptedCount == 1 }
        bench.server.each { $0.forget() }
        bench.offer(1..<2)
        expectSoon("the next one goes through another connection") { bench.acceptedCount == 2 }
        expectSoon("the figures are published") { bench.service.statistics().apps[0].accepted == 2 }
        #expect(bench.service.statistics().apps[0].responsesLost == 0, "so that it may still ring")
        bench.stop()
    }

    /// Large packets vanish on the way, and with them everything that comes after them on the connection.
    @Test func aRequestThatTheWaySwallowsLeavesAloneInTheEndAndIsNamed() throws {
        let bench = try ServiceBench(change: {
            $0.pingAfterSilenceMilliseconds = 300
            $0.pongTimeoutMilliseconds = 300
        }) { turn in
            for request in turn.requests {
                if request.body.count > 1_000 { return turn.forget() }
                turn.respond(request)
            }
        }
        var large = bench.item(keyHandle: 1)
        let padding = String(repeating: "x", count: 2_000)
        large.payload = Array(#"{"aps":{"event":"update","content-state":{"n":"\#(padding)"}}}"#.utf8)
        #expect(bench.service.offer([LaneOffer(SharedItem(large), destination: bench.destination(1))]).isEmpty)
        var served = 0
        expectSoon("it is named while others are served") {
            if bench.acceptedCount == served {
                served += 1
                bench.offer(served + 1..<served + 2)
            }
            return bench.notices.withLock { notices in notices.contains { $0.fault.detail.contains("(MTU)") } }
        }
        expectSoon("others are served") { bench.acceptedCount == served }
        bench.stop()
    }
}
