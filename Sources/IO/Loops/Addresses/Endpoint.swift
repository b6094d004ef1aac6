package import Codes

/// A host and a TCP port, written as `tcp://HOST:PORT`.
public struct Endpoint: Sendable, Hashable, CustomStringConvertible {
    /// A host name, an interface, an IP address without brackets, or `*` for every interface.
    public let host: String
    /// The TCP port.
    public var port: Int

    /// An IPv6 address may have its brackets.
    package init(host: some StringProtocol, port: Int) {
        self.host = host.first == "[" && host.last == "]" ? String(host.dropFirst().dropLast()) : String(host)
        self.port = port
    }

    /// Parses `tcp://HOST:PORT`; nil for any other text. The host may have colons, like the interface `eth0:1`.
    public init?(_ text: String) {
        let rest: Substring = text.dropFirst("tcp://".count)
        guard text.hasPrefix("tcp://"), let colon = rest.lastIndex(of: ":"), let port = Self.port(rest[colon...]),
            rest[..<colon] == "*" || Self.hasHostCharacters(rest[..<colon])
        else { return nil }
        self.init(host: rest[..<colon], port: port)
    }

    /// Splits `HOST`, `HOST:PORT`, `[IPV6]:PORT` or a bare IPv6 address. Nil if the port is invalid. The host is not
    /// checked.
    package init?(authority text: Substring, defaultPort: Int = 0) {
        guard let colon = text.lastIndex(of: ":"), text.firstIndex(of: ":") == colon || text[..<colon].last == "]"
        else {
            self.init(host: text, port: defaultPort)
            return
        }
        guard let port = Self.port(text[colon...]) else { return nil }
        self.init(host: text[..<colon], port: port)
    }

    /// Parses an endpoint to connect to. Those of other nodes must be checked, because libzmq would also connect to an
    /// `inproc://` endpoint in this process, and a wildcard would reach this machine.
    package init(peer text: String) throws(Fault) {
        guard let endpoint = Endpoint(text) else { throw Fault(.badEndpoint, "expected tcp://HOST:PORT", at: text) }
        guard !endpoint.isWildcard else { throw Fault(.badEndpoint, "cannot connect to a wildcard address", at: text) }
        self = endpoint
    }

    /// Parses `tcp://HOST:PORT` where `HOST` is a name. Nil if it is an IP address, or `text` is malformed.
    package init?(named text: String) {
        guard let endpoint = try? Endpoint(peer: text), !endpoint.isNumeric else { return nil }
        self = endpoint
    }

    /// Whether the host is an IP address, and needs no resolver.
    package var isNumeric: Bool { IPAddress(host) != nil }

    /// Whether the host means "all interfaces", which can be bound but not connected to. Covers the many spellings of
    /// 0.0.0.0 and ::.
    public var isWildcard: Bool { host == "*" || host.utf8.allSatisfy { "0.:".utf8.contains($0) } }

    /// Whether a client can connect to it.
    package var isDestination: Bool { !isWildcard && Self.isHost(host) }

    /// Whether only this machine can connect to it.
    public var isLoopback: Bool { host == "localhost" || host == "::1" || host.hasPrefix("127.") && isDotted }

    private var isDotted: Bool { host.allSatisfy { $0 == "." || $0.isNumber } }

    /// The same port at another host.
    public func at(_ host: String) -> Endpoint { Endpoint(host: host, port: port) }

    /// `HOST:PORT`, with brackets around an IPv6 address.
    package var authority: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }

    /// The endpoint as `tcp://HOST:PORT`.
    public var description: String { "tcp://" + authority }

    /// Whether `text` is a host name or an IP address, without a port.
    package static func isHost(_ text: String) -> Bool {
        guard hasHostCharacters(text[...]) else { return false }
        return !text.contains(where: ":[]".contains) || Endpoint(host: text, port: 0).isNumeric
    }

    private static func hasHostCharacters(_ text: Substring) -> Bool {
        (1...253).contains(text.utf8.count)
            && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-_:[]".contains($0)) }
    }

    /// Reads a colon and a number from 1 to 65535.
    private static func port(_ text: Substring) -> Int? {
        UInt16(text.dropFirst()).flatMap { $0 > 0 ? Int($0) : nil }
    }
}
