import CLinux
import Testing

@testable import CarillonWeb

@Suite struct HTTPConnectionTests {
    @Test func theKernelGivesUpOnAClientThatAcknowledgesNothing() {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(descriptor) }
        _ = HTTPConnection(descriptor)
        var limit: UInt32 = 0
        var size = socklen_t(MemoryLayout<UInt32>.size)
        getsockopt(descriptor, Int32(IPPROTO_TCP), TCP_USER_TIMEOUT, &limit, &size)
        #expect(Int64(limit) == HTTPServer.transferMilliseconds)
    }
}
