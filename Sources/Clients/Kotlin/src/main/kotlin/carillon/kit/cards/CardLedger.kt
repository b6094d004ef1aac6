package carillon.kit.cards

import carillon.kit.Card
import carillon.kit.Json

/** One record for each activity that the phone shows or has recently heard of. */
internal class CardLedger(saved: List<CardRecord> = emptyList()) {
    private val byName: MutableMap<String, CardRecord> = saved.associateByTo(LinkedHashMap()) { it.activity }

    val records: List<CardRecord> get() = byName.values.toList()
    val shown: List<Card> get() = records.mapNotNull { it.card }

    val nextFetch: Long? get() = records.filter { it.lacksState }.minOfOrNull { it.fetchAt }

    /** When [advance] next changes a card that is showing. */
    val nextChange: Long?
        get() = records.filter { it.card != null }
            .flatMap { listOfNotNull(it.nextChange, it.changedAt + RETENTION_MILLISECONDS) }.minOrNull()

    operator fun get(activity: String): CardRecord? = byName[activity]

    fun clear() = byName.clear()

    /** With [needsCheck], a card that is new to the phone stays hidden until [confirm]. */
    fun receive(message: Message, needsCheck: Boolean, now: Long) {
        advance(now)
        val known = byName[message.activity]
        val age = known?.ageAgainst(message) ?: 1
        if (age < 0) return
        val old = known?.takeIf { age == 0 } ?: CardRecord(message.activity, message.instance, !needsCheck)
        val new = old.merge(message, now).at(now)
        if (new == old) return
        // The server knows of the ends and removals that it has sent.
        val reportedAt = if (new.status == old.status) old.reportedAt else now
        byName[message.activity] = new.copy(changedAt = now, reportedAt = reportedAt)
    }

    /**
     * Takes in a removal that may have been meant for a former user, whose generations overlap with the present one's.
     * It hides the card and leaves the rest to a check.
     */
    fun doubt(removal: Message) {
        val record = byName[removal.activity] ?: return
        val age = record.ageAgainst(removal)
        if (age > 0) byName.remove(record.activity)
        if (age == 0 && record.generation <= removal.generation) {
            byName[record.activity] = record.copy(isConfirmed = false)
        }
    }

    /** Returns whether a running card has stopped, which the server must be told. */
    fun refuse(record: CardRecord, generation: Long, isClosed: Boolean, now: Long): Boolean {
        if (record.isRefused) return false
        val refused = record.refuse(generation, isClosed)
        val stops = refused.status != record.status
        byName[record.activity] = refused.copy(changedAt = now, reportedAt = record.reportedAt.takeUnless { stops })
        return stops
    }

    /** Drops a card that is left from before its name [began] again. Returns whether there was one. */
    fun forgetEarlierUse(activity: String, began: Long): Boolean =
        byName[activity]?.precedes(began) == true && byName.remove(activity) != null

    /** Follows the server's verdict on [checked], which is the record as it was when the check was sent. */
    fun confirm(checked: CardRecord, verdict: Json, now: Long) {
        val record = byName[checked.activity] ?: return
        if (record.instance != checked.instance || (checked.began != null && checked.began != record.began)) return
        if (!record.isConfirmed && verdict["keep"]?.boolean == false) return discardUnconfirmed(checked)
        Message.fromVerdict(verdict, checked)?.let { receive(it, needsCheck = true, now) }
        byName[checked.activity]?.let { byName[checked.activity] = it.copy(isConfirmed = true) }
    }

    /**
     * Leaves no record of a former user's card, because the present user's generations may begin again at 1. A record
     * that has changed during its check stays, and is checked again.
     */
    fun discardUnconfirmed(checked: CardRecord) {
        if (!checked.isConfirmed && byName[checked.activity] == checked) byName.remove(checked.activity)
    }

    fun advance(now: Long) {
        byName.values.removeAll { now - it.changedAt >= RETENTION_MILLISECONDS }
        for (entry in byName.entries) entry.setValue(entry.value.at(now))
    }

    /**
     * The activities whose state is to be fetched now. The server withholds a state while an older alert is still being
     * sent, so the fetch is repeated at doubling intervals until the card has it.
     */
    fun takeDueFetches(now: Long): List<String> = records.filter { it.lacksState && it.fetchAt <= now }.map {
        byName[it.activity] = it.copy(fetchAt = now + maxOf(FETCH_MILLISECONDS, now - it.changedAt))
        it.activity
    }

    fun expireAlerts(sentBefore: (activity: String) -> Long) {
        for (entry in byName.entries) {
            val isOld = entry.value.alertTimestamp < sentBefore(entry.key) / 1000
            if (isOld) entry.setValue(entry.value.copy(alert = null))
        }
    }

    /** Call it after posting. An alert then waits only for its card's check. */
    fun clearAlerts() {
        for (entry in byName.entries) if (!entry.value.awaitsCheck) entry.setValue(entry.value.copy(alert = null))
    }

    /** What the server is told, running cards first. It repeats a start that is missing here. */
    fun listed(now: Long): List<CardRecord> = records
        .filter { it.isRunning || (it.status != null && now - (it.reportedAt ?: now) < LISTING_MILLISECONDS) }
        .sortedWith(compareBy({ !it.isRunning }, { it.reportedAt != null }, { -it.changedAt }))
        .take(LISTED_MAX)

    fun noteAccepted(listed: List<CardRecord>, now: Long) {
        for (sent in listed) {
            val record = byName[sent.activity] ?: continue
            val isSame = record.status == sent.status && record.refusedGeneration == sent.refusedGeneration
            if (isSame && record.reportedAt == null) byName[sent.activity] = record.copy(reportedAt = now)
        }
    }

    private companion object {
        const val RETENTION_MILLISECONDS: Long = 48 * 3_600_000

        /** How long a stopped card stays in the list once the server knows. Its name may be used again after that. */
        const val LISTING_MILLISECONDS: Long = 3_600_000
        const val FETCH_MILLISECONDS: Long = 15_000
        const val LISTED_MAX: Int = 64
    }
}
