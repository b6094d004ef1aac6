/// The owner's explanation of one card on one device.
package struct CardReport: TypedReport {
    package var holder = RecipientReport()
    package var reason: String = ""
    package var generation: Int64 = 0
    package var isOnChannel: Bool = false
    package var isMuted: Bool = false
    /// The `FrozenCards.Cause`, if no push reaches the card.
    package var frozenBy: String?
    /// When the device's latest start was sent, which after a restart is later than `StartReport.since`.
    package var startedAt: Int64?
    package var nextAt: Int64?
    package var reportedAt: Int64?
    package var staleAt: Int64?
    package var cancelledAt: Int64?
    package var typeMismatch: TypeMismatchReport?
    /// The topic whose unfollowing ended the card.
    package var endedTopic: String?
    package var topicEndedAt: Int64?

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        holder.code(&fields)
        fields.field("reason", &reason)
        fields.field("generation", &generation)
        fields.field("is_on_channel", &isOnChannel)
        fields.field("is_muted", &isMuted)
        fields.field("frozen_by", &frozenBy)
        fields.field("started_at_ms", &startedAt)
        fields.field("next_at_ms", &nextAt)
        fields.field("reported_at_ms", &reportedAt)
        fields.field("stale_at_ms", &staleAt)
        fields.field("cancelled_at_ms", &cancelledAt)
        fields.field("type_mismatch", &typeMismatch)
        fields.field("ended_topic", &endedTopic)
        fields.field("topic_ended_at_ms", &topicEndedAt)
    }
}

/// The start of an activity on one device.
package struct StartReport: TypedReport {
    package var holder = RecipientReport()
    package var instance: Int64 = 0
    package var state: String = ""
    package var since: Int64?
    package var reason: String = ""

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        holder.code(&fields)
        fields.field("instance", &instance)
        fields.field("state", &state)
        fields.field("since_ms", &since)
        fields.field("reason", &reason)
    }
}
