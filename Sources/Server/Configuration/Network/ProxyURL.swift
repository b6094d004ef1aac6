package import Codes
internal import Loops

/// An outbound proxy, written as `[http://][USER:PASSWORD@]HOST[:PORT]`.
package struct ProxyURL: Sendable, Hashable, CustomStringConvertible {
    /// The proxy's host name or IP address. An IPv6 address has no brackets.
    package let host: String
    /// The proxy's TCP port; 80 if the URL has none.
    package let port: UInt16
    /// `USER:PASSWORD`, percent-decoded.
    package internal(set) var credentials: Secret?

    /// Parses a proxy URL. Errors quote nothing of `text`, because any part of a malformed URL may be the password.
    init(_ text: String) throws(Fault) {
        var rest: Substring = text.drop(while: \.isWhitespace)
        while let last = rest.last, last == "/" || last.isWhitespace { rest = rest.dropLast() }
        if rest.lowercased().hasPrefix("http://") {
            rest = rest.dropFirst(7)
        } else if rest.contains("://") {
            throw Fault(.badValue, "the URL must start with http://; SOCKS and TLS to the proxy are not supported")
        }
        if let sign = rest.lastIndex(of: "@") {
            let login: Substring = rest[..<sign]
            credentials = Secret(Self.decoded(login) + (login.contains(":") ? "" : ":"), origin: "the proxy URL")
            rest = rest[sign...].dropFirst()
        }
        guard let parts = Endpoint(authority: rest, defaultPort: 80), Endpoint.isHost(parts.host) else {
            throw Fault(.badValue, "expected a URL like http://proxy.example.com:3128")
        }
        host = parts.host
        port = UInt16(parts.port)
    }

    /// The URL without credentials.
    package var description: String { "http://" + Endpoint(host: host, port: Int(port)).authority }

    /// Decodes the `%XX` escapes in `text`. A percent sign without two hex digits stays as it is.
    private static func decoded(_ text: Substring) -> String {
        let escaped: Substring = text.replacing(#/%(?![0-9A-Fa-f]{2})/#, with: "%25")
        return String(decoding: PercentCoding.decode(Array(escaped.utf8)) ?? [], as: UTF8.self)
    }
}
