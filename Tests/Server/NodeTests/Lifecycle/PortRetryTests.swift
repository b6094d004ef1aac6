import CarillonHTTP2
import Codes
import Testing

@testable import CarillonNode

/// A port that another socket holds when the node starts.
@Suite struct PortRetryTests {
    @Test func itIsOpenedOnceItIsFree() throws {
        var holder: Listener? = try Listener(host: "127.0.0.1", port: 0)
        let port: UInt16 = try #require(holder?.port)
        let retry = PortRetry(patienceMilliseconds: 20_000) { _ in holder = nil }
        let opened: Listener = try retry.open { () throws(Fault) in try Listener(host: "127.0.0.1", port: port) }
        #expect(opened.port == port && holder == nil)
    }

    @Test func itFailsWithItsOwnCodeInTheEnd() throws {
        let holder = try Listener(host: "127.0.0.1", port: 0)
        let retry = PortRetry(patienceMilliseconds: 150) { _ in }
        let fault: Fault? = #expect(throws: Fault.self) {
            try retry.open { () throws(Fault) in try Listener(host: "127.0.0.1", port: holder.port) }
        }
        #expect(fault?.code == .listenFailed)
    }

    @Test func otherFaultsAreNotRetried() {
        let retry = PortRetry(patienceMilliseconds: 20_000) { Issue.record("waited for \($0)") }
        #expect(throws: Fault(.addressMissing)) { try retry.open { () throws(Fault) in throw Fault(.addressMissing) } }
    }
}
