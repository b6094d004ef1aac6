internal import Loops

/// The validated settings from cluster.toml and the environment, with defaults for everything else.
///
/// After a successful `load`, these invariants hold:
/// - There is at least one app, and at least one node or `thisNode`.
/// - Each list of named sections is sorted by name. Only a reload changes that, by appending new apps to `apps`.
/// - Every app that a producer, admin or webhook names is in `apps`.
/// - Relative paths have been resolved against the directory of `file`, except in `phoneKeys`, which
///   `phoneKeyFiles(of:)` resolves.
package struct Settings: Sendable, Hashable {
    /// The format that this version reads: `config_version`.
    package static let version = 1

    /// The path of the configuration file, as the caller gave it.
    package var file = ""
    /// `[cluster]`.
    package var cluster = ClusterSettings()
    /// `[membership]`.
    package var membership = MembershipSettings()
    /// `[coordinator]`.
    package var coordinator = CoordinatorSection()
    /// `[keys]`.
    package var keys = KeySettings()
    /// The `[node.NAME]` sections, sorted by name. There is at least one, unless there is `thisNode`.
    package var nodes: [NodeSettings] = []
    /// `[this_node]`. It is also among `nodes` if the process has a node name without a section of its own.
    package var thisNode: NodeSettings?
    /// The `[app.NAME]` sections; at least one. An app's index here identifies it everywhere in the process.
    package var apps: [AppSettings] = []
    /// The `[environment.…]` sections: the APNs hosts of the simulator, sandbox and production.
    package var environments = EnvironmentTable()
    /// The `[producer.NAME]` sections, sorted by name.
    package var producers: [ProducerSettings] = []
    /// The `[admin.NAME]` sections, sorted by name.
    package var admins: [AdminSettings] = []
    /// The `[reader.NAME]` sections, sorted by name.
    package var readers: [ReaderSettings] = []
    /// `[delivery]`.
    package var delivery = DeliverySettings()
    /// `[network]`.
    package var network = NetworkSettings()
    /// The `[webhook.NAME]` sections, sorted by name, except those whose `url` is empty.
    package var webhooks: [WebhookSettings] = []
    /// `[budget.…]`.
    package var budgets = Budgets()
    /// `[limits]`.
    package var limits = LimitSettings()
    /// `[storage]`.
    package var storage = StorageSettings()
    /// `[log]`.
    package var log = LogSettings()
    /// `[simulator]`.
    package var simulator = SimulatorSection()
    /// `[demo]`.
    package var demo = DemoSettings()
    /// The credentials that variables give for sections of the extra configuration.
    package var furtherSecrets: [FurtherSecret] = []
    /// The secrets that were evidently not random when the settings were read.
    package var weakSecrets: [WeakSecret] = []

    /// Creates the default settings, which have no node and no app.
    package init() {}

    /// The node of this name.
    package func node(_ name: String) -> NodeSettings? { nodes.first { $0.name == name } }

    /// Presumed settings for each named seed that is not in `nodes`: a copy of this node's with the seed's name and
    /// address. Empty unless all nodes are configured alike, by `[this_node]` or by one section and a shared key.
    package var seedNodes: [NodeSettings] {
        let isAlike: Bool = nodes.count == 1 && !keys.sharedNodeKey.isEmpty
        guard let model = isAlike ? thisNode ?? nodes[0] : thisNode, let control = Endpoint(model.control) else {
            return []
        }
        return cluster.seedEndpoints.filter { node($0.name) == nil }.map { seed in
            var other: NodeSettings = model
            other.name = seed.name
            other.advertiseHost = seed.control.host
            other.advertiseAs = model.portsShifted(by: seed.control.port - control.port)
            return other
        }
    }

    /// The header of the section that configures `node`: `this_node` or `node.NAME`.
    func section(of node: NodeSettings) -> String { node.name == thisNode?.name ? "this_node" : "node.\(node.name)" }

    /// The names of the nodes that vote when the cluster is bootstrapped: the configured voters, or else every node.
    package var voters: [String] { cluster.voters.isEmpty ? nodes.map(\.name) : cluster.voters }

    /// Whether there is only one node, which then needs no mesh.
    package var isClusterOfOne: Bool { nodes.count == 1 && cluster.seeds.isEmpty }

    /// The index of the app of this name.
    package func appIndex(_ name: String) -> Int? { apps.firstIndex { $0.name == name } }

    /// The path of the node's secret certificate: its `secret_key_file`, or else the default in `keys.directory`.
    package func secretKeyFile(of node: NodeSettings) -> String {
        node.secretKeyFile.isEmpty ? keys.secretFile(.node, keys.nodeKeyName(node.name)) : node.secretKeyFile
    }
}

/// How to reach APNs in each of its environments.
package struct EnvironmentTable: Sendable, Hashable {
    private var simulator = EnvironmentSettings.preset(.simulator)
    private var sandbox = EnvironmentSettings.preset(.sandbox)
    private var production = EnvironmentSettings.preset(.production)

    /// Creates a table with each environment's default hosts and ports.
    package init() {}

    /// The settings of one environment.
    package subscript(environment: PushEnvironment) -> EnvironmentSettings {
        get {
            switch environment {
            case .simulator: simulator
            case .sandbox: sandbox
            case .production: production
            }
        }
        set {
            switch environment {
            case .simulator: simulator = newValue
            case .sandbox: sandbox = newValue
            case .production: production = newValue
            }
        }
    }
}
