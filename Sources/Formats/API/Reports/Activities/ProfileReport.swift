/// A device in the registry.
package struct ProfileReport: TypedReport {
    /// A topic that the device follows.
    package struct Topic: TypedReport {
        package var name: String = ""
        package var isMuted: Bool = false

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("topic", &name)
            fields.field("muted", &isMuted, omitting: false)
        }
    }

    package var app: String = ""
    package var holder = RecipientReport()
    /// Empty if the device has no token, and its app serves both platforms.
    package var platform: String?
    /// 0 if the device has left the registry.
    package var seenAt: Int64 = 0
    package var hasStartToken: Bool?
    package var signedOutAt: Int64?
    package var osVersion: String = ""
    package var language: String = ""
    package var activitiesEnabled: Bool?
    package var frequentUpdates: Bool?
    package var isMuted: Bool = false
    package var topicCount: Int64 = 0
    /// The first of `topicCount`.
    package var topics: [Topic]?

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("app", &app)
        holder.code(&fields)
        fields.field("platform", &platform)
        fields.field("seen_at_ms", &seenAt)
        fields.field("has_start_token", &hasStartToken)
        fields.field("signed_out_at_ms", &signedOutAt)
        fields.field("os_version", &osVersion)
        fields.field("language", &language)
        fields.field("activities_enabled", &activitiesEnabled)
        fields.field("frequent_updates", &frequentUpdates)
        fields.field("muted", &isMuted)
        fields.field("topic_count", &topicCount)
        fields.field("topics", &topics)
    }
}

/// A user and a device. Either may be empty.
package struct RecipientReport: TypedReport {
    package var user: String = ""
    package var device: String = ""

    package init() {}

    package init(user: String, device: String) {
        self.user = user
        self.device = device
    }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("user", &user)
        fields.field("device", &device)
    }
}
