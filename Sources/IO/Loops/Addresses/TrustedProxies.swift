/// The reverse proxies whose `X-Forwarded-For` header is trusted.
package struct TrustedProxies: Sendable {
    private let ranges: [IPRange]

    /// Parses IP addresses and CIDR ranges, skipping invalid entries. Returns nil if no valid one is left.
    package init?(_ entries: [String]) {
        ranges = entries.compactMap { IPRange($0) }
        if ranges.isEmpty { return nil }
    }

    /// Whether `peer` is the address of a trusted proxy.
    package func trusts(_ peer: String) -> Bool { IPAddress(peer).map(contains) ?? false }

    /// Returns the client's address from the `X-Forwarded-For` header of a trusted proxy: the rightmost entry that is
    /// not itself a trusted proxy, since entries further left can be forged. If the entries run out or one is
    /// unreadable, it returns the last proxy read, or nil if there was none.
    package func client(forwardedFor header: String) -> String? {
        var rest: Substring = header[...]
        var client: IPAddress?
        while client.map(contains) ?? true {
            while rest.last.map(Self.isSeparator) == true { rest = rest.dropLast() }
            let start: String.Index = rest.lastIndex(where: Self.isSeparator).map(rest.index(after:)) ?? rest.startIndex
            guard let entry = Endpoint(authority: rest[start...]), let address = IPAddress(entry.host) else { break }
            client = address
            rest = rest[..<start]
        }
        return client?.description
    }

    private func contains(_ address: IPAddress) -> Bool { ranges.contains { $0.contains(address) } }

    private static func isSeparator(_ character: Character) -> Bool { character == "," || character.isWhitespace }
}
