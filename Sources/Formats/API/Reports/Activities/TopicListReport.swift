/// The most followed topics, and those of a node's running and scheduled activities.
package struct TopicListReport: ListReport {
    /// The most that `topics` has, besides those that match a search exactly.
    package static let topicsMax: Int = 50

    package var node: String = ""
    package var list: String?
    package var topics: [TopicReport] = []
    package var next: Int?
    package var total: Int64?
    package var uses: [TopicReport] = []
    package var isWhole: Bool = true

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("list", &list)
        fields.field("topics", &topics)
        fields.field("next", &next)
        fields.field("known", &total)
        fields.field("topics_in_use", &uses)
        fields.field("is_whole", &isWhole)
    }
}

/// A topic, or its use by one activity.
package struct TopicReport: TypedReport {
    package var app: String = ""
    package var name: String = ""
    package var followerCount: Int64?
    package var activity: String = ""
    package var followers: [RecipientReport]?
    /// Set in `SearchReport.similarTopics`. The pages of 0.10 show only such entries.
    package var isMisspelled: Bool = false

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("app", &app)
        fields.field("topic", &name)
        fields.field("follower_count", &followerCount)
        fields.field("activity", &activity, omitting: "")
        fields.field("followers", &followers)
        fields.field("is_misspelled", &isMisspelled, omitting: false)
    }
}
