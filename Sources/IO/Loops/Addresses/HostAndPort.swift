/// `HOST`, `HOST:PORT`, `[IPV6]:PORT` or a bare IPv6 address, split into its parts.
package struct HostAndPort {
    /// The host name or IP address, without the brackets around an IPv6 address.
    package let host: Substring
    package let port: UInt16?

    /// Returns nil if `text` has a port that is not a number from 1 to 65535.
    package init?(_ text: Substring) {
        var host: Substring = text
        if let colon = text.lastIndex(of: ":"), text.firstIndex(of: ":") == colon || text[..<colon].last == "]" {
            guard let number = UInt16(text[colon...].dropFirst()), number > 0 else { return nil }
            port = number
            host = text[..<colon]
        } else {
            port = nil
        }
        self.host = host.first == "[" && host.last == "]" ? host.dropFirst().dropLast() : host
    }
}
