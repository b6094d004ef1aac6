package import Loops

/// `[node.NAME]`: one process of the cluster.
package struct NodeSettings: Sendable, Hashable {
    /// The sockets on which a node listens, by the names of their settings.
    package enum Listener: String, CaseIterable, Sendable {
        case producers, control, data, http, probes, phones
    }

    /// The node's name.
    package var name = ""
    /// Endpoint that the producers' socket binds.
    package var producers = "tcp://127.0.0.1:7701"
    /// The ZeroMQ endpoint for membership, elections and leases between nodes. May be empty in a one-node cluster.
    package var control = ""
    /// The ZeroMQ endpoint for replication and forwarded events between nodes. May be empty in a one-node cluster.
    package var data = ""
    /// Endpoint that the HTTP interface binds; empty: there is none.
    package var http = ""
    /// Certificate chain of the HTTP interface, PEM; empty: without TLS.
    package var httpCertificateFile = ""
    /// The path of the private key for `httpCertificateFile`.
    package var httpKeyFile = ""
    /// Allows HTTP without TLS on an endpoint that other machines can reach.
    package var httpUnencryptedForEveryone = false
    /// Endpoint of the phone listener; empty if there is none. Its TLS settings work like those of `http`.
    package var phones: String = ""
    package var phonesCertificateFile: String = ""
    package var phonesKeyFile: String = ""
    package var phonesUnencryptedForEveryone: Bool = false
    /// The endpoint that serves /live, /ready, /health and /metrics; empty if they are off.
    package var probes = ""
    /// Host under which others reach this node; empty: the host of the bound endpoints.
    package var advertiseHost = ""
    /// The listeners that others reach at another port or host, as `AdvertisedAddress` reads them.
    package var advertiseAs: [String] = []
    /// Directory of the node's database.
    package var dataDirectory = "data/n1"
    /// The node's failure domain, such as a rack or availability zone; empty if none is configured.
    package var zone = ""
    /// The node's share of the shards, relative to the weights of the other nodes. 0 assigns it none.
    package var weight = 100
    /// The path of the node's secret certificate; empty to use `node/NAME.key_secret` in `keys.directory`.
    package var secretKeyFile = ""
    /// How long the node keeps serving after SIGTERM while it reports that it is not ready.
    package var shutdownDelayMilliseconds: Int = 0

    /// Creates the default settings.
    package init() {}

    /// Where other nodes reach the control plane; nil if unset, or a wildcard without `advertiseHost`.
    package var advertisedControl: Endpoint? { advertised(.control) }
    /// Where other nodes reach the data plane; nil if unset, or a wildcard without `advertiseHost`.
    package var advertisedData: Endpoint? { advertised(.data) }
    /// Where remote producers and admins reach the node; nil for a wildcard without `advertiseHost`.
    package var advertisedProducers: Endpoint? { advertised(.producers) }
    /// Where remote callers reach the node over HTTP; nil if unset, or a wildcard without `advertiseHost`.
    package var advertisedHTTP: Endpoint? { advertised(.http) }

    /// The endpoint that `listener` binds; empty if it is off.
    package func bound(_ listener: Listener) -> String {
        switch listener {
        case .producers: producers
        case .control: control
        case .data: data
        case .http: http
        case .probes: probes
        case .phones: phones
        }
    }

    /// The endpoint at which others reach `listener`. Nil if it is off, or binds a wildcard and advertises no host.
    package func advertised(_ listener: Listener) -> Endpoint? {
        guard var endpoint = Endpoint(bound(listener)) else { return nil }
        let mapped: AdvertisedAddress? = advertiseAs.compactMap(AdvertisedAddress.init).last { $0.listener == listener }
        endpoint.port = mapped?.port ?? endpoint.port
        let host: String = mapped?.host ?? advertiseHost
        if !host.isEmpty { return endpoint.at(host) }
        return endpoint.isWildcard ? nil : endpoint
    }

    /// The value of `advertise_as` for a node whose ZeroMQ ports are all mapped to ones that are `offset` higher.
    package func portsShifted(by offset: Int) -> [String] {
        [Listener.producers, .control, .data].compactMap { listener in
            Endpoint(bound(listener)).map { "\(listener.rawValue)=\($0.port + offset)" }
        }
    }

    /// Whether `text` may stand in `[node.NAME]`.
    package static func isName(_ text: String) -> Bool { TextForm.isName(text) }
}

