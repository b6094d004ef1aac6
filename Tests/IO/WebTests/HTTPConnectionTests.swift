import CLinux
import CarillonHTTP2
import Loops
import Testing

@testable import CarillonWeb

@Suite struct HTTPConnectionTests {
    @Test func theKernelGivesUpOnAClientThatAcknowledgesNothing() throws {
        let listener = HTTPListener([try Listener(host: "127.0.0.1", port: 0)], HTTPServer.Limits())
        let client = try RawHTTP(port: listener.port)
        client.request("GET", "/")
        var waiting = pollfd(fd: listener.sockets[0].descriptor, events: Int16(POLLIN), revents: 0)
        try #require(poll(&waiting, 1, 20_000) == 1)
        let descriptor: Int32 = try #require(try listener.sockets[0].accept())
        defer { close(descriptor) }
        var limit: UInt32 = 0
        var size = socklen_t(MemoryLayout<UInt32>.size)
        getsockopt(descriptor, Int32(IPPROTO_TCP), TCP_USER_TIMEOUT, &limit, &size)
        #expect(Int64(limit) == HTTPServer.transferMilliseconds)
    }

    @Test(arguments: [true, false]) func onlyATrustedProxyMayIdleForTenMinutes(isFromProxy: Bool) {
        let connection = HTTPConnection(-1)
        connection.isFromProxy = isFromProxy
        connection.waitForNextRequest()
        let left = connection.deadline - Clock.bootMilliseconds()
        #expect(isFromProxy ? left > 600_000 : left <= 60_000)
        connection.waitForHeader()
        #expect(connection.deadline - Clock.bootMilliseconds() <= 60_000)
    }
}
