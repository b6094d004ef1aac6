package import Wire

/// The fields of the coordinator's placement report. Every release that answers the request writes all of them.
extension PlacementReport: TypedReport {
    package mutating func code(_ fields: inout ReportCoder) {
        var state: String = state
        fields.field("state", &state)
        isPaused = state == "paused"
        fields.field("dry_run", &isDryRun)
        fields.field("shards_remaining", &shardsRemaining)
        fields.field("replica_moves", &replicaMoves)
        fields.field("owner_moves", &ownerMoves)
        fields.field("obstacles", &obstacles)
        fields.field("nodes", &nodes)
    }
}

extension PlacementReport.Node: TypedReport {
    package init() { self.init(name: "") }

    package mutating func code(_ fields: inout ReportCoder) {
        var state: String = state
        var weight = Int(weight)
        fields.field("name", &name)
        fields.field("state", &state)
        fields.field("is_alive", &isAlive)
        fields.field("is_voter", &isVoter)
        fields.field("weight", &weight)
        fields.field("owned", &owned)
        fields.field("replicas", &replicas)
        fields.field("target_owned", &targetOwned)
        fields.field("target_replicas", &targetReplicas)
        isDrained = ["draining", "drained"].contains(state)
        self.weight = UInt16(clamping: weight)
    }
}