extension NodeSettings: NamedSection {
    static let fields: [Field<Self>] = [
        .text(
            "producers", \.producers, .endpoint,
            "ZeroMQ endpoint for producers and the CLI. tcp://*:7701 listens on every interface.", required: true),
        .text(
            "control", \.control, .optionalEndpoint,
            "Endpoint for membership, elections and leases between nodes. May be empty in a single-node cluster."),
        .text(
            "data", \.data, .optionalEndpoint,
            "Endpoint for replication and forwarded events. May be empty in a single-node cluster."),
        .text(
            "http", \.http, .optionalEndpoint,
            """
            Endpoint of the HTTP API (Docs/Protocol/HTTP.md) and the console. Clients need a token from `carillon keys \
            new --http`. Requires TLS unless it is on loopback. Empty turns it off.
            """),
        .path(
            "http_certificate_file", \.httpCertificateFile,
            "PEM certificate chain for HTTPS (TLS 1.2 or later), reloaded when it changes. Empty turns TLS off.",
            optional: true),
        .path("http_key_file", \.httpKeyFile, "PEM private key for http_certificate_file.", optional: true),
        .boolean(
            "http_unencrypted_for_everyone", \.httpUnencryptedForEveryone,
            """
            Allow plain HTTP on a non-loopback address, for use behind a proxy that terminates TLS. Anyone who can \
            read the traffic can read the tokens.
            """),
        .text(
            "phones", \.phones, .optionalEndpoint,
            """
            Endpoint at which phones register with a JWT (Docs/Protocol/Phones.md). Requires TLS unless it is on \
            loopback. Empty turns it off.
            """),
        .path(
            "phones_certificate_file", \.phonesCertificateFile,
            "PEM certificate chain of the phone listener, reloaded when it changes. Empty turns TLS off.",
            optional: true),
        .path("phones_key_file", \.phonesKeyFile, "PEM private key for phones_certificate_file.", optional: true),
        .boolean(
            "phones_unencrypted_for_everyone", \.phonesUnencryptedForEveryone,
            "Allow plain HTTP for phones on a non-loopback address, for use behind a proxy that terminates TLS."),
        .text(
            "probes", \.probes, .optionalEndpoint,
            """
            Endpoint for /live, /ready, /health and /metrics, without TLS or authentication. It exposes no user data. \
            Empty turns it off.
            """),
        .text(
            "advertise_host", \.advertiseHost, .optionalHost,
            """
            Host that other nodes and clients use to reach this node, resolved at each connection. Empty uses the host \
            of each endpoint. Required if those listen on * or 0.0.0.0.
            """),
        .list(
            "advertise_as", \.advertiseAs, of: .advertisedAddress,
            """
            Where others reach a listener whose port is mapped, such as "control=17711" or \
            "producers=push.example.com:7702". Without a host, `advertise_host` applies.
            """, optional: true),
        .path(
            "data_dir", \.dataDirectory, "Directory of the node's database. Nodes on one host need different ones.",
            required: true),
        .text(
            "zone", \.zone, .any,
            "Failure domain, such as a rack or availability zone. Replicas are spread across zones where possible."),
        .integer(
            "weight", \.weight, 0...1000,
            "This node's share of the shards, relative to the weights of other nodes. 0 assigns it none."),
        .path(
            "secret_key_file", \.secretKeyFile,
            "The node's secret certificate. Empty uses node/NAME.key_secret in `keys.directory`.", optional: true),
        .integer(
            "shutdown_delay_ms", \.shutdownDelayMilliseconds, 0...300_000,
            """
            How long the node keeps serving after SIGTERM, with /ready failing and HTTP keep-alive off. Set it above \
            the time that your load balancer needs to remove a node.
            """),
    ]
}
