/// The cluster as one node sees it.
extension StatusReport {
    package struct Cluster: TypedReport {
        package var metrics = MetricValues<ClusterMetric>()
        package var conditions: [Condition] = []
        package var name: String?
        /// Empty until the node has joined a cluster.
        package var identity: String?
        package var node = Identity()
        package var coordinator: String?
        package var voters: [String] = []
        /// The nodes in the coordinator's state, including stopped ones, which `members` may omit.
        package var enrolled: [String] = []
        /// The nodes that must connect before a cluster forms. Nil once it has.
        package var founders: [String]?
        /// The release whose features are on, such as `0.10`. Nil until this node knows it.
        package var featureLevel: String?
        /// The members that keep the feature level from rising.
        package var levelHolders: [String]?
        package var rebalance: Rebalance?
        package var isSingle: Bool = false
        package var lease = MetricValues<LeaseMetric>()
        package var isHealthy: Bool?

        package init() {}

        /// Orders the nodes' views by age. One that reports no index counts as the oldest.
        package var recency: Int64 { metrics[.stateIndex] ?? 0 }

        package mutating func code(_ fields: inout ReportCoder) {
            metrics.code(&fields)
            fields.field("troubles", &conditions)
            fields.field("name", &name)
            fields.field("identity", &identity)
            fields.field("node", &node)
            fields.nullable("coordinator", &coordinator)
            fields.field("voters", &voters)
            fields.field("enrolled", &enrolled)
            fields.field("founders", &founders)
            fields.field("feature_level", &featureLevel)
            fields.field("level_held_by", &levelHolders)
            fields.field("rebalance", &rebalance)
            fields.field("is_single", &isSingle)
            fields.field("lease", &lease)
            fields.field("healthy", &isHealthy)
        }
    }

    package struct Condition: TypedReport {
        /// The ID of a health code, which this release may not know.
        package var codeID: String = ""
        package var about: String = ""
        package var text: String = ""
        package var action: String?
        package var isUnhealthy: Bool?

        package init() {}

        package init(codeID: String, about: String, text: String, action: String?, isUnhealthy: Bool?) {
            self.codeID = codeID
            self.about = about
            self.text = text
            self.action = action
            self.isUnhealthy = isUnhealthy
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("code", &codeID)
            fields.field("about", &about)
            fields.field("text", &text)
            fields.field("action", &action)
            fields.field("unhealthy", &isUnhealthy)
        }
    }

    package struct Identity: TypedReport {
        package var name: String = ""
        package var id: String?
        package var generation: Int64?
        package var zone: String = ""

        package init() {}

        package init(name: String, id: String?, generation: Int64?, zone: String) {
            self.name = name
            self.id = id
            self.generation = generation
            self.zone = zone
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("name", &name)
            fields.field("id", &id)
            fields.field("generation", &generation)
            fields.field("zone", &zone)
        }
    }

    /// Drains and planned moves of shards.
    package struct Rebalance: TypedReport {
        package var isPaused: Bool = false
        package var isCopying: Bool = false
        /// Whether a shard of this node is switching its owner or replicas right now.
        package var isSwitching: Bool = false
        package var hasRecentMoves: Bool = false
        package var draining: [String] = []
        package var drained: [String] = []
        /// The nodes that are fully drained and are not voters. The cluster is healthy without them.
        package var spare: [String] = []

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("is_paused", &isPaused)
            fields.field("is_copying", &isCopying)
            fields.field("is_switching", &isSwitching)
            fields.field("has_recent_moves", &hasRecentMoves)
            fields.field("draining", &draining)
            fields.field("drained", &drained)
            fields.field("spare", &spare)
        }
    }
}
