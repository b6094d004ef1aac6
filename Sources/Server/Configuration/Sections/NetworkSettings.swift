internal import Loops

/// `[network]`: the outbound proxy toward APNs, and reverse proxies in front of the HTTP API.
package struct NetworkSettings: Sendable, Hashable {
    /// The text of the `proxy` setting. `ProxySelection` removes the credentials from it.
    var proxyText: String = ""
    var proxyFromEnvironment: Bool = true
    var noProxy: [String] = []
    package var trustedProxies: [String] = []

    /// The outbound proxy, from the setting or the environment.
    var proxy: ProxyURL?
    var bypass = ProxyBypass([])
    /// `HTTPS_PROXY` or `https_proxy`, if that variable is ignored only because `proxy_from_environment` is off.
    var ignoredVariable: String?

    /// The proxy for an APNs endpoint; nil to connect directly.
    package func proxy(host: String, port: Int) -> ProxyURL? { bypass.contains(host: host, port: port) ? nil : proxy }

    /// A hint to turn on `proxy_from_environment` if `HTTPS_PROXY` is set but ignored; otherwise nil.
    package var ignoredProxyHint: String? {
        ignoredVariable.map { "\($0) is ignored. To use it, set network.proxy_from_environment = true." }
    }
}

extension NetworkSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .text(
            "proxy", \.proxyText, .any,
            """
            HTTP CONNECT proxy for APNs and webhooks, as http://HOST:PORT. Give credentials as USER:PASSWORD in \
            CARILLON_NETWORK_PROXY_CREDENTIALS, or in the URL.
            """),
        .boolean(
            "proxy_from_environment", \.proxyFromEnvironment,
            "Use HTTPS_PROXY and NO_PROXY if proxy is empty. Loopback hosts are then reached directly."),
        .list(
            "no_proxy", \.noProxy, of: bypassForm,
            "Hosts to reach without the proxy. A domain includes its subdomains.", optional: true),
        .list(
            "trusted_proxies", \.trustedProxies, of: rangeForm,
            """
            Reverse proxies in front of the HTTP API. For their requests, limits and the audit log use the client \
            address in X-Forwarded-For.
            """, optional: true),
    ]

    private static let rangeForm = TextForm(description: "IP addresses or ranges like 10.0.0.0/8") {
        IPRange($0) != nil
    }

    private static let bypassForm = TextForm(description: "domains, IP addresses or ranges, or \"*\"") {
        $0 == "*" || IPRange($0) != nil || Endpoint.isHost(String($0.trimmingPrefix("*.")))
    }
}
