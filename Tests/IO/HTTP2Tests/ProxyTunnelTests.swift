import Codes
import Testing

@testable import CarillonHTTP2

/// Responses to CONNECT that tinyproxy does not send.
struct ProxyTunnelTests {
    private let fresh = ProxyTunnel(target: "apns.test:443", credentials: nil)

    @Test(arguments: [
        "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n", "HTTP/1.0 204\n\n",
        "HTTP/1.1 100 Go\r\n\r\nHTTP/1.1 200\r\n\r\n",
    ])
    func opensWithTheLastByte(response: String) throws {
        var tunnel: ProxyTunnel = fresh
        let steps: [Bool] = try response.utf8.map { try tunnel.receive([$0]) }
        #expect(steps.firstIndex(of: true) == steps.count - 1)
    }

    @Test func rejectsOtherResponsesWithoutQuotingThem() {
        let endless: String = "HTTP/1.1 200 OK\r\n" + String(repeating: "A: hunter2\r\n", count: 6000)
        for response in ["SSH-2.0 hunter2\r\n", "HTTP/1.1 302 hunter2\r\n", "HTTP/1.1 503 hunter2\r\n", endless] {
            var tunnel: ProxyTunnel = fresh
            let fault: Fault? = #expect(throws: Fault.self) { try tunnel.receive(response.utf8) }
            #expect(fault?.code == .proxyRefused && fault?.detail.contains("hunter2") == false)
        }
    }
}
