internal import CarillonConfiguration
internal import Codes
internal import Loops

/// Turns a single container's configuration into that of a cluster's node, by overriding settings with variables. The
/// file stays as it is, so a node keeps its own edits when it grows, and `docker exec` sees what the node sees.
struct ClusterOverrides {
    private static let anyNode: String = "CARILLON_THIS_NODE_"

    private let peers: ContainerPeers
    private let given: [String: String]
    private let node: String

    init(_ peers: ContainerPeers, _ environment: [String: String]) {
        let node: String = ContainerVariables.prefix("node", peers.own.name)
        var given: [String: String] = environment
        for (name, value) in environment where name.hasPrefix(Self.anyNode) {
            let own: String = node + name.dropFirst(Self.anyNode.count)
            given[name] = nil
            given[own] = environment[own] ?? value
        }
        self.peers = peers
        self.given = given
        self.node = node
    }

    /// All variables. Those that the user has set win.
    var environment: [String: String] {
        [mesh, simulator].reduce(given) { all, defaults in all.merging(defaults) { own, _ in own } }
    }

    /// Whether all nodes send to one simulator. With Google's key it only stands in for Apple, and each has its own.
    private var sharesSimulator: Bool {
        let variables = ContainerVariables(given)
        let names: [String] = (try? variables.names(meantFor: variables["CARILLON_APP"] ?? NewCluster().app)) ?? []
        return !names.contains { name in
            let key: String = name.hasSuffix("_FILE") ? String(name.dropLast("_FILE".count)) : name
            return key.hasSuffix("_KEY") && variables.hasRealKey(key)
        }
    }

    /// Variables that move plain HTTP from every interface to loopback, if no port mapping stands in front of it and
    /// the user has named no address.
    func confiningPlainHTTP(of settings: NodeSettings) -> [String: String] {
        var moved: [String: String] = [:]
        let listeners: [NodeSettings.Listener: String] = [
            .http: settings.httpCertificateFile, .phones: settings.phonesCertificateFile,
        ]
        for (listener, certificate) in listeners where certificate.isEmpty {
            let name: String = node + listener.rawValue.uppercased()
            guard given[name] == nil, let bound = Endpoint(settings.bound(listener)), bound.isWildcard else { continue }
            moved[name] = bound.at("127.0.0.1").description
        }
        return !moved.isEmpty && isOnHostNetwork ? moved : [:]
    }

    private var isOnHostNetwork: Bool {
        LocalAddresses.hasNetworkCard || (try? LocalAddresses.of(peers.own.control.host)) != nil
    }

    private var mesh: [String: String] {
        var bound = NodeSettings()
        bound.producers = "tcp://*:7701"
        bound.control = "tcp://*:7711"
        bound.data = "tcp://*:7721"
        let offset: Int = peers.own.control.port - ContainerPeers.controlPort
        return [
            "CARILLON_CLUSTER_VOTERS": peers.voters.map(\.name).joined(separator: ","),
            "CARILLON_CLUSTER_SEEDS": peers.others.map { "\($0.name)=\($0.control)" }.joined(separator: ","),
            "CARILLON_KEYS_SHARED_NODE_KEY": "cluster",
            node + "PRODUCERS": bound.producers, node + "CONTROL": bound.control, node + "DATA": bound.data,
            node + "ADVERTISE_HOST": peers.own.control.host,
            node + "ADVERTISE_AS": offset == 0 ? "" : bound.portsShifted(by: offset).joined(separator: ","),
        ]
    }

    /// The first voter runs the simulator for all.
    private var simulator: [String: String] {
        guard sharesSimulator else { return [:] }
        let first: ContainerPeers.Peer = peers.voters[0]
        let host: String = first.control.host
        guard first.name != peers.own.name else {
            let hasIPv6: Bool = (try? LocalAddresses.of("::")) != nil
            return ["CARILLON_SIMULATOR_HOST": hasIPv6 ? "::" : "0.0.0.0"]
        }
        return [
            "CARILLON_SIMULATOR_STARTS_WITH_NODE": "false", "CARILLON_ENVIRONMENT_SIMULATOR_SEND_HOST": host,
            "CARILLON_ENVIRONMENT_SIMULATOR_MANAGE_HOST": host, "CARILLON_NETWORK_NO_PROXY": host,
        ]
    }
}
