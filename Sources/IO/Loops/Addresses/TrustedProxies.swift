/// The reverse proxies whose `X-Forwarded-For` header is trusted.
package struct TrustedProxies: Sendable {
    private let ranges: [IPRange]

    /// Takes addresses and CIDR ranges; nil if no proxy is trusted.
    package init?(_ entries: [String]) {
        ranges = entries.compactMap { IPRange($0) }
        if ranges.isEmpty { return nil }
    }

    /// Whether `peer` is the address of a trusted proxy.
    package func trusts(_ peer: String) -> Bool { IPAddress(peer).map(contains) ?? false }

    /// The client in a header that a trusted proxy sent: the rightmost address that is not a trusted proxy. Entries
    /// further left come from the client, so the search also ends at an unreadable one.
    package func client(forwardedFor header: String) -> String? {
        var rest: Substring = header[...]
        var client: IPAddress?
        while client.map(contains) ?? true {
            while rest.last.map(Self.isSeparator) == true { rest = rest.dropLast() }
            let start: String.Index = rest.lastIndex(where: Self.isSeparator).map(rest.index(after:)) ?? rest.startIndex
            guard let entry = HostAndPort(rest[start...]), let address = IPAddress(entry.host) else { break }
            (client, rest) = (address, rest[..<start])
        }
        return client?.description
    }

    private func contains(_ address: IPAddress) -> Bool { ranges.contains { $0.contains(address) } }

    private static func isSeparator(_ character: Character) -> Bool { character == "," || character.isWhitespace }
}
