internal import CLinux
public import Codes
internal import Loops

/// An IPv4 or IPv6 address with a port.
public struct SocketAddress: Sendable, Hashable, CustomStringConvertible {
    /// The `sockaddr` as the kernel takes it.
    private let bytes: [UInt8]

    private init(bytes: [UInt8]) { self.bytes = bytes }

    private init(_ address: UnsafePointer<sockaddr>, _ length: socklen_t) {
        bytes = [UInt8](UnsafeRawBufferPointer(start: address, count: Int(length)))
    }

    /// Every address of `host` in the resolver's order of preference, IPv4 and IPv6, uncached. `host` may be an address
    /// itself.
    ///
    /// Blocks until the resolver responds, so call it outside the loops. Throws `resolve-failed`.
    public static func resolve(host: String, port: UInt16) throws(Fault) -> [SocketAddress] {
        try lookUp(host, port, flags: 0)
    }

    static func toListenOn(host: String, port: UInt16) throws(Fault) -> SocketAddress {
        let found = try lookUp(host, port, flags: AI_PASSIVE)
        return found[0]
    }

    private static func lookUp(_ host: String, _ port: UInt16, flags: Int32) throws(Fault) -> [SocketAddress] {
        let found: [SocketAddress]
        do throws(SystemResolver.Failure) {
            found = try SystemResolver.addresses(of: host, port: port, flags: flags).map { SocketAddress(bytes: $0) }
        } catch {
            throw Fault(.resolveFailed, error.message, at: host)
        }
        guard !found.isEmpty else { throw Fault(.resolveFailed, "no address", at: host) }
        return found
    }

    /// The local address that a socket is bound to.
    static func local(of descriptor: Int32) -> SocketAddress? {
        var storage = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        return withUnsafeMutablePointer(to: &storage) { storage in
            storage.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
                getsockname(descriptor, address, &length) == 0
                    ? SocketAddress(address, length) : nil
            }
        }
    }

    /// `AF_INET` or `AF_INET6`.
    public var family: Int32 { withSockaddr { address, _ in Int32(address.pointee.sa_family) } }

    func withSockaddr<Result>(_ body: (UnsafePointer<sockaddr>, socklen_t) -> Result) -> Result {
        bytes.withUnsafeBytes { raw in
            raw.withMemoryRebound(to: sockaddr.self) { body($0.baseAddress!, socklen_t(raw.count)) }
        }
    }

    /// The port in host byte order. Both address families store it at the same offset.
    public var port: UInt16 { UInt16(bytes[2]) << 8 | UInt16(bytes[3]) }

    /// `127.0.0.1:443` or `[::1]:443`.
    public var description: String {
        let host = SystemResolver.numericHost(of: bytes) ?? "?"
        return family == AF_INET6 ? "[\(host)]:\(port)" : "\(host):\(port)"
    }
}
