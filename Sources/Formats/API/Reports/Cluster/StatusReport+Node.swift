/// The metrics of a node's own parts.
extension StatusReport {
    package struct Mesh: TypedReport {
        package var metrics = MetricValues<UnreadMetric>()
        package var control: MetricValues<UnreadMetric>?
        package var data: MetricValues<UnreadMetric>?
        package var pings = MetricValues<PingMetric>()
        package var refused: [Named] = []

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            metrics.code(&fields)
            fields.field("control", &control)
            fields.field("data", &data)
            fields.field("pings", &pings)
            fields.field("refused", &refused)
        }
    }

    package struct Stages: TypedReport {
        package var ingest = MetricValues<IngestMetric>()
        package var route = MetricValues<RouteMetric>()
        package var replicate = MetricValues<ReplicateMetric>()
        package var admit = MetricValues<AdmitMetric>()
        package var dispatch = MetricValues<DispatchMetric>()
        package var settle = Settle()

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("ingest", &ingest)
            fields.field("route", &route)
            fields.field("replicate", &replicate)
            fields.field("admit", &admit)
            fields.field("dispatch", &dispatch)
            fields.field("settle", &settle)
        }
    }

    package struct Settle: TypedReport {
        package var metrics = MetricValues<SettleMetric>()
        package var startsByType: [Starts] = []

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            metrics.code(&fields)
            fields.field("starts_by_type", &startsByType)
        }
    }

    package struct Starts: TypedReport {
        package var app: String = ""
        package var type: String = ""
        package var metrics = MetricValues<StartMetric>()

        package init() {}

        package init(app: String, type: String, metrics: MetricValues<StartMetric>) {
            self.app = app
            self.type = type
            self.metrics = metrics
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("app", &app)
            fields.field("type", &type)
            metrics.code(&fields)
        }
    }

    package struct Store: TypedReport {
        package var metrics = MetricValues<UnreadMetric>()
        package var disk: String?
        package var diskSinceMilliseconds: Int64?

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            metrics.code(&fields)
            fields.field("disk", &disk)
            fields.field("disk_since_ms", &diskSinceMilliseconds)
        }
    }

    /// A producer, peer, webhook or listener.
    package struct Named: TypedReport {
        package var name: String = ""
        package var metrics = MetricValues<UnreadMetric>()

        package init() {}

        package init(name: String, metrics: MetricValues<UnreadMetric>) {
            self.name = name
            self.metrics = metrics
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("name", &name)
            metrics.code(&fields)
        }
    }

    package struct Limit: TypedReport {
        package var name: String = ""
        package var holder: String = ""
        package var metrics = MetricValues<UnreadMetric>()

        package init() {}

        package init(name: String, holder: String, metrics: MetricValues<UnreadMetric>) {
            self.name = name
            self.holder = holder
            self.metrics = metrics
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("name", &name)
            fields.field("holder", &holder)
            metrics.code(&fields)
        }
    }
}
