internal import CLinux
import Codes

/// Where a peer listens: `tcp://HOST:PORT`, the only transport of the mesh. Endpoints come from other nodes and must be
/// validated, because libzmq would also connect to an `inproc://` endpoint in this process.
public struct TCPEndpoint: Hashable, Sendable {
    /// A host name or an IP address, without the brackets around an IPv6 address.
    public let host: String
    let port: UInt16
    /// Whether `host` is an address and needs no resolver.
    let isNumeric: Bool

    init(_ text: String) throws(Fault) {
        guard text.hasPrefix("tcp://"), text.utf8.count <= 300, let colon = text.lastIndex(of: ":"),
            let port = UInt16(text[text.index(after: colon)...]), port > 0
        else { throw Fault(.badEndpoint, "expected tcp://HOST:PORT", at: text) }
        var host = String(text[text.index(text.startIndex, offsetBy: 6)..<colon])
        if host.hasPrefix("["), host.hasSuffix("]") { host = String(host.dropFirst().dropLast()) }
        guard !host.isEmpty, host.utf8.allSatisfy(Self.isHostByte) else {
            throw Fault(.badEndpoint, "the host is missing or invalid", at: text)
        }
        // Connecting to a wildcard address (0.0.0.0, 0, ::, 0::0) would reach this machine instead of the peer.
        guard !host.utf8.allSatisfy({ "0.:".utf8.contains($0) }) else {
            throw Fault(.badEndpoint, "cannot connect to a wildcard address", at: text)
        }
        self.init(host: host, port: port)
    }

    /// Parses `tcp://HOST:PORT` where `HOST` is a DNS name. Returns nil if it is an IP address, or `text` is malformed.
    public init?(named text: String) {
        guard let endpoint = try? TCPEndpoint(text), !endpoint.isNumeric else { return nil }
        self = endpoint
    }

    /// Whether `text` has the form `tcp://HOST:PORT`, with a name or an address.
    public static func isWellFormed(_ text: String) -> Bool { (try? TCPEndpoint(text)) != nil }

    init(host: String, port: UInt16) {
        self.host = host
        self.port = port
        var address = in6_addr()
        isNumeric = inet_pton(AF_INET, host, &address) == 1 || inet_pton(AF_INET6, host, &address) == 1
    }

    /// The endpoint in libzmq's syntax.
    public var text: String { host.contains(":") ? "tcp://[\(host)]:\(port)" : "tcp://\(host):\(port)" }

    private static func isHostByte(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: "_"),
            UInt8(ascii: ":"):
            true
        default: false
        }
    }
}
