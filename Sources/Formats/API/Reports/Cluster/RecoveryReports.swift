/// The response to `carillon shard recover`: the stuck shards whose loss the operator has accepted.
package struct LossReport: TypedReport {
    package var node: String = ""
    package var accepted: [StuckShards] = []

    package init() {}

    package init(node: String, accepted: [StuckShards]) {
        self.node = node
        self.accepted = accepted
    }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("accepted", &accepted)
    }
}

/// The response to `carillon node remove`.
package struct RemovalReport: TypedReport {
    package var node: String = ""
    package var removed: String = ""

    package init() {}

    package init(node: String, removed: String) {
        self.node = node
        self.removed = removed
    }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("removed", &removed)
    }
}
