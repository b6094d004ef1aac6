/// A ZeroMQ endpoint over TCP in its parts: `tcp://HOST:PORT`.
public struct Endpoint: Sendable, Hashable, CustomStringConvertible {
    /// A host name, an address (IPv6 in brackets), or `*` for every interface.
    public var host: String
    /// The TCP port, 1…65535.
    public var port: Int

    /// Parses `tcp://HOST:PORT`; returns nil for any other text.
    public init?(_ text: String) {
        guard text.hasPrefix("tcp://"), let colon = text.lastIndex(of: ":"),
            let port = Int(text[text.index(after: colon)...]), (1...65535).contains(port)
        else { return nil }
        let host = String(text.dropFirst(6)[..<colon])
        guard host == "*" || TextForm.hasHostCharacters(host) else { return nil }
        self.host = host
        self.port = port
    }

    /// Whether the host means "all interfaces", which can be bound but not connected to. Covers the many spellings of
    /// 0.0.0.0 and ::.
    public var isWildcard: Bool { host == "*" || host.utf8.allSatisfy { "0.:[]".utf8.contains($0) } }

    /// Whether a client can connect to it.
    package var isDestination: Bool { !isWildcard && TextForm.isHost(host) }

    /// Whether only this machine can connect to it.
    public var isLoopback: Bool {
        host == "localhost" || host == "[::1]" || host.hasPrefix("127.") && host.utf8.allSatisfy(Self.isDigitOrDot)
    }

    private static func isDigitOrDot(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: ".") || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
    }

    /// Returns a copy of this endpoint with its host replaced by `host`. An IPv6 address needs no brackets.
    public func at(_ host: String) -> Endpoint {
        var endpoint = self
        endpoint.host = host.contains(":") && !host.hasPrefix("[") ? "[\(host)]" : host
        return endpoint
    }

    /// The endpoint as `tcp://HOST:PORT`.
    public var description: String { "tcp://\(host):\(port)" }
}
