internal import Loops

/// The hosts that are reached without the proxy, in the syntax of `NO_PROXY`. Matching uses no DNS lookups.
struct ProxyBypass: Sendable, Hashable {
    static let loopback: [String] = ["localhost", "127.0.0.0/8", "::1"]

    private let entries: [String]

    init(_ entries: [String]) { self.entries = entries.map { $0.lowercased() } }

    func contains(host: String, port: Int) -> Bool {
        let name: String = Endpoint(host: host.lowercased(), port: port).host
        return entries.contains { entry in
            guard let pattern = Endpoint(authority: entry[...], defaultPort: port), pattern.port == port else {
                return false
            }
            if pattern.host == "*" { return true }
            if let address = IPAddress(name) { return IPRange(pattern.host)?.contains(address) == true }
            let domain: [Substring] = pattern.host.trimmingPrefix("*").split(separator: ".")
            return !domain.isEmpty && name.split(separator: ".").suffix(domain.count).elementsEqual(domain)
        }
    }
}
