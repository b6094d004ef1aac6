package import LiveActivity

/// A phone of the simulator that runs an app, in one form for iOS and Android.
package struct SimulatedPhoneReport: TypedReport {
    /// The latest ordinary notification.
    package struct Notification: TypedReport {
        package var alert: JSONValue = .null
        package var time: Int64?
        /// Its other keys, those of `aps` included, and its `apns-collapse-id`.
        package var keys: JSONValue?

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("alert", &alert)
            fields.field("at_ms", &time)
            fields.field("keys", &keys)
        }
    }

    /// A card on the Lock Screen.
    package struct Card: TypedReport {
        package var id: String = ""
        /// Nil if the start did not identify the card.
        package var activity: String?
        package var generation: Int64?
        package var status: String = ""
        package var isOnChannel: Bool = false
        package var attributes: JSONValue = .null
        package var state: JSONValue = .null
        package var alertCount: Int64 = 0
        package var alert: JSONValue = .null
        package var alertedAt: Int64?
        package var shownAt: Int64 = 0
        /// The update token, on an iPhone without the kit.
        package var token: String?

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("card", &id)
            fields.nullable("activity", &activity)
            fields.nullable("generation", &generation)
            fields.field("status", &status)
            fields.field("channel", &isOnChannel)
            fields.field("attributes", &attributes)
            fields.field("state", &state)
            fields.field("alerts", &alertCount)
            fields.field("alert", &alert)
            fields.nullable("alert_at_ms", &alertedAt)
            fields.field("shown_at_ms", &shownAt)
            fields.field("token", &token)
        }
    }

    package var number: Int64 = 0
    package var app: String = ""
    package var user: String = ""
    package var deviceID: String = ""
    package var platform: String = ""
    /// An iPhone's number among the devices of the simulated APNs.
    package var deviceIndex: Int?
    package var topics: [String] = []
    package var isOnline: Bool = false
    package var isSignedIn: Bool = true
    /// How many requests the app has yet to send.
    package var pendingCount: Int64?
    package var error: String?
    package var droppedStartCount: Int64 = 0
    package var notification: Notification?
    package var cards: [Card] = []
    package var isMuted: Bool = false
    package var mutedTopics: [String] = []
    /// Where a real iPhone may differ, as sentences.
    package var notes: [String] = []
    /// Only an iPhone without the kit reveals its tokens.
    package var startToken: String?
    package var ordinaryToken: String?

    package init() {}

    /// The user, or the device ID of a guest.
    package var holder: String { user.isEmpty ? deviceID : user }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("phone", &number)
        fields.field("app", &app)
        fields.field("user", &user)
        fields.field("device_id", &deviceID)
        fields.field("platform", &platform)
        fields.nullable("device", &deviceIndex)
        fields.field("topics", &topics)
        fields.field("online", &isOnline)
        fields.field("signed_in", &isSignedIn)
        fields.field("pending", &pendingCount)
        fields.nullable("error", &error)
        fields.field("starts_dropped", &droppedStartCount)
        fields.nullable("notification", &notification)
        fields.field("cards", &cards)
        fields.field("muted", &isMuted)
        fields.field("muted_topics", &mutedTopics)
        fields.field("notes", &notes, omitting: [])
        fields.field("start_token", &startToken)
        fields.field("ordinary_token", &ordinaryToken)
    }
}

/// The simulator's response to its `phones` command.
package struct SimulatedPhoneList: TypedReport {
    package var count: Int64 = 0
    /// The last of `count`.
    package var phones: [SimulatedPhoneReport] = []

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("count", &count)
        fields.field("phones", &phones)
    }
}
