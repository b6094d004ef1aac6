/// A push token of a device or of a card.
package struct TokenReport: TypedReport {
    package var kind: String = ""
    package var abbreviation: String = ""
    package var attributesType: String = ""
    package var holder = RecipientReport()
    package var registeredAt: Int64?
    package var isBehind: Bool = false
    /// Nil for an APNs token.
    package var isFCMSubscriber: Bool?
    package var awaitsNextRun: Bool = false
    /// When the token gets an end, if the `run` that it waits for has not opened by then.
    package var awaitsRunUntil: Int64?
    package var isLate: Bool = false
    package var isOnChannel: Bool = false
    /// Why APNs or FCM refuses the token; empty if it works.
    package var quarantine: String = ""
    package var isSimulated: Bool = false

    package init() {}

    package var isFCMToken: Bool { kind == "fcm" }
    /// Whether the token gets the updates of an activity, as opposed to starts and notifications.
    package var isSubscriber: Bool { kind == "update" || isFCMSubscriber == true }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("kind", &kind)
        fields.field("token", &abbreviation)
        fields.field("attributes_type", &attributesType)
        holder.code(&fields)
        fields.field("registered_at_ms", &registeredAt)
        fields.field("is_behind", &isBehind)
        fields.field("is_subscriber", &isFCMSubscriber)
        fields.field("awaits_next_run", &awaitsNextRun, omitting: false)
        fields.field("awaits_run_until_ms", &awaitsRunUntil)
        fields.field("is_late", &isLate, omitting: false)
        fields.field("is_on_channel", &isOnChannel, omitting: false)
        fields.field("quarantine", &quarantine)
        fields.field("is_simulated", &isSimulated, omitting: false)
    }
}
