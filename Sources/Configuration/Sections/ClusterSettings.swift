/// Which minor version of the mesh protocol a node speaks (Docs/Protocol/Mesh.md 4).
public enum MeshProtocol: String, Sendable, CaseIterable {
    /// The highest that the program knows.
    case current
    /// The one before it.
    case previous
}

/// `[cluster]`: settings that all nodes share.
public struct ClusterSettings: Sendable, Hashable {
    /// What logs and metrics call this cluster.
    public var name = "carillon"
    /// Names of the nodes that vote at bootstrap; empty: every node of the file.
    public var voters: [String] = []
    /// Most copies of a key.
    public var replicas = 3
    /// Control endpoints of nodes that are not in the file, as `NAME=ENDPOINT`.
    public var seeds: [String] = []
    /// What the node speaks to other nodes.
    public var meshProtocol = MeshProtocol.current
    /// Sockets take connections without certificates.
    public var insecure = false
    /// Allows `insecure` on endpoints that other machines can reach.
    public var insecureForEveryone = false

    /// With every default.
    public init() {}

    /// The seeds, parsed into name and control endpoint.
    public var seedEndpoints: [(name: String, control: Endpoint)] {
        seeds.compactMap { text in
            guard let sign = text.firstIndex(of: "="), let control = Endpoint(String(text[text.index(after: sign)...]))
            else { return nil }
            return (String(text[..<sign]), control)
        }
    }
}

extension ClusterSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .text("name", \.name, .name, "What logs and metrics call this cluster; nodes of another name are not let in."),
        .list(
            "voters", \.voters, of: .nodeName,
            """
            Nodes that elect the coordinator. The first of them makes the cluster, as soon as it sees all others; a \
            lone one as soon as all other nodes and seeds have said that they belong to none. Who is added later votes \
            once it has joined. Empty: every node of this file. Three survive the loss of one, five of two.
            """, optional: true),
        .integer(
            "replicas", \.replicas, 1...7,
            """
            Copies of each key where there are so many nodes. An event is acknowledged when a majority of them is on \
            disk: two of three, three of five. Three go on after the loss of one, five of two.
            """),
        .list(
            "seeds", \.seeds, of: .seed,
            "Control endpoints of nodes that are not in this file, through which it can also be joined.",
            optional: true),
        .word(
            "mesh_protocol", \.meshProtocol,
            """
            Which version of the protocol between nodes this node speaks. With `previous` it neither sends nor reads \
            what the newest version has added. Nodes may differ in this, and an upgrade does not need it.
            """),
        .boolean(
            "insecure", \.insecure,
            """
            Take connections without certificates. Anyone who reaches a port may then do everything that admins and \
            nodes may, also accept that data is lost; every start warns. For endpoints on loopback.
            """),
        .boolean(
            "insecure_for_everyone", \.insecureForEveryone,
            "Lets `insecure` hold where other machines reach the endpoint: whoever is on the network is an admin."),
    ]
}
