package carillon.kit.uploading

import carillon.kit.CarillonException
import carillon.kit.CarillonRequest
import carillon.kit.CarillonResponse
import carillon.kit.Json
import carillon.kit.cards.CardRecord
import carillon.kit.state.State
import carillon.kit.toPathSegment
import carillon.kit.uploading.Report.Kind

/** One attempt to send a report for [user]: its request, and the consequences of the response. */
internal class Upload(val report: Report, val user: String, private val state: State, now: Long) {
    private val name: String = report.name.orEmpty()
    private val checked: CardRecord? = if (report.kind == Kind.CHECK) state.cards[name] else null
    private val listed: List<CardRecord> = if (report.kind == Kind.LIST) state.cards.listed(now) else emptyList()

    val request: CarillonRequest = CarillonRequest(
        path(),
        Json.write(mapOf("user" to user.ifEmpty { null }, "device" to state.device) + fields()),
        user,
        state.device,
    )

    /** Throws if a check's response has no verdict, so that it is retried. */
    fun accept(response: CarillonResponse, now: Long) {
        val verdict = checked?.let {
            Json.parseOrNull(response.body)?.takeIf { it["keep"]?.boolean != null }
                ?: throw CarillonException("The response to POST ${request.path} has no `keep`. Check your relay.")
        }
        val isCurrent = state.outbox.accept(report, user)
        response.serverTime?.let { state.clock.noteResponse(it, now) }
        if (report.kind == Kind.SIGN_OUT) state.signedOutAt = now
        // Not a verdict for a former user, whose outbox was emptied.
        if (!isCurrent) return
        if (report.kind != Kind.SIGN_OUT) state.noteSession(now)
        if (checked != null && verdict != null) {
            val isForgotten: Boolean =
                verdict["began"]?.long?.let { state.cards.forgetEarlierUse(checked.activity, it) } == true
            val isRemoved: Boolean = checked.isConfirmed && verdict["keep"]?.boolean == false
            state.cards.confirm(checked, verdict, now)
            if (isForgotten || isRemoved) state.outbox.put(Report(Kind.LIST))
        }
        state.cards.noteAccepted(listed, now)
        if (report.kind == Kind.REGISTER) state.noteRegistered(now)
    }

    fun drop(now: Long) {
        if (!state.outbox.settle(report)) return
        if (report.kind == Kind.SIGN_OUT) state.signedOutAt = now
        checked?.let(state.cards::discardUnconfirmed)
        state.guestChoices = state.guestChoices?.filterNot(report::replaces)
    }

    private fun path(): String = when (report.kind) {
        Kind.SIGN_OUT -> "devices/remove"
        Kind.RESTART -> "activities/${name.toPathSegment()}/cards/restart"
        Kind.CHECK -> "activities/${name.toPathSegment()}/cards/check"
        else -> "devices"
    }

    private fun fields(): Map<String, Any?> = when (report.kind) {
        Kind.SIGN_OUT -> mapOf("end" to true)
        Kind.REGISTER -> state.registration?.run { fields + ("os_version" to "Android") }.orEmpty()
        Kind.FOLLOW -> mapOf("add_topics" to listOf(name))
        Kind.UNFOLLOW -> mapOf("remove_topics" to listOf(name))
        Kind.END_TOPIC -> mapOf("end_topics" to listOf(name))
        Kind.MUTE -> mapOf(if (report.name == null) "muted" to true else "mute_topics" to listOf(name))
        Kind.UNMUTE -> mapOf(if (report.name == null) "muted" to false else "unmute_topics" to listOf(name))
        Kind.RESTART -> emptyMap()
        Kind.LIST -> mapOf("cards" to listed.map(::entry))
        Kind.CHECK -> mapOf("instance" to checked?.instance, "generation" to checked?.generation)
    }

    private fun entry(card: CardRecord): Map<String, Any?> = mapOf(
        "activity" to card.activity,
        "instance" to card.instance,
        "generation" to if (card.isRefused) card.refusedGeneration else card.generation,
        "status" to card.status,
    )
}
