/// A node's earliest scheduled starts.
package struct ScheduleReport: ListReport {
    /// A start that is not due yet.
    package struct Start: TypedReport {
        package var app: String = ""
        package var name: String = ""
        package var eventID: String = ""
        package var dueAt: Int64 = 0
        /// How many topics and recipients it names. Only the first are listed.
        package var targetCount: Int64 = 0
        package var topics: [TopicReport] = []
        package var recipients: [RecipientReport] = []

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("app", &app)
            fields.field("name", &name)
            fields.field("event_id", &eventID)
            fields.field("due_at_ms", &dueAt)
            fields.field("target_count", &targetCount)
            fields.field("topics", &topics)
            fields.field("recipients", &recipients)
        }
    }

    package var node: String = ""
    package var list: String?
    package var total: Int64?
    package var isWhole: Bool = true
    package var starts: [Start] = []

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("list", &list)
        fields.field("known", &total)
        fields.field("is_whole", &isWhole)
        fields.field("starts", &starts)
    }
}
