package import Loops

/// Which minor version of the mesh protocol a node speaks (Docs/Internals/Mesh.md 4).
package enum MeshProtocol: String, Sendable, CaseIterable {
    /// The highest version that this release supports.
    case current
    /// The version of the previous release, which lacks the features added since.
    case previous
}

/// Where a node keeps its event log.
package enum EventLogStorage: String, Sendable, CaseIterable {
    case memory, disk
    /// The same as `disk`.
    case auto
}

/// `[cluster]`: settings that all nodes share.
package struct ClusterSettings: Sendable, Hashable {
    /// The cluster's name in logs and metrics.
    package var name = "carillon"
    /// Names of the nodes that vote at bootstrap; empty: every node of the file.
    package var voters: [String] = []
    /// The maximum number of replicas of a shard.
    package var replicas = 3
    /// Control endpoints of nodes that are not in the file, as `NAME=ENDPOINT` or `ENDPOINT`.
    package var seeds: [String] = []
    /// The protocol version that this node uses with other nodes.
    package var meshProtocol = MeshProtocol.current
    /// Whether authentication is off, so that connections need no certificate or token.
    package var insecure = false
    /// Allows `insecure` on endpoints that other machines can reach.
    package var insecureForEveryone = false
    package var eventLog: EventLogStorage = .disk

    /// Creates the default settings.
    package init() {}

    /// The entries of `seeds` that have no `NAME=`. Any node may respond at such an endpoint, as behind a load
    /// balancer.
    package var unnamedSeeds: [Endpoint] { seeds.compactMap { Endpoint($0) } }

    /// The named seeds, parsed into name and control endpoint.
    package var seedEndpoints: [(name: String, control: Endpoint)] {
        seeds.compactMap { text in
            guard let sign = text.firstIndex(of: "="), let control = Endpoint(String(text[text.index(after: sign)...]))
            else { return nil }
            return (String(text[..<sign]), control)
        }
    }
}

extension ClusterSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .text(
            "name", \.name, .name,
            "Cluster name in logs and metrics. Nodes with a different cluster name cannot join."),
        .list(
            "voters", \.voters, of: .nodeName,
            """
            Nodes that elect the coordinator; empty means every node in this file. Three tolerate one failure, five \
            tolerate two. The first voter bootstraps the cluster once it reaches all other voters. A sole voter waits \
            until all other nodes and seeds report that they belong to no cluster. A voter added later votes once it \
            has joined.
            """, optional: true),
        .integer(
            "replicas", \.replicas, 1...7,
            """
            Replicas per shard, up to the number of nodes. An event is acknowledged when a majority has it on disk. \
            Three tolerate one failure, five tolerate two.
            """),
        .list(
            "seeds", \.seeds, of: .seed,
            """
            Control endpoints of nodes outside this file through which to join the cluster. With \
            `keys.shared_node_key`, a seed without a name may be a load balancer in front of all nodes.
            """,
            optional: true),
        .word(
            "mesh_protocol", \.meshProtocol,
            """
            Version of the node-to-node protocol. `previous` is that of 0.10: it keeps an upgrade from \
            completing, so that you can still roll back. Nodes may use different values.
            """),
        .word(
            "event_log", \.eventLog,
            "Where the event log is kept. `disk` uses up to 16 MiB in `data_dir`, and `auto` means the same."),
        .boolean(
            "insecure", \.insecure,
            """
            Turn off authentication, for use on loopback. Anyone who can connect has full admin and node rights, \
            including recovery that loses data. Logs a warning at every start.
            """),
        .boolean(
            "insecure_for_everyone", \.insecureForEveryone,
            "Allow `insecure` on non-loopback addresses. Anyone on the network then has admin rights."),
    ]
}
