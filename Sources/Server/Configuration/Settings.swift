/// The validated settings from cluster.toml and the environment, with defaults for everything else.
///
/// After a successful `load`, these invariants hold:
/// - There is at least one app, and at least one node or `thisNode`.
/// - Each list of named sections is sorted by name. Only a reload changes that, by appending new apps to `apps`.
/// - Every app that a producer, admin or webhook names is in `apps`.
/// - Relative paths have been resolved against the directory of `file`, except in `phoneKeys`, which
///   `phoneKeyFiles(of:)` resolves.
public struct Settings: Sendable, Hashable {
    /// The format that this version reads: `config_version`.
    public static let version = 1

    /// The path of the configuration file, as the caller gave it.
    public var file = ""
    /// `[cluster]`.
    public var cluster = ClusterSettings()
    /// `[membership]`.
    public var membership = MembershipSettings()
    /// `[coordinator]`.
    public var coordinator = CoordinatorSettings()
    /// `[keys]`.
    public var keys = KeySettings()
    /// `[node.NAME]`, by name; at least one, unless there is `thisNode`.
    public var nodes: [NodeSettings] = []
    /// `[this_node]`. It is also among `nodes` if the process has a node name without a section of its own.
    public var thisNode: NodeSettings?
    /// `[app.NAME]`, by name; at least one. An app's index here is its index everywhere in the process.
    public var apps: [AppSettings] = []
    /// `[environment.…]`; every environment has one.
    public var environments = EnvironmentTable()
    /// `[producer.NAME]`, by name.
    public var producers: [ProducerSettings] = []
    /// `[admin.NAME]`, by name.
    public var admins: [AdminSettings] = []
    /// `[reader.NAME]`, by name.
    public var readers: [ReaderSettings] = []
    /// `[delivery]`.
    public var delivery = DeliverySettings()
    /// `[network]`.
    package var network: NetworkSettings = NetworkSettings()
    /// `[webhook.NAME]`, by name, without those that are off.
    package var webhooks: [WebhookSettings] = []
    /// `[budget.…]`.
    public var budgets = Budgets()
    /// `[limits]`.
    public var limits = LimitSettings()
    /// `[storage]`.
    public var storage = StorageSettings()
    /// `[log]`.
    public var log = LogSettings()
    /// `[simulator]`.
    public var simulator = SimulatorSettings()
    /// `[demo]`.
    public var demo = DemoSettings()

    /// Creates the default settings, which have no node and no app.
    public init() {}

    /// The node of this name.
    public func node(_ name: String) -> NodeSettings? { nodes.first { $0.name == name } }

    /// The other named seeds, assuming that they use the ports of `[this_node]`; empty without that section.
    public var seedNodes: [NodeSettings] {
        cluster.seedEndpoints.compactMap { seed in
            guard var other = thisNode, node(seed.name) == nil else { return nil }
            (other.name, other.advertiseHost) = (seed.name, seed.control.host)
            return other
        }
    }

    /// The section that configures a node.
    func section(of node: NodeSettings) -> String { node.name == thisNode?.name ? "this_node" : "node.\(node.name)" }

    /// The names of the nodes that vote when the cluster is bootstrapped: the configured voters, or else every node.
    public var voters: [String] { cluster.voters.isEmpty ? nodes.map(\.name) : cluster.voters }

    /// Whether there is only one node, which then needs no mesh.
    public var isClusterOfOne: Bool { nodes.count == 1 && cluster.seeds.isEmpty }

    /// The index of the app of this name.
    public func appIndex(_ name: String) -> Int? { apps.firstIndex { $0.name == name } }

    /// The node's secret certificate: as configured, or by convention.
    public func secretKeyFile(of node: NodeSettings) -> String {
        node.secretKeyFile.isEmpty ? keys.secretFile(.node, keys.nodeKeyName(node.name)) : node.secretKeyFile
    }
}

/// How to reach APNs in each of its environments.
public struct EnvironmentTable: Sendable, Hashable {
    private var simulator = EnvironmentSettings.preset(.simulator)
    private var sandbox = EnvironmentSettings.preset(.sandbox)
    private var production = EnvironmentSettings.preset(.production)

    /// With the presets.
    public init() {}

    /// The settings of one environment.
    public subscript(environment: PushEnvironment) -> EnvironmentSettings {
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
