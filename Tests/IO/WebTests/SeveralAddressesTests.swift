import CarillonHTTP2
import Codes
import Loops
import Testing

@testable import CarillonWeb

/// A listener whose host name has several addresses. Two ports stand in for them.
struct SeveralAddressesTests {
    @Test func eachSocketIsServedAndCountedTogether() throws {
        let sockets: [Listener] = try (0..<2).map { _ in try Listener(host: "127.0.0.1", port: 0) }
        let listener = HTTPListener(sockets, HTTPServer.Limits())
        let node = ListenerNode(
            asked: Mailbox(capacity: 1), limitReached: { _, _, _ in nil }, batchRefused: { _ in },
            workRefused: { _ in }, linter: { _, _ in .failure(Fault(.notAllowed)) }, metrics: { _ in "" },
            refused: { _, _ in }, warn: { _ in })
        let loop = try WebLoop(WebSettings(), node, listener: listener)
        loop.start()
        defer {
            loop.responses.close()
            loop.thread.wakeup.signal()
            loop.thread.join()
        }
        for socket in sockets {
            let client = try RawHTTP(port: socket.port)
            client.request("GET", "/v1/errors/overloaded")
            #expect(try client.response().status == 200)
        }
        #expect(listener.counts.withLock { $0.accepted } == 2)
    }
}
