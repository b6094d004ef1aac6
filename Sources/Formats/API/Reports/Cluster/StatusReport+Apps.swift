/// Each app's requests to APNs and FCM, and its budget.
extension StatusReport {
    package struct App: TypedReport {
        package var name: String = ""
        package var environment: String?
        package var failingReason: String?
        package var refused: [Refused] = []
        package var lastReplaced: ReplacedConnection?
        package var metrics = MetricValues<APNsMetric>()

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("app", &name)
            fields.field("environment", &environment)
            fields.field("failing_reason", &failingReason)
            fields.field("refused", &refused)
            fields.field("last_replaced", &lastReplaced)
            metrics.code(&fields)
        }
    }

    package struct AndroidApp: TypedReport {
        package var name: String = ""
        package var project: String?
        package var failingReason: String?
        package var refused: [Refused] = []
        package var metrics = MetricValues<FCMMetric>()

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("app", &name)
            fields.field("project", &project)
            fields.field("failing_reason", &failingReason)
            fields.field("refused", &refused)
            metrics.code(&fields)
        }
    }

    package struct Refused: TypedReport {
        package var status: Int64 = 0
        package var reason: String = ""
        package var metrics = MetricValues<RefusalMetric>()

        package init() {}

        package init(status: Int64, reason: String, metrics: MetricValues<RefusalMetric>) {
            self.status = status
            self.reason = reason
            self.metrics = metrics
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("status", &status)
            fields.field("reason", &reason)
            metrics.code(&fields)
        }
    }

    package struct ReplacedConnection: TypedReport {
        package var connection: Int64 = 0
        package var reason: String = ""
        package var atMilliseconds: Int64 = 0

        package init() {}

        package init(connection: Int64, reason: String, atMilliseconds: Int64) {
            self.connection = connection
            self.reason = reason
            self.atMilliseconds = atMilliseconds
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("connection", &connection)
            fields.field("reason", &reason)
            fields.field("at_ms", &atMilliseconds)
        }
    }

    package struct Budget: TypedReport {
        package var app: String = ""
        /// The key that has sent the most pushes of priority 10 in its current hour.
        package var priority10Key: String?
        package var android: Quota?
        package var metrics = MetricValues<BudgetMetric>()

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("app", &app)
            fields.field("priority_10_key", &priority10Key)
            fields.field("android", &android)
            metrics.code(&fields)
        }
    }

    /// A Firebase project's quota, this node's share of it, and its current use.
    package struct Quota: TypedReport {
        package var project: String?
        package var perMinute: Int64?
        package var sharePerSecond: Int64?
        package var throttledPerSecond: Int64?
        package var limitPerSecond: Int64?
        package var usedPerSecond: Int64?
        package var waitingRequests: Int64?

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("project", &project)
            fields.field("per_minute", &perMinute)
            fields.field("share_per_second", &sharePerSecond)
            fields.field("throttled_per_second", &throttledPerSecond)
            fields.field("limit_per_second", &limitPerSecond)
            fields.field("used_per_second", &usedPerSecond)
            fields.field("waiting_requests", &waitingRequests)
        }
    }
}
