extension Code {
    /// A host name could not be turned into addresses.
    public static let resolveFailed = Code(
        "CRL-H100", "resolve-failed", "The host name could not be resolved.",
        "Check the host name and this machine's DNS settings.", retryable: true, exit: .unavailable)
    /// No TCP connection.
    public static let connectFailed = Code(
        "CRL-H101", "connect-failed", "The TCP connection could not be opened.",
        "Check the host and port, and that the firewall allows outbound TCP to them.", retryable: true,
        exit: .unavailable)
    /// The TLS handshake failed for a reason without a code of its own.
    public static let tlsFailed = Code(
        "CRL-H102", "tls-failed", "The TLS handshake failed.",
        "Check the host and port. Both sides need TLS 1.2 or later.", retryable: true, exit: .unavailable)
    /// The server's certificate does not chain to a trusted authority.
    public static let unknownAuthority = Code(
        "CRL-H103", "unknown-authority", "The server's certificate was not issued by a trusted authority.",
        "Install the ca-certificates package or set ca_file. Check whether a proxy intercepts TLS.", exit: .unavailable)
    /// The server's certificate is for another name.
    public static let wrongServerName = Code(
        "CRL-H104", "wrong-server-name", "The server's certificate does not match the host name.",
        "Correct the host or server_name in [environment.NAME].", exit: .unavailable)
    /// The server's certificate is outside its validity period.
    public static let serverCertificateExpired = Code(
        "CRL-H105", "server-certificate-expired", "The server's certificate has expired or is not valid yet.",
        "Check this machine's clock, then the server's certificate.", exit: .unavailable)
    /// The server's certificate was refused for another reason.
    public static let serverCertificateRefused = Code(
        "CRL-H106", "server-certificate-refused", "The server's certificate failed verification.",
        "Inspect the certificate chain with openssl s_client.", exit: .unavailable)
    /// ALPN did not negotiate h2.
    public static let noHTTP2 = Code(
        "CRL-H107", "no-http2", "The peer does not offer HTTP/2 (ALPN h2).",
        "Check the host and port, and whether a proxy terminates TLS.", exit: .unavailable)
    /// The peer closed or reset the connection.
    public static let connectionLost = Code(
        "CRL-H108", "connection-lost", "The connection was lost.", "No action is needed: the node reconnects.",
        retryable: true, exit: .unavailable)
    /// The peer broke the HTTP/2 rules.
    public static let protocolViolation = Code(
        "CRL-H109", "protocol-violation", "The peer violated the HTTP/2 protocol.",
        "Check the host and port, and any proxy on the route.", retryable: true, exit: .unavailable)
    /// A certificate, key or CA file cannot be used.
    public static let tlsSettings = Code(
        "CRL-H110", "tls-settings", "A certificate, key or CA file cannot be used.",
        "Check that the file exists and is PEM, and that the key matches the certificate.", exit: .config)
    /// A port cannot be listened on.
    public static let listenFailed = Code(
        "CRL-H111", "listen-failed", "Cannot listen on the port.",
        "Choose a free port, or stop the process that uses it.", exit: .unavailable)
    /// The peer refused our certificate, or wants one.
    public static let clientCertificateRefused = Code(
        "CRL-H112", "client-certificate-refused", "The peer rejected the client certificate or requires one.",
        "Renew the certificate, or authenticate with a provider key (.p8).", exit: .permission)
    /// A certificate could not be made.
    public static let issueFailed = Code(
        "CRL-H113", "issue-failed", "A certificate could not be created.",
        "Check the host names and the OpenSSL error in the message.", exit: .internalError)
    /// The outbound proxy cannot be resolved or connected to.
    public static let proxyUnreachable = Code(
        "CRL-H114", "proxy-unreachable", "The proxy cannot be reached.",
        "Check that the proxy is running, and its host and port in network.proxy or HTTPS_PROXY.", retryable: true,
        exit: .unavailable)
    /// The outbound proxy responded with 407 or 401.
    public static let proxyAuthentication = Code(
        "CRL-H115", "proxy-authentication", "The proxy requires valid credentials.",
        "Set CARILLON_NETWORK_PROXY_CREDENTIALS to USER:PASSWORD. The proxy must offer Basic authentication.",
        retryable: true, exit: .permission)
    /// The outbound proxy did not open the tunnel.
    public static let proxyRefused = Code(
        "CRL-H116", "proxy-refused", "The proxy did not open a tunnel to APNs.",
        "Check the proxy's log. It must allow CONNECT to APNs on port 443, and on 2195 or 2196 for channels.",
        retryable: true, exit: .unavailable)
    /// No network interface has the address that a listener is to bind.
    public static let addressMissing = Code(
        "CRL-H117", "address-missing", "This machine does not have the address to listen on.",
        "Use one of its own addresses. Behind NAT or in a container, listen on * and set advertise_host.",
        retryable: true, exit: .unavailable)

    /// The codes of area H: HTTP/2 and TLS.
    static let transportCodes: [Code] = [
        resolveFailed, connectFailed, tlsFailed, unknownAuthority, wrongServerName, serverCertificateExpired,
        serverCertificateRefused, noHTTP2, connectionLost, protocolViolation, tlsSettings, listenFailed,
        clientCertificateRefused, issueFailed, proxyUnreachable, proxyAuthentication, proxyRefused,
        addressMissing,
    ]
}
