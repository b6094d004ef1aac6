import CarillonDelivery
import CarillonHTTP2
import Codes
import Loops
import Testing

@testable import CarillonAPNs

/// The statistics say why there is no connection.
@Suite struct ConnectFaultTests {
    private static func allowOneConnection(_ settings: inout APNsSettings) {
        settings.loops = 1
        settings.apps[0].connectionBurst = 1
        settings.apps[0].connectionsPerMinute = 1
    }

    private func cause(_ bench: ServiceBench) -> Code? { bench.service.statistics().apps[0].connectFault?.code }

    @Test func aTLSFailureRemainsTheCauseAtTheReconnectLimit() throws {
        let bench = try ServiceBench(caOf: TestApp(), change: Self.allowOneConnection) { _ in }
        defer { bench.stop() }
        var keyHandle = 0
        expectSoon("the limit is reached") {
            bench.offer(keyHandle..<keyHandle + 1)
            keyHandle += 1
            return bench.notices.withLock { $0.contains { $0.fault.code == .apnsConnectionsLimited } }
        }
        expectSoon("TLS is the cause") { cause(bench) == .unknownAuthority }
    }

    @Test func theReconnectLimitIsTheCauseIfConnectingWorked() throws {
        let bench = try ServiceBench(change: Self.allowOneConnection) { turn in
            for request in turn.requests { turn.respond(request) }
        }
        defer { bench.stop() }
        bench.offer(0..<1)
        expectSoon("it is accepted") { bench.acceptedCount == 1 }
        #expect(cause(bench) == nil)
        bench.server.each { $0.goAway(debugData: "") }
        expectSoon("the limit is the cause") { cause(bench) == .apnsConnectionsLimited }
    }
}
