/// The response to a `phone` query: all that one node knows about a token, user, device or key.
package struct SearchReport: TypedReport {
    /// A card, token or start that the search has found.
    package struct Match: TypedReport {
        package var app: String = ""
        /// Nil for a token of the device itself, such as a push-to-start token.
        package var key: KeyReport?
        package var card: CardReport?
        package var isLeftToApp: Bool = false
        package var token: TokenReport?
        package var start: StartReport?

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("app", &app)
            fields.field("name", &key)
            fields.field("card", &card)
            fields.field("is_left_to_app", &isLeftToApp, omitting: false)
            fields.field("token", &token)
            fields.field("start", &start)
        }
    }

    /// A start that names a user or device that is not registered.
    package struct UnregisteredStart: TypedReport {
        package var recipient = RecipientReport()
        package var cancelledAt: Int64?
        package var key = KeyReport()

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            recipient.code(&fields)
            fields.field("cancelled_at_ms", &cancelledAt)
            fields.field("name", &key)
        }
    }

    package var node: String = ""
    package var time: Int64 = 0
    package var isWhole: Bool = false
    /// A node searches only the shards that it serves, so the reader must see whether any were left out.
    package var shards: MetricValues<ShardMetric>?
    package var keys: [KeyReport] = []
    package var devices: [ProfileReport] = []
    /// Topics in use whose names resemble those that `devices` follow.
    package var similarTopics: [TopicReport] = []
    package var refusals: [RefusalReport] = []
    package var matches: [Match] = []
    package var unregistered: [UnregisteredStart] = []

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("time_ms", &time)
        fields.field("is_whole", &isWhole)
        fields.field("shards", &shards)
        fields.field("names", &keys)
        fields.field("devices", &devices)
        fields.field("topics_in_use", &similarTopics)
        fields.field("refusals", &refusals)
        fields.field("found", &matches)
        fields.field("unregistered", &unregistered)
    }
}
