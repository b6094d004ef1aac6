package carillon.kit.state

import carillon.kit.Json
import carillon.kit.cards.ActivityClock
import carillon.kit.cards.Backlog
import carillon.kit.cards.CardLedger
import carillon.kit.cards.CardRecord
import carillon.kit.cards.ServerClock
import carillon.kit.uploading.Backoff
import carillon.kit.uploading.Outbox
import carillon.kit.uploading.Report

/** The saved form of the state. Installed apps hold it, so a new field must be optional. */
internal object StateCodec {
    fun encode(state: State): String = with(state) {
        Json.write(
            mapOf(
                "device" to device,
                "cards" to cards.records.map(::fields),
                "outbox" to outbox.reports.map(::fields),
                "user" to user,
                "fcm_token" to fcmToken,
                "registration" to registration?.fields,
                "registered_at" to registeredAt,
                "signed_out_at" to signedOutAt,
                "guest_choices" to guestChoices?.map(::fields),
                "list_at" to listAt,
                "failures" to backoff.failures,
                "failed_at" to backoff.since,
                "retry_at" to backoff.until,
                "throttled" to backoff.isThrottled,
                "intercepted_rounds" to backoff.interceptedRounds,
                "clock_offset" to clock.headerOffset,
                "clocks" to clock.activities.map { fields(it.key, it.value) },
                "post_at" to backlog.postAt,
            ),
        )
    }

    /** Throws [IllegalArgumentException] if the text is corrupt. */
    fun decode(text: String): State = with(Json.parse(text)) {
        State(
            device = string("device"),
            cards = CardLedger(required("cards") { list }.map { it.toRecord() }),
            outbox = Outbox(required("outbox") { list }.map { it.toReport() }),
            user = get("user")?.string,
            fcmToken = get("fcm_token")?.string,
            registration = get("registration")?.run {
                Registration(string("fcm_token"), string("language"), boolean("activities_enabled"))
            },
            registeredAt = get("registered_at")?.long,
            signedOutAt = get("signed_out_at")?.long,
            guestChoices = get("guest_choices")?.list?.map { it.toReport() },
            listAt = get("list_at")?.long,
            backoff = Backoff(
                long("failures"),
                long("failed_at"),
                long("retry_at"),
                boolean("throttled"),
                longOrZero("intercepted_rounds"),
            ),
            clock = ServerClock(
                get("clock_offset")?.long,
                get("clocks")?.list.orEmpty().associate { it.string("activity") to it.toClock() },
            ),
            backlog = Backlog(get("post_at")?.long),
        )
    }

    private fun fields(activity: String, clock: ActivityClock): Map<String, Any?> = with(clock) {
        mapOf(
            "activity" to activity,
            "offset" to offset,
            "sample_time" to sampleTime,
            "sample_lag" to sampleLag,
            "sample_repeated" to isSampleRepeated,
        )
    }

    private fun Json.toClock(): ActivityClock =
        ActivityClock(long("offset"), get("sample_time")?.long, long("sample_lag"), boolean("sample_repeated"))

    private fun fields(report: Report): Map<String, Any?> = with(report) {
        mapOf(
            "kind" to kind.name,
            "name" to name,
            "failures" to failures,
            "passed" to isPassed,
            "provisional" to isProvisional,
            "expires_at" to expiresAt,
        )
    }

    private fun Json.toReport(): Report =
        Report(required("kind") { Report.Kind.entries.find { it.name == string } }, get("name")?.string).also {
            it.failures = longOrZero("failures")
            it.isPassed = get("passed")?.boolean == true
            it.isProvisional = get("provisional")?.boolean == true
            it.expiresAt = get("expires_at")?.long
        }

    private fun fields(record: CardRecord): Map<String, Any?> = with(record) {
        mapOf(
            "activity" to activity,
            "instance" to instance,
            "confirmed" to isConfirmed,
            "began" to began,
            "generation" to generation,
            "floor" to floor,
            "type" to type,
            "attributes" to attributes,
            "timestamp" to timestamp,
            "state" to state,
            "announced_timestamp" to announcedTimestamp,
            "fetch_at" to fetchAt,
            "stale_time" to staleTime,
            "stale" to isStale,
            "alert" to alert,
            "alert_timestamp" to alertTimestamp,
            "refused_generation" to refusedGeneration,
            "closed" to isClosed,
            "removed_generation" to removedGeneration,
            "dismissal_time" to dismissalTime,
            "changed_at" to changedAt,
            "reported_at" to reportedAt,
        )
    }

    private fun Json.toRecord(): CardRecord = CardRecord(
        activity = string("activity"),
        instance = long("instance"),
        isConfirmed = boolean("confirmed"),
        began = get("began")?.long,
        generation = long("generation"),
        floor = long("floor"),
        type = get("type")?.string,
        attributes = get("attributes")?.string,
        timestamp = long("timestamp"),
        state = get("state")?.string,
        announcedTimestamp = longOrZero("announced_timestamp"),
        fetchAt = longOrZero("fetch_at"),
        staleTime = get("stale_time")?.long,
        isStale = boolean("stale"),
        alert = get("alert")?.string,
        alertTimestamp = long("alert_timestamp"),
        refusedGeneration = get("refused_generation")?.long,
        isClosed = boolean("closed"),
        removedGeneration = long("removed_generation"),
        dismissalTime = get("dismissal_time")?.long,
        changedAt = long("changed_at"),
        reportedAt = get("reported_at")?.long,
    )

    private fun Json.string(name: String): String = required(name) { string }

    private fun Json.long(name: String): Long = required(name) { long }

    private fun Json.longOrZero(name: String): Long = get(name)?.long ?: 0

    private fun Json.boolean(name: String): Boolean = required(name) { boolean }

    private fun <T> Json.required(name: String, value: Json.() -> T?): T =
        requireNotNull(get(name)?.value()) { "`$name` is missing or invalid" }
}
