internal import CLinux
internal import Codes

/// Ports of 127.0.0.1 that nobody listens on at this moment.
enum FreePorts {
    /// Below Linux's ephemeral ports, which the kernel may give to any other socket while a node is down.
    private static let range: Range<UInt16> = 10_000..<32_768

    static func choose(_ count: Int) throws(Fault) -> [UInt16] {
        var sockets: [Int32] = []
        defer { for descriptor in sockets { close(descriptor) } }
        var ports: [UInt16] = []
        for _ in 0..<count {
            let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
            sockets.append(descriptor)
            var address = sockaddr_in()
            address.sin_family = sa_family_t(AF_INET)
            address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
            let first = UInt16.random(in: range)
            let found = [first..<range.upperBound, range.lowerBound..<first].joined().first { port in
                address.sin_port = port.bigEndian
                return bound(descriptor, &address)
            }
            guard found != nil else {
                throw Fault(.internalTrouble, "no free port: " + String(cString: strerror(crl_errno())))
            }
            ports.append(UInt16(bigEndian: address.sin_port))
        }
        return ports
    }

    private static func bound(_ descriptor: Int32, _ address: inout sockaddr_in) -> Bool {
        withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { generic in
                var length = socklen_t(MemoryLayout<sockaddr_in>.size)
                return bind(descriptor, generic, length) == 0
                    && getsockname(descriptor, generic, &length) == 0
            }
        }
    }
}
