package import LiveActivity
package import Wire

/// One channel or activity, as its owner reports it. Times are in milliseconds since 1970.
package struct KeyReport: TypedReport {
    package var app: String = ""
    package var kind: String = ""
    package var name: String = ""
    package var instance: Int64 = 1
    package var event: String = ""
    package var acceptedAt: Int64?
    /// For how many milliseconds the key's phones have lacked its newest state; nil if nothing is pending.
    package var unsent: Int64?
    package var delay: String = ""
    package var awaitedService: String = ""
    /// Why the newest event is being retried, usually the reason that APNs gave.
    package var deferral: String = ""
    /// The channel's new ID at APNs if it was replaced recently.
    package var newChannelID: String = ""
    package var isTokenless: Bool = false
    package var isSimulated: Bool = false
    package var tokenCount: Int64?
    package var onChannelCount: Int64?
    package var refusedCount: Int64 = 0
    package var turnedOffCount: Int64 = 0
    package var nextEntryAt: Int64?
    package var lateTokenInstance: Int64?
    package var lateTokenAt: Int64?
    package var waitingCardsEndAt: Int64?
    package var notifiesUsers: Bool = false
    package var isAppPaused: Bool = false
    package var dispute: Dispute?
    /// When its owner last accepted a `put` or `end`. Unlike `acceptedAt`, it counts calls that changed nothing.
    package var lastCallAt: Int64?
    /// Nil if a phone may have a card, or if the owner cannot say why none has.
    package var cardless: CardlessReport?
    /// The update tokens that name a `run` that is not open.
    package var awaitingRunCount: Int64 = 0
    /// The admin who has ended the latest run; nil if none has.
    package var endedBy: String?
    package var isCancelled: Bool = false
    package var lost = LostPlansReport()
    /// When the first start is due; nil unless that is still to come. `endsAt` is the same for a scheduled end.
    package var startsAt: Int64?
    package var endsAt: Int64?
    /// The outcome of the latest state, such as `apns_accepted`; empty if there is none.
    package var outcome: String = ""
    package var reason: String = ""
    /// Whether `outcome` applies to only some of the key's phones.
    package var isPartial: Bool = false
    package var details = KeyDetails()

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("app", &app)
        fields.field("kind", &kind)
        fields.field("name", &name)
        fields.field("instance", &instance)
        fields.field("event", &event)
        fields.field("accepted_at_ms", &acceptedAt)
        fields.field("unsent_ms", &unsent)
        fields.field("waits_for", &delay, omitting: "")
        fields.field("awaits", &awaitedService, omitting: "")
        fields.field("deferral", &deferral, omitting: "")
        fields.field("new_channel_id", &newChannelID, omitting: "")
        fields.field("is_tokenless", &isTokenless)
        fields.field("is_simulated", &isSimulated, omitting: false)
        fields.field("tokens", &tokenCount)
        fields.field("on_channel", &onChannelCount)
        fields.field("refused", &refusedCount)
        fields.field("turned_off", &turnedOffCount, omitting: 0)
        fields.field("next_entry_at_ms", &nextEntryAt)
        fields.field("late_token_instance", &lateTokenInstance)
        fields.field("late_token_at_ms", &lateTokenAt)
        fields.field("waiting_cards_end_at_ms", &waitingCardsEndAt)
        fields.field("notifies_users", &notifiesUsers, omitting: false)
        fields.field("is_app_paused", &isAppPaused, omitting: false)
        fields.field(kind == "channel" ? "refused_events" : "not_applied", &dispute)
        fields.field("last_call_at_ms", &lastCallAt)
        fields.field("cardless", &cardless)
        fields.field("tokens_awaiting_run", &awaitingRunCount, omitting: 0)
        fields.field("ended_by", &endedBy)
        fields.field("is_cancelled", &isCancelled, omitting: false)
        lost.code(&fields)
        fields.field("starts_at_ms", &startsAt)
        fields.field("ends_at_ms", &endsAt)
        fields.field("outcome", &outcome, omitting: "")
        if !outcome.isEmpty {
            fields.field("reason", &reason)
            fields.field("is_partial", &isPartial, omitting: false)
        }
        details.code(&fields)
    }
}

/// The scheduled events that a recovery has dropped. It describes the end if that is lost, or else the earliest.
package struct LostPlansReport: TypedReport {
    package var count: Int64 = 0
    package var kind: String = ""
    package var id: String = ""
    package var dueAt: Int64 = 0

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("lost_count", &count, omitting: 0)
        guard count > 0 else { return }
        fields.field("lost_kind", &kind)
        fields.field("lost_id", &id)
        fields.field("lost_due_at_ms", &dueAt)
    }
}

extension Dispute: ReportValue {
    package init?(reported json: JSONValue) { self.init(json) }

    package func write(to writer: inout JSONWriter) { writer.value(json) }
}
