internal import LiveActivity
internal import Wire

/// The OpenAPI schemas of payloads and of responses about events. A response omits its optional counts and flags when
/// they are zero or false.
extension Schema {
    private static let seconds: Schema = .integer.meaning("Seconds since 1970.")
    static let outcome: Schema = .word(Outcome.allCases.map(\.rawValue)).named("Outcome")
    private static let eventKind: Schema = .word(["start", "update", "end"]).named("EventKind")
    private static let localizedText: Schema = .object(
        "LocalizedText", ["loc-key": .text], optional: ["loc-args": .list(.text)])
    static let alert: Schema = .object(
        "Alert", [:],
        optional: ["title": .either(.text, localizedText), "body": .either(.text, localizedText), "sound": .text])
    private static let aps: Schema = .object(
        "Aps", ["event": eventKind],
        optional: [
            "content-state": .anyObject.named("ContentState"), "attributes-type": .text,
            "attributes": .anyObject.named("Attributes"), "alert": alert,
            "localized-alerts": .map(alert).named("LocalizedAlerts"), "stale-date": seconds, "dismissal-date": seconds,
            "relevance-score": .number, "input-push-token": .integer, "input-push-channel": .text,
            "sound": .anything.meaning("Only for a fallback notification. A card plays `alert.sound`."),
        ])
    static let payload: Schema = .object(
        "Payload", ["aps": aps.meaning("Null fields, also those of an alert, are dropped with a warning.")])

    static let finding: Schema = .object(
        "Finding", ["rule": .text, "severity": .text],
        optional: ["path": .text, "text": .text, "action": .text, "line": .integer, "column": .integer])
    static let lintReport: Schema = .object(
        "LintReport", ["verdict": .text, "findings": .list(finding)], optional: ["notes": .list(finding)])
    static let problem: Schema = .object(
        "Problem",
        [
            "type": .text.meaning("Path that explains the code."), "title": .text, "status": .integer, "detail": .text,
            "code": .text,
        ],
        optional: [
            "field": .text.meaning("The invalid field, or the limit that was reached."),
            "retry_ms": .integer.meaning("Milliseconds until a retry. Absent if retrying cannot help."),
            "findings": .list(finding), "resume_line": .integer.meaning("The first line of an upload to send again."),
        ])

    static let ack: Schema = .object(
        "Ack", ["instance": .integer, "epoch": .integer, "version": .integer, "copies": .integer],
        optional: [
            "repeated": .flag, "warnings": .list(finding).meaning("Why the accepted event may not do what you intend."),
            "notes": .list(finding).meaning("What a real iPhone may drop, delay or play silently."),
            "outcome": outcome.meaning("The final outcome, if `Prefer: wait` was sent and it was known in time."),
            "reason": .text, "destinations": .integer, "reached": .integer, "superseded": .integer, "expired": .integer,
            "failed": .integer, "gone": .integer, "unknown": .integer, "fallbacks": .integer,
            "activity_instance": .integer, "activity_epoch": .integer, "activity_version": .integer,
            "activity_repeated": .flag, "activity_outcome": outcome, "may_have_arrived": .flag, "demoted": .flag,
            "at_ms": .integer, "activity_reason": .text, "activity_may_have_arrived": .flag, "activity_demoted": .flag,
            "activity_at_ms": .integer, "activity_destinations": .integer, "activity_reached": .integer,
            "activity_superseded": .integer, "activity_expired": .integer, "activity_failed": .integer,
            "activity_gone": .integer, "activity_unknown": .integer, "activity_fallbacks": .integer,
            "result": .text.meaning("For a `put` or `end` in a batch, like `id`, `cards` and `watched`."), "id": .text,
            "cards": .integer, "watched": .flag,
        ])
    static let eventOutcome: Schema = .object(
        "EventOutcome", ["app": .text, "instance": .integer, "id": .text, "outcome": outcome],
        optional: [
            "channel": .text, "activity": .text, "reason": .text, "may_have_arrived": .flag, "demoted": .flag,
            "at_ms": .integer, "destinations": .integer, "reached": .integer, "superseded": .integer,
            "expired": .integer, "failed": .integer, "gone": .integer, "unknown": .integer, "fallbacks": .integer,
        ])
    static let state: Schema = .object(
        "State",
        [
            "app": .text, "id": .text, "instance": .integer, "epoch": .integer, "version": .integer,
            "stamp_s": .integer, "stored_at_ms": .integer, "event": eventKind, "outcome": outcome, "payload": payload,
        ], optional: ["channel": .text, "activity": .text, "important": .flag, "revision": .integer])

    private static let timeline: Schema =
        Schema.list(Schema.request(EventBody.entryMembers, requiring: ["payload": payload]).named("TimelineEntry"))
        .with("maxItems", .count(TimelineEntry.countMax))
        .meaning("Future updates in ascending order; the last may be an end. Replaces the previous timeline.")
    private static let event: Schema =
        Schema.request(Route.lineMembers, requiring: ["payload": payload], optional: ["timeline": timeline]).named(
            "Event")
    static let batch: Schema = .request([], requiring: ["events": .list(event)]).named("Batch")
    private static let eventResult: Schema = .object(
        "EventResult", ["status": .integer], optional: ["id": .text, "ack": ack, "error": problem])
    static let batchResult: Schema = .object("BatchResult", ["results": .list(eventResult)])
}
