/// One node's status, as `carillon status` shows it. Fields may be added but never removed.
package struct StatusReport: TypedReport {
    package var format: Int?
    package var node: String?
    /// How many nodes the configuration lists.
    package var nodeCount: Int?
    package var note: String?
    package var version: String?
    package var phase: String?
    package var timeMilliseconds: Int64?
    package var uptimeMilliseconds: Int64?
    package var metrics = MetricValues<NodeMetric>()
    package var configuration = Configuration()
    /// By the kind of credential.
    package var credentials = ReportMap<[Credential]>()
    package var cluster: Cluster?
    package var members: [Member] = []
    package var shards = MetricValues<ShardMetric>()
    package var replicas = Replicas()
    package var mesh = Mesh()
    package var stages = Stages()
    package var store = Store()
    package var apps: [App] = []
    package var android: [AndroidApp]?
    package var budgets: [Budget]?
    package var producers: [Named] = []
    package var webhooks: [Named] = []
    package var listeners: [Named] = []
    package var limits: [Limit] = []
    package var eventLog = MetricValues<UnreadMetric>()
    package var process = MetricValues<ProcessMetric>()
    package var memory = MetricValues<MemoryMetric>()

    package init() {}

    package var isRunning: Bool { phase == "running" }

    /// The member of that name. After the loss of a disk its former identity is listed too, so a live one is preferred.
    package func member(named name: String) -> Member? {
        members.first { $0.name == name && $0.isAlive } ?? members.first { $0.name == name }
    }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("format", &format)
        fields.field("node", &node)
        fields.field("nodes", &nodeCount)
        fields.field("note", &note)
        fields.field("version", &version)
        fields.field("phase", &phase)
        fields.field("time_ms", &timeMilliseconds)
        fields.field("uptime_ms", &uptimeMilliseconds)
        metrics.code(&fields)
        fields.field("configuration", &configuration)
        fields.field("credentials", &credentials)
        fields.field("cluster", &cluster)
        fields.field("members", &members)
        fields.field("shards", &shards)
        fields.field("copies", &replicas)
        fields.field("mesh", &mesh)
        fields.field("stages", &stages)
        fields.field("store", &store)
        fields.field("apps", &apps)
        fields.field("android", &android)
        fields.field("budgets", &budgets)
        fields.field("producers", &producers)
        fields.field("webhooks", &webhooks)
        fields.field("listeners", &listeners)
        fields.field("limits", &limits)
        fields.field("event_log", &eventLog)
        fields.field("process", &process)
        fields.field("memory", &memory)
    }
}
