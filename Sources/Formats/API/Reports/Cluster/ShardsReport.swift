/// The owner and the replicas of each shard, as one node knows them.
package struct ShardsReport: TypedReport {
    package struct Row: TypedReport, Equatable {
        package var shard: Int64 = 0
        package var epoch: Int64 = 0
        package var owner: String = ""
        /// The owner is the first.
        package var replicas: [String] = []
        /// The shard's state on the reporting node.
        package var state: String = ""

        package init() {}

        package init(shard: Int64, epoch: Int64, owner: String, replicas: [String], state: String) {
            self.shard = shard
            self.epoch = epoch
            self.owner = owner
            self.replicas = replicas
            self.state = state
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("shard", &shard)
            fields.field("epoch", &epoch)
            fields.field("owner", &owner)
            fields.field("replicas", &replicas)
            fields.field("state", &state)
        }
    }

    package var node: String?
    /// Whether the cluster has formed, and so has the hash seed that maps keys to shards.
    package var isSeedKnown: Bool = false
    /// The shard of the key that the query named.
    package var key: Row?
    package var shards: [Row]?
    /// Nil unless the node is the coordinator, which alone knows them.
    package var stuck: [StuckShards]?

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("seed_known", &isSeedKnown)
        fields.field("key", &key)
        fields.field("shards", &shards)
        fields.field("stuck", &stuck)
    }
}

/// Shards that cannot be served because the same replicas are missing, with the replicas that are left.
package struct StuckShards: TypedReport, Equatable {
    package var living: [String] = []
    package var missing: [String] = []
    package var shards: [Int64] = []

    package init() {}

    package init(shards: [Int64], living: [String], missing: [String]) {
        self.living = living
        self.missing = missing
        self.shards = shards
    }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("living", &living)
        fields.field("missing", &missing)
        fields.field("shards", &shards)
    }
}
