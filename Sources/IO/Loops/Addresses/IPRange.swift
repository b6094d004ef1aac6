internal import CLinux

/// An IPv4 or IPv6 address. An IPv4-mapped IPv6 address equals its IPv4 address.
package struct IPAddress: Sendable, Hashable, CustomStringConvertible {
    private static let ipv4Prefix: UInt128 = 0xFFFF

    let bits: UInt128

    /// Parses an address without brackets or a port.
    package init?(_ text: some StringProtocol) {
        var ipv4: UInt32 = 0
        var ipv6: UInt128 = 0
        if text.withCString({ inet_pton(AF_INET, $0, &ipv4) }) == 1 {
            bits = Self.ipv4Prefix << 32 | UInt128(UInt32(bigEndian: ipv4))
        } else if text.withCString({ inet_pton(AF_INET6, $0, &ipv6) }) == 1 {
            bits = UInt128(bigEndian: ipv6)
        } else {
            return nil
        }
    }

    /// The canonical spelling.
    package var description: String {
        let isIPv4: Bool = bits >> 32 == Self.ipv4Prefix
        var raw: UInt128 = (isIPv4 ? bits << 96 : bits).bigEndian
        return withUnsafeTemporaryAllocation(of: CChar.self, capacity: Int(INET6_ADDRSTRLEN)) { buffer in
            let text = inet_ntop(isIPv4 ? AF_INET : AF_INET6, &raw, buffer.baseAddress, socklen_t(buffer.count))
            return text.map { String(cString: $0) } ?? ""
        }
    }
}

/// A CIDR range such as `10.0.0.0/8`, or a single address.
package struct IPRange: Sendable, Hashable {
    private let base: IPAddress
    private let hostBits: Int

    package init?(_ text: some StringProtocol) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        let width: UInt8 = parts[0].contains(":") ? 128 : 32
        guard let base = IPAddress(parts[0]), let length = parts.count == 1 ? width : UInt8(parts[1]), length <= width
        else { return nil }
        self.base = base
        hostBits = Int(width - length)
    }

    package func contains(_ address: IPAddress) -> Bool { address.bits >> hostBits == base.bits >> hostBits }
}
