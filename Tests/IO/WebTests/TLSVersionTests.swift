import CarillonHTTP2
import CarillonHTTP2Server
import Codes
import Foundation
import Loops
import Testing

@testable import CarillonWeb

/// HTTPS as a real client negotiates it.
struct TLSVersionTests {
    @Test func requiresTLS12AndReadsFilesSavedOnWindows() throws {
        let path: String = NSTemporaryDirectory() + "carillon-\(UUID()).pem"
        defer { try? FileManager.default.removeItem(atPath: path) }
        let issued = try CertificateAuthority().issue(names: ["localhost"])
        try String(decoding: issued.certificatePEM + issued.keyPEM, as: UTF8.self).replacing("\n", with: "\r\n")
            .write(toFile: path, atomically: false, encoding: .utf16)
        var settings = WebSettings()
        settings.api = .init(host: "127.0.0.1", port: 0)
        settings.identityFiles = (path, path)
        let node = ListenerNode(
            asked: Mailbox(capacity: 1), limitReached: { _, _, _ in nil }, batchRefused: { _ in },
            workRefused: { _ in }, linter: { _, _ in .failure(Fault(.notAllowed)) }, metrics: { _ in "" },
            refused: { _, _ in }, warn: { _ in })
        let service = try WebService(settings, node)
        service.start()
        defer { service.stop() }
        let port: UInt16 = try #require(service.apiPort)
        // Security level 0 lets curl offer the old versions. Its status 35 is a failed handshake.
        for (version, status) in [("1.0", Int32(35)), ("1.1", 35), ("1.2", 0), ("1.3", 0)] {
            let curl = try ChildProcess(
                program: "/usr/bin/curl",
                arguments: [
                    "--silent", "--insecure", "--max-time", "20", "--tlsv\(version)", "--tls-max", version,
                    "--ciphers", "DEFAULT@SECLEVEL=0", "https://127.0.0.1:\(port)/v1/errors/overloaded",
                ], output: "/dev/null")
            #expect(curl.wait() == .exited(status), "TLS \(version)")
        }
    }
}
