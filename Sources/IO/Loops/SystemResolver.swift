internal import CLinux

/// Wraps `getaddrinfo` and `getnameinfo`. Addresses are the bytes of a `sockaddr`.
package enum SystemResolver {
    /// An error returned by `getaddrinfo`.
    package struct Failure: Error {
        fileprivate let status: Int32

        /// Whether the host is known to have no address, as opposed to a lookup that could not finish.
        package var isUnknownHost: Bool { status == EAI_NONAME || status == CRL_EAI_NODATA }
        package var message: String { String(cString: gai_strerror(status)) }
    }

    /// The IPv4 and IPv6 addresses of `host` in order of preference. Blocks.
    package static func addresses(of host: String, port: UInt16 = 0, flags: Int32 = 0) throws(Failure) -> [[UInt8]] {
        var hints = addrinfo()
        hints.ai_family = AF_UNSPEC
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        hints.ai_flags = flags | AI_NUMERICSERV
        var list: UnsafeMutablePointer<addrinfo>?
        let status = getaddrinfo(host, String(port), &hints, &list)
        guard status == 0 else { throw Failure(status: status) }
        defer { freeaddrinfo(list) }
        var found: [[UInt8]] = []
        var next = list
        while let entry = next?.pointee {
            if let address = entry.ai_addr {
                found.append([UInt8](UnsafeRawBufferPointer(start: address, count: Int(entry.ai_addrlen))))
            }
            next = entry.ai_next
        }
        return found
    }

    /// The IP address as text, without the port.
    package static func numericHost(of address: [UInt8]) -> String? {
        var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
        let status: Int32 = address.withUnsafeBytes { raw in
            getnameinfo(
                raw.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t(raw.count), &text,
                socklen_t(NI_MAXHOST), nil, 0, NI_NUMERICHOST)
        }
        guard status == 0 else { return nil }
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }
}
