internal import Codes
internal import Loops

/// Checks the nodes' endpoints, the voters and seeds, and the cluster's timing settings against each other.
struct NodeChecks {
    /// The maximum number of voters. More would only slow down the coordinator's Raft log.
    static let votersMax = 9

    let settings: Settings

    func run(_ reader: inout SettingsReader) {
        for (index, node) in settings.nodes.enumerated() {
            checkMesh(node, &reader)
            checkInsecure(node, &reader)
            checkTLS(
                "http", node.http, files: (node.httpCertificateFile, node.httpKeyFile),
                allowsPlain: node.httpUnencryptedForEveryone, of: node, &reader)
            checkTLS(
                "phones", node.phones, files: (node.phonesCertificateFile, node.phonesKeyFile),
                allowsPlain: node.phonesUnencryptedForEveryone, of: node, &reader)
            checkPorts(node, &reader)
            for earlier in settings.nodes.prefix(index) { check(node, against: earlier, &reader) }
        }
        checkVoters(&reader)
        checkSeeds(&reader)
        checkTimes(&reader)
    }

    // MARK: One node

    /// Checks that other nodes can reach this node's control and data endpoints.
    private func checkMesh(_ node: NodeSettings, _ reader: inout SettingsReader) {
        for (name, bound, advertised) in [
            ("control", node.control, node.advertisedControl), ("data", node.data, node.advertisedData),
        ] {
            let key = "\(settings.section(of: node)).\(name)"
            if bound.isEmpty {
                guard !settings.isClusterOfOne else { continue }
                reader.report(
                    .settingMissing,
                    "key '\(name)' is missing in [\(settings.section(of: node))]; a multi-node cluster needs it",
                    at: reader.knows(key) ? key : settings.section(of: node))
            } else if advertised == nil {
                reader.report(
                    .settingMissing,
                    "\(name): listens on every interface, so [\(settings.section(of: node))] needs advertise_host",
                    at: key)
            }
        }
        if let host = Endpoint("tcp://\(node.advertiseHost):1"), host.isWildcard {
            reader.report(
                .badValue, "advertise_host: '\(node.advertiseHost)' is a wildcard, not a reachable host",
                at: "\(settings.section(of: node)).advertise_host")
        }
    }

    /// Reports endpoints outside loopback if `insecure` is set without `insecure_for_everyone`. Without certificates,
    /// any client has the rights of an admin and a node.
    private func checkInsecure(_ node: NodeSettings, _ reader: inout SettingsReader) {
        guard settings.cluster.insecure, !settings.cluster.insecureForEveryone else { return }
        let all = [
            ("producers", node.producers), ("control", node.control), ("data", node.data), ("http", node.http),
        ]
        for (name, bound) in all {
            guard let endpoint = Endpoint(bound), !endpoint.isLoopback else { continue }
            reader.report(
                .conflictingSettings,
                "\(name): insecure = true gives admin rights to anyone who can reach \(bound); use certificates, "
                    + "or set insecure_for_everyone = true in [cluster]", at: "\(settings.section(of: node)).\(name)")
        }
    }

    /// Checks the TLS settings of the listener `name` (`http` or `phones`). Certificate and key must be set together.
    /// Outside loopback they are required unless `allowsPlain`, so that access tokens are not sent in the clear.
    private func checkTLS(
        _ name: String, _ bound: String, files paths: (certificate: String, key: String), allowsPlain: Bool,
        of node: NodeSettings, _ reader: inout SettingsReader
    ) {
        let section = settings.section(of: node)
        let files = [("\(name)_certificate_file", paths.certificate), ("\(name)_key_file", paths.key)]
        if let missing = files.first(where: \.1.isEmpty), let other = files.first(where: { !$0.1.isEmpty }) {
            reader.report(
                .settingMissing, "\(missing.0): is required with \(other.0)", at: "\(section).\(other.0)")
        }
        guard paths.certificate.isEmpty, !allowsPlain, Endpoint(bound)?.isLoopback == false else { return }
        reader.report(
            .conflictingSettings,
            "\(name): \(bound) is not on loopback, so tokens would travel unencrypted; set \(name)_certificate_file "
                + "and \(name)_key_file, or set \(name)_unencrypted_for_everyone = true", at: "\(section).\(name)")
    }

    /// Checks that each of the node's sockets has its own port.
    private func checkPorts(_ node: NodeSettings, _ reader: inout SettingsReader) {
        let sockets = Self.sockets(of: node)
        for (index, socket) in sockets.enumerated() {
            for earlier in sockets.prefix(index) where earlier.bound.port == socket.bound.port {
                reader.report(
                    .conflictingSettings, "\(socket.key): port \(socket.bound.port) is also used by \(earlier.key)",
                    at: "\(settings.section(of: node)).\(socket.key)")
            }
        }
    }

