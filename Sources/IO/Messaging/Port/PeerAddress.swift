internal import CLinux

/// The remote address of a TCP connection. It identifies the connection even when descriptors are reused.
struct PeerAddress: Equatable {
    private let bytes: [UInt8]

    /// Returns nil if the descriptor is no longer a connected socket.
    init?(_ descriptor: Int32) {
        var address = sockaddr_storage()
        var size = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let result = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                getpeername(descriptor, $0, &size)
            }
        }
        guard result == 0 else { return nil }
        bytes = withUnsafeBytes(of: &address) { Array($0.prefix(Int(size))) }
    }

    /// The numeric address, without the port.
    var host: String {
        var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
        let result = bytes.withUnsafeBytes { raw in
            getnameinfo(
                raw.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t(raw.count), &text,
                socklen_t(text.count), nil, 0, NI_NUMERICHOST)
        }
        guard result == 0 else { return "" }
        return Self.plain(
            String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self))
    }

    /// Unwraps the IPv4-mapped IPv6 addresses that a dual-stack socket reports.
    static func plain(_ address: String) -> String {
        address.hasPrefix("::ffff:") && address.contains(".") ? String(address.dropFirst(7)) : address
    }
}

/// Inspects and controls, through their file descriptors, the TCP sockets that libzmq owns.
enum SocketDescriptor {
    /// The offset of `tcpi_bytes_acked` in the kernel's `tcp_info` since Linux 4.1; `tcpi_bytes_received` follows it.
    /// glibc's declaration of the struct lacks both fields.
    private static let bytesOffset = 120

    /// The bytes received on a connection and the sent bytes that the peer has acknowledged; nil if it is closed.
    static func bytes(_ descriptor: Int32) -> (received: Int64, confirmed: Int64)? {
        var info = [UInt8](repeating: 0, count: bytesOffset + 16)
        var size = socklen_t(info.count)
        guard getsockopt(descriptor, Int32(IPPROTO_TCP), TCP_INFO, &info, &size) == 0, Int(size) == info.count else {
            return nil
        }
        return info.withUnsafeBytes { info in
            let confirmed = info.loadUnaligned(fromByteOffset: bytesOffset, as: Int64.self)
            return (info.loadUnaligned(fromByteOffset: bytesOffset + 8, as: Int64.self), confirmed)
        }
    }

    /// An upper bound on the connection's unread bytes in the kernel, which reports the memory that they occupy.
    static func unreadBytes(_ descriptor: Int32) -> Int64? {
        var memory = [UInt32](repeating: 0, count: 16)
        var size = socklen_t(memory.count * MemoryLayout<UInt32>.size)
        guard getsockopt(descriptor, SOL_SOCKET, SO_MEMINFO, &memory, &size) == 0 else { return nil }
        return Int64(memory[0])
    }

    /// A TCP segment size that fits every network: IPv6 guarantees packets of 1280 bytes.
    private static let segmentBytes: Int32 = 1200

    /// Limits the segment size, in both directions, of a listener's connections. Otherwise a tunnel with a small MTU
    /// that silently drops larger packets would stall them.
    static func keepSegmentsSmall(_ listener: Int32) {
        var bytes = segmentBytes
        setsockopt(listener, Int32(IPPROTO_TCP), TCP_MAXSEG, &bytes, socklen_t(MemoryLayout<Int32>.size))
    }

    /// Shuts down the connection on `descriptor` if its peer is still `peer`; libzmq then cleans up. It works on a
    /// duplicate, because libzmq may close and reuse the descriptor at any moment.
    static func cut(_ descriptor: Int32, of peer: PeerAddress) {
        let held = dup(descriptor)
        guard held >= 0 else { return }
        defer { close(held) }
        if PeerAddress(held) == peer { shutdown(held, Int32(SHUT_RDWR)) }
    }
}
