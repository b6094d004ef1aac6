internal import Wire

/// The OpenAPI schemas of responses about devices, tokens, activities and channels. Their `state` and `status` fields
/// are plain strings, not enums, because later releases may add values.
extension Schema {
    private static let next: Schema = .either(.text, .null).meaning("The next page's `cursor`; null on the last.")

    // MARK: Devices

    private static let lineError: Schema = .object(
        "LineError", ["line": .integer, "code": .text, "slug": .text, "field": .text, "detail": .text],
        optional: ["retry_ms": .integer])
    static let bulkResult: Schema = .object(
        "BulkResult", ["accepted": .integer, "created": .integer, "refused": .integer, "errors": .list(lineError)],
        optional: ["ignored": .list(lineError).meaning("What was not stored of accepted lines."), "ended": .flag])
    static let registered: Schema = .object(
        "Registered", ["instance": .integer, "tokens": .integer],
        optional: ["changed": .flag, "ended": .flag, "awaits_run": .flag, "warnings": .list(finding)])
    static let removed: Schema = .object(
        "RemovedDevices", ["devices": .integer, "tokens_removed": .integer, "changed": .flag])
    private static let token: Schema = .object(
        "Token",
        ["kind": .text.meaning("`update`, `start`, `ordinary` or `fcm`."), "token": .text.meaning("Abbreviated.")],
        optional: [
            "attributes_type": .text, "user": .text, "device": .text, "quarantine": .text, "environment": .text,
            "registered_at_ms": .integer, "behind": .flag, "android": .flag,
        ])
    private static var device: Schema {
        var fields: [(key: String, value: Schema)] = [
            ("user", .text), ("device", .text), ("topics", .list(.text)), ("muted_topics", .list(.text)),
            ("tokens", .list(token)), ("platform", .text.meaning("`ios` or `android`; empty without a token.")),
        ]
        for field in DeviceTraits.fields {
            let schema: Schema = if case .flag = field.kind { .either(.flag, .null) } else { .text }
            fields.append((field.name.description, schema.meaning(field.help.meaning)))
        }
        return .object(fields, required: ["user", "device", "topics", "tokens"]).named("Device")
    }
    static let devicePage: Schema = .object("DevicePage", ["devices": .list(device), "total": .integer, "next": next])
    static let topic: Schema = .object("Topic", ["topic": .text, "size": .integer])

    // MARK: Activities

    private static let funnel: Schema = .object(
        "Funnel",
        [
            "targeted": .integer, "sent": .integer, "accepted": .integer, "on_channel": .integer,
            "token_reported": .integer, "dismissed": .integer, "unknown": .integer, "failed": .map(.integer),
            "in_progress": .flag, "topics": .list(.text), "channel_id": .text,
        ],
        optional: [
            "on_android": .integer.meaning("Starts that FCM accepted. They are part of `accepted`."),
            "no_channel": .text.meaning("Why iPhones got update tokens: `limit`, `reserved` or `unavailable`."),
        ])
    private static let start: Schema = .object(
        "Start", ["state": .text],
        optional: [
            "user": .text, "device": .text, "reason": .text, "instance": .integer, "since_ms": .integer,
            "card": .text.meaning(
                "Why the device has, gets or lacks the card now, such as `shown`. Later releases may add values."),
        ])
    private static let recipient: Schema = .object("Recipient", ["user": .text, "device": .text])
    private static let scheduled: Schema = .object(
        "ScheduledStart",
        [
            "id": .text, "not_before_ms": .integer, "topic_count": .integer, "recipient_count": .integer,
            "topics": .list(.text), "recipients": .list(recipient),
        ])
    private static let endsAt: Schema = Schema.integer.meaning("When its scheduled end is due.")
    private static let timelineResult: Schema = .object(
        "TimelineResult",
        [
            "id": .text, "at_ms": .integer, "event": .text, "alert": .flag,
            "result": .text.meaning("`pending`, `published`, or what was left out. Later releases may add values."),
        ], optional: ["handled_at_ms": .integer])
    private static let timelineReport: Schema = .object(
        "TimelineReport", ["id": .text, "entries": .list(timelineResult)])
    static let activity: Schema = .object(
        "Activity", ["app": .text, "activity": .text, "state": .text, "instance": .integer],
        optional: [
            "event": .text, "token_count": .integer, "scheduled_count": .integer, "tokens": .list(token),
            "starts": .list(start), "scheduled": .list(scheduled), "funnel": funnel, "ends_at_ms": endsAt,
            "timeline": timelineReport, "is_cancelled": .flag,
        ])
    private static let lostPlan: Schema = .object("LostPlan", ["kind": .text, "id": .text, "due_at_ms": .integer])
    private static let listed: Schema = .object(
        "ListedActivity",
        [
            "activity": .text, "status": .text, "instance": .integer, "updated_at_ms": .integer,
            "token_count": .integer, "scheduled_count": .integer, "scheduled": .list(scheduled),
        ],
        optional: [
            "ends_at_ms": endsAt, "lost_count": .integer, "lost": .list(lostPlan), "is_channel": .flag,
            "card_count": .integer, "is_cancelled": .flag, "is_held": .flag, "held_start_count": .integer,
            "is_cut_short": .flag.meaning("An admin or the automatic end has ended it, and its backend has not."),
            "uses_events": .flag.meaning("Its backend publishes events, and does not call `put`."),
            "not_applied": .anyObject.meaning("Why the latest `put` or `end` was not carried out as stated."),
        ])
    static let activityPage: Schema = .object("ActivityPage", ["activities": .list(listed), "next": next])
    static let changedCards: Schema = .object("ChangedCards", ["devices": .integer])
    static let changedStarts: Schema = .object(
        "ChangedStarts", ["starts": .integer], optional: ["timeline": .word(["moved", "stayed"])])
    static let verdict: Schema = .object(
        "CardVerdict", ["keep": .flag],
        optional: ["reason": .text, "payload": payload, "timestamp": .integer, "began": .integer])

    // MARK: Channels

    static let channel: Schema = .object(
        "Channel", ["state": .text],
        optional: [
            "channel": .text, "channel_id": .text, "storage": .text, "reason": .text, "permanent": .flag,
            "adopted": .flag,
        ])
    static let channelPage: Schema = .object(
        "ChannelPage", ["channels": .list(channel)],
        optional: ["more": .flag, "unanswered_creates": .integer, "action": .text, "app": .text])
}
