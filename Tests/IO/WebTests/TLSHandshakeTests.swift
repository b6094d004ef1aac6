import CarillonAPI
import CarillonHTTP2
import CarillonHTTP2Server
import Foundation
import Loops
import Testing

@testable import CarillonWeb

/// A server that the test runs itself, with clients that stall in their TLS handshake.
struct TLSHandshakeTests {
    private final class NoRequests: HTTPHandler {
        func begin(_ exchange: HTTPExchange) -> HTTPOpening { .read(bytesMax: 0) }
        func handle(_ exchange: HTTPExchange) -> HTTPResponse? { nil }
        func end(_ exchange: HTTPExchange) {}
    }

    @Test func aWaitingHandshakeLetsTheThreadSleepAndItsEndIsNoticed() throws {
        let path: String = NSTemporaryDirectory() + "carillon-\(UUID()).pem"
        defer { try? FileManager.default.removeItem(atPath: path) }
        let issued = try CertificateAuthority().issue(names: ["localhost"])
        try Data(issued.certificatePEM + issued.keyPEM).write(to: URL(fileURLWithPath: path))
        let listener = HTTPListener([try Listener(host: "127.0.0.1", port: 0)], HTTPServer.Limits())
        let poller = Poller()
        let server = try HTTPServer(
            listener.sockets[0], of: listener, try HTTPServer.Identity(certificateFile: path, keyFile: path),
            poller: poller, tag: 0,
            handler: NoRequests())
        // One client is still waiting when the server stops.
        defer { server.stop() }
        func comesToRest(open: Int) -> Bool {
            var isBusy: Bool = true
            for _ in 0..<100 where isBusy || listener.counts.withLock({ $0.open }) != open {
                var isReady: Bool = isBusy
                poller.wait(milliseconds: isBusy ? 0 : 200) { _ in isReady = true }
                if isReady { isBusy = server.run() }
            }
            return !isBusy && listener.counts.withLock { $0.open } == open
        }
        let clients: [RawHTTP] = try (0..<2).map { _ in try RawHTTP(port: listener.port) }
        for client in clients { client.send(bytes: [0x16, 3, 1, 2, 0, 1]) }
        #expect(comesToRest(open: 2))
        clients[0].hangUp()
        #expect(comesToRest(open: 1))
        withExtendedLifetime(clients) {}
    }
}