    // MARK: Two nodes

    private struct BoundSocket {
        let key: String
        let bound: Endpoint
        /// The advertised endpoint, or `bound` if there is none. Port conflicts between nodes are detected with this,
        /// because two machines may bind the same wildcard.
        let place: Endpoint
    }

    private static func sockets(of node: NodeSettings) -> [BoundSocket] {
        NodeSettings.Listener.allCases.compactMap { listener in
            Endpoint(node.bound(listener)).map {
                BoundSocket(key: listener.rawValue, bound: $0, place: node.advertised(listener) ?? $0)
            }
        }
    }

    private func check(_ node: NodeSettings, against earlier: NodeSettings, _ reader: inout SettingsReader) {
        let others = Self.sockets(of: earlier)
        for socket in Self.sockets(of: node) {
            for other in others where other.place == socket.place {
                reader.report(
                    .conflictingSettings, "\(socket.key): [\(settings.section(of: earlier))] binds the same endpoint",
                    at: "\(settings.section(of: node)).\(socket.key)")
            }
        }
        if node.dataDirectory == earlier.dataDirectory, Self.host(of: node) == Self.host(of: earlier) {
            reader.report(
                .conflictingSettings, "data_dir: [\(settings.section(of: earlier))] uses the same directory",
                at: "\(settings.section(of: node)).data_dir")
        }
    }

    /// The host at which peers reach a node; nil for loopback.
    private static func host(of node: NodeSettings) -> String? {
        node.advertisedControl.flatMap { $0.isLoopback ? nil : $0.host }
    }

    // MARK: All nodes

    private func checkVoters(_ reader: inout SettingsReader) {
        let known = settings.nodes.map(\.name) + settings.cluster.seedEndpoints.map(\.name)
        if settings.cluster.voters.isEmpty, settings.thisNode != nil || !settings.cluster.unnamedSeeds.isEmpty {
            let text = "voters: is required with [this_node] or an unnamed seed, so that all nodes form one cluster"
            reader.report(.settingMissing, text, at: "cluster")
        }
        let voters = settings.voters
        for (index, name) in voters.enumerated() {
            if !known.contains(name) {
                let guess = Suggestion.phrase(for: name, among: known)
                reader.report(
                    .danglingName, "voters: there is no section [node.\(name)]\(guess)", at: "cluster.voters")
            } else if voters.prefix(index).contains(name) {
                reader.report(.conflictingSettings, "voters: '\(name)' is listed twice", at: "cluster.voters")
            }
        }
        if voters.count > Self.votersMax {
            reader.report(
                .outOfRange, "voters: \(voters.count) exceeds the maximum of \(Self.votersMax)", at: "cluster.voters")
        } else if voters.count > 0 && voters.count % 2 == 0 {
            reader.warn(
                .evenVoters, "\(voters.count) voters tolerate no more failures than \(voters.count - 1)",
                at: "cluster.voters")
        }
    }

    private func checkSeeds(_ reader: inout SettingsReader) {
        if let seed = settings.cluster.unnamedSeeds.first, settings.keys.sharedNodeKey.isEmpty {
            reader.report(.badValue, "seeds: write NAME=\(seed), or set keys.shared_node_key", at: "cluster.seeds")
        }
        for seed in settings.cluster.seedEndpoints
        where settings.node(seed.name) != nil && seed.name != settings.thisNode?.name {
            reader.report(
                .conflictingSettings, "seeds: [node.\(seed.name)] is already in this file", at: "cluster.seeds")
        }
    }

    private func checkTimes(_ reader: inout SettingsReader) {
        let coordinator = settings.coordinator
        if coordinator.heartbeatMilliseconds * 3 > coordinator.electionMilliseconds {
            reader.report(
                .conflictingSettings, "heartbeat_ms: must be at most a third of election_ms",
                at: "coordinator.heartbeat_ms")
        }
        if coordinator.leaseHeartbeatMilliseconds * 3 > coordinator.leaseMilliseconds {
            reader.report(
                .conflictingSettings, "lease_heartbeat_ms: must be at most a third of lease_ms",
                at: "coordinator.lease_heartbeat_ms")
        }
        if settings.membership.ackTimeoutMilliseconds >= settings.membership.probeMilliseconds {
            reader.report(
                .conflictingSettings, "ack_timeout_ms: must be less than probe_ms", at: "membership.ack_timeout_ms")
        }
    }
}
