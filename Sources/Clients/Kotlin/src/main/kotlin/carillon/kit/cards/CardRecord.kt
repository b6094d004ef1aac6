package carillon.kit.cards

import carillon.kit.Card

/**
 * What the phone knows about one instance of an activity, whose messages can be late, repeated or lost.
 *
 * Timestamps are the server's, in seconds. Times are in milliseconds since 1970.
 */
internal data class CardRecord(
    val activity: String,
    val instance: Long,
    /** False until a check has shown that the card is not a former user's. */
    val isConfirmed: Boolean,
    val began: Long? = null,
    val generation: Long = 0,
    val floor: Long = 0,
    val type: String? = null,
    val attributes: String? = null,
    val timestamp: Long = 0,
    val state: String? = null,
    /** The highest timestamp of a state that did not fit its message, and when to ask the server for it. */
    val announcedTimestamp: Long = 0,
    val fetchAt: Long = 0,
    val staleTime: Long? = null,
    val isStale: Boolean = false,
    /** An alert that has not been posted yet. */
    val alert: String? = null,
    val alertTimestamp: Long = 0,
    /** The generation that the user or, with [isClosed], the app has removed. */
    val refusedGeneration: Long? = null,
    val isClosed: Boolean = false,
    val removedGeneration: Long = 0,
    /** Set by the end. */
    val dismissalTime: Long? = null,
    val changedAt: Long = 0,
    /** Since when the server has known that the card has stopped. */
    val reportedAt: Long? = null,
) {
    /** The card's status in the list for the server. Null while it lacks its attributes or state. */
    val status: String?
        get() = when {
            dismissalTime != null -> "ended"
            isRefused -> if (isClosed) "closed" else "dismissed"
            generation <= removedGeneration -> "removed"
            attributes == null || state == null -> null
            else -> "running"
        }

    val isRunning: Boolean get() = status == "running"
    val isRefused: Boolean get() = refusedGeneration != null && floor <= refusedGeneration
    val awaitsCheck: Boolean get() = isRunning && !isConfirmed
    val lacksState: Boolean get() = isRunning && announcedTimestamp > timestamp

    /** The floor of a restart can arrive before its generation. A swipe must then hold against that floor too. */
    val shownGeneration: Long get() = maxOf(generation, floor)

    val card: Card?
        get() {
            if (!isConfirmed || isWithdrawn || attributes == null || state == null) return null
            val fresh = alert.takeIf { timestamp - alertTimestamp <= ALERT_AGE_MAX_SECONDS }
            return Card(
                activity, instance, shownGeneration, type.orEmpty(), attributes, state, isStale, dismissalTime, fresh,
            )
        }

    /** When [at] next changes the card. */
    val nextChange: Long? get() = if (card == null) null else dismissalTime ?: staleTime.takeUnless { isStale }

    private val isWithdrawn: Boolean get() = isRefused || generation <= removedGeneration

    /** Whether a start that was accepted at [time] belongs to a later use of the name. */
    fun precedes(time: Long): Boolean =
        (began != null || dismissalTime != null) && time / 1000 > maxOf(timestamp, (began ?: 0) / 1000)

    /** Positive if the message is of a newer instance, and negative if it is of an older one. */
    fun ageAgainst(message: Message): Int {
        // The instances of a forgotten name begin again, and the starts of one instance differ in `began`.
        if (message.began != null && precedes(message.began)) return 1
        // The end of a replaced instance has no `began`.
        val other = message.began ?: 0L.takeIf { message.kind == Message.Kind.END }
        if (began != null && other != null && other < began && message.timestamp < began / 1000) return -1
        return message.instance.compareTo(instance)
    }

    /** Takes in a message of the same instance. */
    fun merge(message: Message, now: Long): CardRecord {
        val known = copy(
            began = began ?: message.began,
            generation = maxOf(generation, message.generation),
            floor = maxOf(floor, message.floor),
        )
        return when {
            message.kind == Message.Kind.REMOVE ->
                known.copy(removedGeneration = maxOf(removedGeneration, message.generation))

            dismissalTime != null -> known.withAlert(message)

            message.kind == Message.Kind.CHECK -> known.withAnnouncement(message, now).withAlert(message)

            message.kind == Message.Kind.UPDATE -> known.withContent(message).withAlert(message)

            else -> known.withContent(message).withAlert(message).copy(
                // An end changes a card, but never brings one.
                attributes = attributes.takeIf { card != null },
                staleTime = null,
                dismissalTime = dismissalTimeOf(message, now),
            )
        }
    }

    fun refuse(generation: Long, isClosed: Boolean): CardRecord =
        copy(refusedGeneration = maxOf(generation, refusedGeneration ?: 0), isClosed = isClosed)

    /** Applies the stale and dismissal times. An ended card that has gone loses its content, so it cannot return. */
    fun at(now: Long): CardRecord = when {
        dismissalTime != null && (dismissalTime <= now || card == null) -> copy(attributes = null, state = null)
        else -> copy(isStale = staleTime != null && staleTime <= now)
    }

    /** Removing a notification stops its sound, so an end that alerts stays for a moment. */
    private fun dismissalTimeOf(end: Message, now: Long): Long {
        val time = end.dismissalTime ?: (now + ENDED_MILLISECONDS)
        return if (end.alert == null) time else maxOf(time, now + ALERTING_MILLISECONDS)
    }

    private fun withContent(message: Message): CardRecord {
        val named = if (attributes == null) copy(type = message.type, attributes = message.attributes) else this
        if (message.timestamp <= timestamp) return named
        return named.copy(timestamp = message.timestamp, state = message.state ?: state, staleTime = message.staleTime)
    }

    private fun withAnnouncement(message: Message, now: Long): CardRecord {
        if (message.timestamp <= announcedTimestamp) return this
        return copy(announcedTimestamp = message.timestamp, fetchAt = now)
    }

    private fun withAlert(message: Message): CardRecord {
        val isNew = message.alert != null && message.timestamp > alertTimestamp
        if (!isNew || isWithdrawn || attributes == null) return this
        return copy(alert = message.alert, alertTimestamp = message.timestamp)
    }

    private companion object {
        const val ALERT_AGE_MAX_SECONDS: Long = 60
        const val ENDED_MILLISECONDS: Long = 4 * 3_600_000
        const val ALERTING_MILLISECONDS: Long = 10_000
    }
}
