/// `[node.NAME]`: one process of the cluster.
public struct NodeSettings: Sendable, Hashable {
    /// The node's name.
    public var name = ""
    /// Endpoint that the producers' socket binds.
    public var producers = "tcp://127.0.0.1:7701"
    /// Endpoint that the control plane of the mesh binds: membership, coordinator, leases. Empty: a cluster of one.
    public var control = ""
    /// Endpoint that the data plane of the mesh binds: copies and forwarded events. Empty: a cluster of one.
    public var data = ""
    /// Endpoint that the HTTP interface binds; empty: there is none.
    public var http = ""
    /// Certificate chain of the HTTP interface, PEM; empty: without TLS.
    public var httpCertificateFile = ""
    /// The private key of the HTTP certificate.
    public var httpKeyFile = ""
    /// Allows HTTP without TLS on an endpoint that other machines can reach.
    public var httpUnencryptedForEveryone = false
    /// Endpoint that probes and metrics bind; empty: there are none.
    public var probes = ""
    /// Host under which others reach this node; empty: the host of the bound endpoints.
    public var advertiseHost = ""
    /// Directory of the node's database.
    public var dataDirectory = "data/n1"
    /// Failure domain; empty when there is only one.
    public var zone = ""
    /// Share of the keys relative to other nodes, in per cent.
    public var weight = 100
    /// The node's secret certificate; empty: by convention in `[keys] directory`.
    public var secretKeyFile = ""

    /// With every default.
    public init() {}

    /// Where other nodes reach the control plane; nil if unset, or a wildcard without `advertiseHost`.
    public var advertisedControl: Endpoint? { advertised(control) }
    /// Where other nodes reach the data plane; nil if unset, or a wildcard without `advertiseHost`.
    public var advertisedData: Endpoint? { advertised(data) }
    /// Where remote producers and admins reach the node; nil for a wildcard without `advertiseHost`.
    public var advertisedProducers: Endpoint? { advertised(producers) }
    /// Where remote callers reach the node over HTTP; nil if unset, or a wildcard without `advertiseHost`.
    public var advertisedHTTP: Endpoint? { advertised(http) }

    /// The endpoint at which others reach a socket bound to `bound`.
    func advertised(_ bound: String) -> Endpoint? {
        guard let endpoint = Endpoint(bound) else { return nil }
        if !advertiseHost.isEmpty { return endpoint.at(advertiseHost) }
        return endpoint.isWildcard ? nil : endpoint
    }
}

extension NodeSettings: NamedSection {
    static let fields: [Field<Self>] = [
        .text(
            "producers", \.producers, .endpoint,
            "Where producers and admins connect. tcp://*:7701 listens on every interface.", required: true),
        .text(
            "control", \.control, .optionalEndpoint,
            """
            Where other nodes reach the control plane: who is alive, who coordinates, leases. Small messages that must \
            not wait behind others. Empty only for a cluster of one.
            """),
        .text(
            "data", \.data, .optionalEndpoint,
            "Where other nodes reach the data plane: copies and forwarded events. Empty only for a cluster of one."),
        .text(
            "http", \.http, .optionalEndpoint,
            """
            Where callers reach the node over HTTP (Docs/Protocol/HTTP.md), with a token of carillon keys new --http. \
            Other machines reach it only with TLS, see below. Empty: nowhere.
            """),
        .path(
            "http_certificate_file", \.httpCertificateFile,
            "Certificate chain of `http` in PEM, for TLS; it is read again when it changes. Empty: without TLS.",
            optional: true),
        .path("http_key_file", \.httpKeyFile, "The key of that certificate, in PEM.", optional: true),
        .boolean(
            "http_unencrypted_for_everyone", \.httpUnencryptedForEveryone,
            """
            Lets `http` go without TLS where other machines reach it: whoever listens on the network has the tokens. \
            For a node behind a proxy that ends TLS.
            """),
        .text(
            "probes", \.probes, .optionalEndpoint,
            """
            Where /live, /ready, /health and /metrics are asked, without TLS or token: kubelet and Prometheus come \
            from other machines. Nothing there names anybody. Empty: nowhere.
            """),
        .text(
            "advertise_host", \.advertiseHost, .optionalHost,
            """
            Host under which others reach this node; names are looked up again whenever a connection is made. Empty: \
            the host of the endpoints above. Needed when those listen on every interface (* or 0.0.0.0).
            """),
        .path(
            "data_dir", \.dataDirectory,
            "Directory of the node's database. Two nodes never share one; losing it loses this node's copies.",
            required: true),
        .text(
            "zone", \.zone, .any,
            "Failure domain, such as a rack or a machine. Copies of a key lie in different ones while enough are up."),
        .integer(
            "weight", \.weight, 0...1000,
            "Share of the keys that it takes relative to other nodes, in per cent; 0 takes none."),
        .path(
            "secret_key_file", \.secretKeyFile,
            "The node's secret certificate. Empty: node/NAME.key_secret in the directory of [keys].", optional: true),
    ]
}
