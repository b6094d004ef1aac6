internal import LiveActivity
internal import Wire

/// The OpenAPI schemas of `put` and `end`. `PutBody` says which body has which field.
extension Schema {
    private static let putMembers: [RouteMember] =
        [
            .text("run", 255, "Your ID for this job, ride or match. Another one begins a new run of the name."),
            .text("id", EventID.bytesMax, "An event ID. A call with a known one is a retry."),
            .integer(
                "revision", Int64.min...Int64.max, "Your version of the state. A call with a lower one is refused."),
            .flag("revision_is_clock", "The revision is only the time of the call, and not worth a write of its own."),
            .flag("end", "The entry ends the run."),
            .flag("allow_reopen", "Let a `put` without `run` open the next run at once, instead of after a minute."),
            .integer(
                "stale_at_ms", ActivityOperation.timesMilliseconds,
                "When the cards turn stale, in milliseconds since 1970. It takes the place of `stale_after_s`."),
            .text("channel", Key.nameBytesMax, "One of your channels. The run also reaches the cards on it."),
            .integer(
                "start_at_ms", ActivityOperation.timesMilliseconds,
                "When the cards appear, in milliseconds since 1970. A call without it keeps the time."),
            .integer(
                "min_interval_s", RunOptions.intervals,
                "The shortest time between pushes without an alert. The last state always follows."),
            RouteMember(
                name: "ignore_changes", kind: .array(.text(ProducerProtocol.textBytesMax)),
                meaning: "Keys of the state, such as a time of day, whose change alone sends nothing."),
            RouteMember(
                name: "topics", kind: .array(.text(128)), meaning: "The devices that follow these topics get a card."),
            RouteMember(name: "users", kind: .array(.text(128)), meaning: "All devices of these users get a card."),
            RouteMember(
                name: "devices", kind: .array(.object(AudienceQuery.pair)), meaning: "These devices get a card."),
            .text(
                "attributes_type", ProducerProtocol.attributesTypeBytesMax,
                "The name of the app's `ActivityAttributes` type. Without it, no cards are started."),
        ] + EventBody.entryMembers + Route.eventMembers

    private static let putPriority: RouteMember = .integer(
        "priority", 5...10, "`apns-priority`, 5 or 10. Default: 10 with a new alert, and otherwise 5.")

    private static func members(named names: [String], preferring own: [RouteMember] = []) -> [RouteMember] {
        names.compactMap { name in (own + putMembers).first { $0.name == name } }
    }

    private static let shownState: Schema = .anyObject.meaning("The app's `ContentState`, as its decoder expects it.")
    private static let newAlert: Schema = alert.meaning("Sent if it differs from that of the previous call.")
    private static let relevance: Schema = .number.meaning("Orders the app's cards; the highest comes first.")

    private static let notification: Schema = .anyObject.meaning(
        "Further keys of the fallback notification, such as `thread-id`, `apns-collapse-id` and your app's own.")

    private static let putEntry: Schema = Schema.request(
        members(named: PutBody.entryFields),
        optional: ["state": shownState, "alert": alert, "relevance_score": relevance, "notification": notification]
    ).named("PutEntry")

    static let putRequest: Schema = Schema.request(
        members(named: PutBody.putFields, preferring: [putPriority]), requiring: ["state": shownState],
        optional: [
            "alert": newAlert, "relevance_score": relevance, "notification": notification,
            "attributes": .anyObject.meaning("The app's `ActivityAttributes`. A card keeps its first."),
            "timeline": Schema.list(putEntry).with("maxItems", .count(TimelineEntry.countMax))
                .meaning("Future states in ascending order. A call without them clears the earlier ones."),
        ]
    ).named("PutRequest")

    static let endRequest: Schema = Schema.request(
        members(named: PutBody.endFields),
        optional: ["state": shownState, "alert": newAlert, "relevance_score": relevance, "notification": notification]
    ).named("EndRequest")

    private static let call: Schema = Schema.request(
        [.text("activity", Key.nameBytesMax, "The activity's name.", required: true)],
        optional: ["put": putRequest, "end": endRequest]
    ).meaning("Has either `put` or `end`.").named("PutBatchItem")

    static let putBatch: Schema = .request([], requiring: ["events": .list(call)]).named("PutBatch")

    static let putAck: Schema = .object(
        "PutAck",
        [
            "result": .text.meaning("`opened`, `updated`, `refreshed`, `unchanged` or `ended`."),
            "cards": .integer.meaning("An upper bound on the cards that show the activity."),
            "watched": .flag.meaning("Whether a card exists or may soon. A poller may stop once it is false."),
            "id": .text.meaning("The ID of the event that holds the state."), "instance": .integer, "epoch": .integer,
            "version": .integer, "copies": .integer,
        ],
        optional: [
            "repeated": .flag, "warnings": .list(finding).meaning("Why the call may not do what you intend."),
            "notes": .list(finding).meaning("What a real iPhone may drop, delay or play silently."),
            "outcome": outcome.meaning("The final outcome, if `Prefer: wait` was sent and it was known in time."),
            "reason": .text, "destinations": .integer, "reached": .integer, "superseded": .integer, "expired": .integer,
            "failed": .integer, "gone": .integer, "unknown": .integer, "fallbacks": .integer,
            "may_have_arrived": .flag, "demoted": .flag, "at_ms": .integer,
        ])
}
