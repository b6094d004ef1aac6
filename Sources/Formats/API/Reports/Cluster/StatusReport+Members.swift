/// The members of the cluster, and the replicas on them.
extension StatusReport {
    /// The voters that `members` omits, because no node has heard from them since the cluster restarted.
    package var unheardVoters: [String] {
        Set(cluster?.voters ?? []).subtracting(members.map(\.name)).sorted()
    }

    package struct Member: TypedReport {
        package var name: String = ""
        package var id: String?
        package var state: String?
        package var zone: String = ""
        package var weight: Int64?
        package var isDrained: Bool = false
        package var generation: Int64?
        package var version: String?
        package var meshProtocol: String?
        package var control: String = ""
        package var data: String = ""
        package var producers: String = ""
        package var owned: Int64?
        package var replicas: Int64?
        package var clockOffsetMilliseconds: Int64?
        package var roundTripMilliseconds: Int64?
        package var flapPenaltyMilliseconds: Int64?
        package var isVoter: Bool?
        package var isDraining: Bool = false
        package var isCutOff: Bool = false
        package var isStranded: Bool = false
        package var disk: String?

        package init() {}

        package var isAlive: Bool { state == "alive" }
        /// The state of the disk, if that is reported as bad.
        package var diskProblem: String? { disk == "ok" ? nil : disk }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("name", &name)
            fields.field("id", &id)
            fields.field("state", &state)
            fields.field("zone", &zone)
            fields.field("weight", &weight)
            fields.field("is_drained", &isDrained)
            fields.field("generation", &generation)
            fields.field("version", &version)
            fields.field("mesh_protocol", &meshProtocol)
            fields.field("control", &control)
            fields.field("data", &data)
            fields.field("producers", &producers)
            fields.field("owned", &owned)
            fields.field("copies", &replicas)
            fields.field("clock_offset_ms", &clockOffsetMilliseconds)
            fields.field("round_trip_ms", &roundTripMilliseconds)
            fields.field("flap_penalty_ms", &flapPenaltyMilliseconds)
            fields.field("is_voter", &isVoter)
            fields.field("is_draining", &isDraining)
            fields.field("is_cut_off", &isCutOff)
            fields.field("is_stranded", &isStranded)
            fields.field("disk", &disk)
        }
    }

    /// The replicas of the shards that the reporting node serves.
    package struct Replicas: TypedReport {
        package var metrics = MetricValues<ReplicaMetric>()
        /// The nodes whose replicas are not in sync.
        package var lacking: [NodeShards] = []
        /// The nodes without which shards would have too few replicas.
        package var needed: [NodeShards] = []
        /// Nil from a release that does not report on zones.
        package var neededZones: [ZoneShards]?

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            metrics.code(&fields)
            fields.field("lacking", &lacking)
            fields.field("needed", &needed)
            fields.field("needed_zones", &neededZones)
        }
    }

    package struct NodeShards: TypedReport {
        package var node: String = ""
        package var isRemoved: Bool = false
        package var shards: Int64 = 0

        package init() {}

        package init(node: String, isRemoved: Bool, shards: Int64) {
            self.node = node
            self.isRemoved = isRemoved
            self.shards = shards
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("node", &node)
            fields.field("is_removed", &isRemoved)
            fields.field("shards", &shards)
        }
    }

    package struct ZoneShards: TypedReport {
        package var zone: String = ""
        package var shards: Int64 = 0

        package init() {}

        package init(zone: String, shards: Int64) {
            self.zone = zone
            self.shards = shards
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("zone", &zone)
            fields.field("shards", &shards)
        }
    }
}
