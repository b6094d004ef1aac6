/// The settings and credentials in effect on a node.
extension StatusReport {
    package struct Configuration: TypedReport {
        package var metrics = MetricValues<UnreadMetric>()
        package var sinceMilliseconds: Int64?
        package var needsRestart: [String] = []
        /// The settings that the node knows to differ on its peers.
        package var differing: [String] = []
        /// A hash of each section. A section that one node lacks is a difference.
        package var sections: ReportMap<String>?
        /// Single settings. One that a node does not report is no difference.
        package var values: ReportMap<String>?
        /// When the last reload was refused, if it was.
        package var refusedAtMilliseconds: Int64?
        package var errors: [ReportedFault]?

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            metrics.code(&fields)
            fields.field("since_ms", &sinceMilliseconds)
            fields.field("needs_restart", &needsRestart)
            fields.field("differing", &differing, omitting: [])
            fields.field("sections", &sections)
            fields.field("values", &values)
            fields.field("refused_at_ms", &refusedAtMilliseconds)
            fields.field("errors", &errors)
        }
    }

    package struct Credential: TypedReport, Hashable {
        /// The owner's section, such as `producer.server`.
        package var owner: String = ""
        /// A hash of the credential, with a key that only the nodes have.
        package var mark: String = ""
        package var isUnconfirmed: Bool = false

        package init() {}

        package init(owner: String, mark: String, isUnconfirmed: Bool = false) {
            self.owner = owner
            self.mark = mark
            self.isUnconfirmed = isUnconfirmed
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("owner", &owner)
            fields.field("mark", &mark)
            fields.field("unconfirmed", &isUnconfirmed, omitting: false)
        }
    }
}
