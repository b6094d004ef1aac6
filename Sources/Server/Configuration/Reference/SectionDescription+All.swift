extension SectionDescription {
    /// Every section of the configuration file, in the order of the settings reference and of `config default`.
    static let all: [SectionDescription] = [
        .plain(
            "cluster", ClusterSettings(), "Settings shared by all nodes.",
            values: ["voters": .list(["n1", "n2", "n3"])]),
        .plain("keys", KeySettings(), "Location of CURVE certificates and HTTP token hashes."),
        .named(
            "node", NodeSettings.self,
            """
            One node, selected with `carillon node --name NAME`. All nodes can share one file. The name is used in \
            logs and certificates; the node's identity is stored in its data directory. A node without a section \
            takes these settings from [this_node], or from variables such as CARILLON_THIS_NODE_ZONE that override it.
            """, example: "n1", values: nodeExample(1)),
        .named(
            "app", AppSettings.self, "A bundle ID in one APNs environment, with its credentials.", example: "cricket",
            values: [
                "bundle_id": .text("com.example.cricket"), "environment": .text("simulator"),
                "team_id": .text("SIMTEAM001"), "key_id": .text("SIMKEY0001"),
                "key_file": .text("data/simulator/AuthKey_SIMKEY0001.p8"),
            ]),
        .plain(
            "environment.simulator", EnvironmentSettings.preset(.simulator),
            "Endpoints of Carillon's APNs simulator."),
        .plain(
            "environment.sandbox", EnvironmentSettings.preset(.sandbox),
            "Endpoints of Apple's development environment. The defaults rarely need changing.",
            style: .like("environment.simulator")),
        .plain(
            "environment.production", EnvironmentSettings.preset(.production),
            "Endpoints of Apple's production environment. The defaults rarely need changing.",
            style: .like("environment.simulator")),
        .named(
            "producer", ProducerSettings.self, "Rights and limits of the producer with certificate or token NAME.",
            example: "scores",
            values: [
                "apps": .list(["cricket"]), "prefixes": .list(["match/"]), "devices": .list([""]),
                "starts": .list([""]), "topics": .list([""]),
            ]),
        .named(
            "admin", AdminSettings.self, "Rights of the admin with certificate or token NAME.", example: "ops",
            values: [:]),
        .named(
            "reader", ReaderSettings.self,
            "Rights of the reader with certificate or token NAME. A reader without a section sees no payloads.",
            example: "wall", values: [:]),
        .plain("delivery", DeliverySettings(), "Connections to APNs, timeouts and pacing."),
        .plain("network", NetworkSettings(), "Proxies toward APNs and in front of the HTTP API."),
        .named(
            "webhook", WebhookSettings.self,
            "A receiver of failed events, dead tokens and dismissals (Docs/Webhooks.md).", example: "backend",
            values: [:]),
        .plain("budget.app", Budgets().app, "Rate limit for all pushes of one app."),
        .plain(
            "budget.channel_stored", Budgets().channelStored,
            "Rate limit per channel that stores its most recent message.", style: .like("budget.app"),
            fields: BudgetSettings.channelFields),
        .plain(
            "budget.channel_unstored", Budgets().channelUnstored,
            "Rate limit per channel that stores no message. Apple gives these a higher, unpublished budget.",
            style: .like("budget.app"),
            fields: BudgetSettings.channelFields),
        .plain("limits", LimitSettings(), "Resource limits of a node."),
        .plain("membership", MembershipSettings(), "Failure detection and gossip."),
        .plain("coordinator", CoordinatorSection(), "Elections, leases and rebalancing."),
        .plain("storage", StorageSettings(), "The node's database. Acknowledged events are always on disk."),
        .plain("log", LogSettings(), "Logging to stderr."),
        .plain("simulator", SimulatorSection(), "The APNs simulator, `carillon apns-simulator`."),
        .plain("demo", DemoSettings(), "The size of `carillon demo`."),
    ]
    /// The example settings that `carillon config default` prints for the node `n<number>`; `number` counts from 1.
    static func nodeExample(_ number: Int) -> [String: FieldValue] {
        let zones = Array("abcdefghi")
        return [
            "producers": .text("tcp://127.0.0.1:770\(number)"), "control": .text("tcp://127.0.0.1:771\(number)"),
            "data": .text("tcp://127.0.0.1:772\(number)"), "http": .text("tcp://127.0.0.1:778\(number)"),
            "probes": .text("tcp://127.0.0.1:779\(number)"), "data_dir": .text("data/n\(number)"),
            "zone": .text(String(zones[(number - 1) % zones.count])),
        ]
    }
}
