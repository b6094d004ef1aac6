package import Codes

/// The HTTP/1.1 CONNECT exchange that opens a tunnel through a proxy (RFC 9110 9.3.6). It does no I/O.
package struct ProxyTunnel: Sendable, Hashable {
    private static let responseBytesMax: Int = 65_536

    private let target: String
    private let credentials: Secret?
    private var line: [UInt8] = []
    private var status: Int?
    private var received: Int = 0

    /// `target` is `HOST:PORT`, which the proxy resolves. `credentials` is `USER:PASSWORD`.
    package init(target: String, credentials: Secret?) {
        self.target = target
        self.credentials = credentials
    }

    var request: [UInt8] {
        let login: String = credentials.map { "Proxy-Authorization: Basic \(Base64.encode($0.bytes))\r\n" } ?? ""
        return Array("CONNECT \(target) HTTP/1.1\r\nHost: \(target)\r\nUser-Agent: carillon\r\n\(login)\r\n".utf8)
    }

    /// Consumes the next bytes of the proxy's response, and returns true once the tunnel is open. No tunnelled bytes
    /// can follow the response yet, because a TLS client speaks first.
    mutating func receive(_ bytes: some Sequence<UInt8>) throws(Fault) -> Bool {
        for byte in bytes {
            received += 1
            guard received <= Self.responseBytesMax else {
                throw failure("sent a header of more than \(Self.responseBytesMax) bytes")
            }
            if byte == UInt8(ascii: "\n") {
                if try endLine() { return true }
            } else if byte != UInt8(ascii: "\r") {
                line.append(byte)
            }
        }
        return false
    }

    /// The error for a proxy that did `what` instead of opening the tunnel.
    func failure(_ what: String, code: Code = .proxyRefused) -> Fault {
        Fault(code, "CONNECT \(target): the proxy \(what)")
    }

    private mutating func endLine() throws(Fault) -> Bool {
        defer { line = [] }
        guard let status else {
            status = try readStatus()
            return false
        }
        guard line.isEmpty else { return false }
        self.status = nil
        return status >= 200
    }

    /// Parses `line` as the proxy's status line and returns a 1xx or 2xx status; throws for any other. Errors never
    /// quote the proxy's own text, because it may repeat the credentials.
    private func readStatus() throws(Fault) -> Int {
        let words: [Substring] = String(decoding: line, as: UTF8.self).split(separator: " ")
        guard words.count > 1, words[0].hasPrefix("HTTP/1."), let status = Int(words[1]) else {
            throw failure("did not respond in HTTP/1")
        }
        switch status {
        case 100..<300: return status
        // tinyproxy responds to a wrong password with 401.
        case 401, 407:
            let reason: String = credentials.map { "rejected the credentials in \($0)" } ?? "requires credentials"
            throw failure("\(reason) (HTTP \(status))", code: .proxyAuthentication)
        case 403: throw failure("forbids this client, host or port (HTTP 403)")
        case 500, 502...504: throw failure("could not reach the host (HTTP \(status))")
        default: throw failure("refused the request (HTTP \(status))")
        }
    }
}
