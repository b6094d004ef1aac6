internal import FoundationEssentials
package import Loops

extension Endpoint {
    /// The host and port of an `http` or `https` URL; nil for any other text.
    package init?(httpURL text: String) {
        let defaultPorts: [String: Int] = ["http": 80, "https": 443]
        guard let url = URLComponents(string: text), let defaultPort = defaultPorts[url.scheme?.lowercased() ?? ""],
            let host = url.host, !host.isEmpty, (1...65_535).contains(url.port ?? defaultPort)
        else { return nil }
        // A port that overflows is reported as absent.
        guard url.port != nil || url.rangeOfPort?.isEmpty != false else { return nil }
        self.init(host: host.lowercased(), port: url.port ?? defaultPort)
    }
}
