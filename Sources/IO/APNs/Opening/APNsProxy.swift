internal import CarillonHTTP2
package import Codes
internal import Loops

/// The HTTP CONNECT proxy through which an endpoint is reached.
package struct APNsProxy: Sendable, Hashable, CustomStringConvertible {
    fileprivate let host: String
    fileprivate let port: UInt16
    fileprivate let credentials: Secret?

    /// `credentials` is `USER:PASSWORD`.
    package init(host: String, port: UInt16, credentials: Secret?) {
        self.host = host
        self.port = port
        self.credentials = credentials
    }

    /// The proxy's address as `HOST:PORT`, without its credentials.
    package var description: String { joined(host, port) }
}

extension APNsEndpoint {
    /// The endpoint that this machine resolves and connects to: the proxy if there is one, and otherwise this one.
    var firstHop: APNsEndpoint { proxy.map { APNsEndpoint(host: $0.host, port: $0.port) } ?? self }

    var tunnel: ProxyTunnel? { proxy.map { ProxyTunnel(target: joined(host, port), credentials: $0.credentials) } }

    var connectTimeout: Fault { Fault(.apnsUnreachable, "the connection attempt timed out", at: authority) }

    /// Rewrites a fault to name the proxy if the failure concerns the proxy rather than APNs. Others are unchanged.
    func attributed(_ fault: Fault) -> Fault {
        guard let proxy else { return fault }
        let place: String = "proxy \(proxy)"
        switch fault.code {
        case .resolveFailed: return Fault(.proxyUnreachable, "cannot resolve the proxy: \(fault.detail)", at: place)
        case .connectFailed, .apnsUnreachable:
            return Fault(.proxyUnreachable, "cannot connect to the proxy: \(fault.detail)", at: place)
        case .proxyAuthentication, .proxyRefused: return Fault(fault.code, fault.detail, at: place)
        default: return fault
        }
    }
}

private func joined(_ host: String, _ port: UInt16) -> String {
    Endpoint(host: host, port: Int(port)).authority
}
