import CLinux
import CarillonHTTP2
import Testing

@testable import CarillonAPNs

/// An address of this machine at which packets vanish: the kernel drops what does not fit into a full queue of
/// connections that nobody takes.
final class DeadAddress: Sendable {
    private let descriptors: [Int32]

    init(_ host: String, port: UInt16) throws {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = inet_addr(host)
        let sockets = (0..<8).map { _ in socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue), 0) }
        descriptors = sockets
        let size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isListening = withUnsafePointer(to: &address) { address in
            address.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
                guard bind(sockets[0], address, size) == 0,
                    listen(sockets[0], 0) == 0
                else { return false }
                for filler in sockets.dropFirst() {
                    _ = connect(filler, address, size)
                }
                return true
            }
        }
        try #require(isListening)
    }

    deinit { for descriptor in descriptors { close(descriptor) } }
}

extension Resolver {
    /// Every name has the addresses `hosts`, in that order.
    static func fixed(_ hosts: [String]) -> Resolver {
        Resolver { endpoint in
            .success(hosts.flatMap { (try? SocketAddress.resolve(host: $0, port: endpoint.port)) ?? [] })
        }
    }
}
