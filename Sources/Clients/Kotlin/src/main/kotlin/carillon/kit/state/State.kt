package carillon.kit.state

import carillon.kit.Phone
import carillon.kit.cards.Backlog
import carillon.kit.cards.CardLedger
import carillon.kit.cards.Message
import carillon.kit.cards.ServerClock
import carillon.kit.uploading.Backoff
import carillon.kit.uploading.Outbox
import carillon.kit.uploading.Report
import carillon.kit.uploading.Report.Kind
import java.util.UUID
import kotlin.random.Random

/** Everything that must survive the process, and how the app's calls change it. Times are in ms since 1970. */
internal class State(
    val device: String = UUID.randomUUID().toString(),
    val cards: CardLedger = CardLedger(),
    val outbox: Outbox = Outbox(),
    var user: String? = null,
    var fcmToken: String? = null,
    /** What was last queued for the present user, and when the server accepted it. */
    var registration: Registration? = null,
    var registeredAt: Long? = null,
    /** When the last sign-out happened or, later, reached the server. */
    var signedOutAt: Long? = null,
    /** A guest's follows and mutes, for as long as the server may know the phone as a guest's. */
    var guestChoices: List<Report>? = null,
    /** When to list the cards, so that the server repeats a start whose attributes are missing. */
    var listAt: Long? = null,
    var backoff: Backoff = Backoff(),
    val clock: ServerClock = ServerClock(),
    val backlog: Backlog = Backlog(),
) {
    /** The reports that can be sent now. A check would refuse a guest's card until the registration has moved it. */
    val sendable: List<Report>
        get() {
            val isMoving = user != "" && guestChoices != null && outbox.reports.any { it.kind == Kind.REGISTER }
            return outbox.reports.filter { user != null || it.kind == Kind.SIGN_OUT }
                .filterNot { it.isProvisional || (isMoving && it.kind == Kind.CHECK) }
        }

    fun receive(message: Message, now: Long) {
        if (user == null) return
        if (message.kind != Message.Kind.REMOVE) clock.noteMessage(message, now)
        val delay = clock.timeAt(now, message.activity) - message.sentAt
        val mayBeStray = outbox.reports.any { it.kind == Kind.SIGN_OUT } ||
            signedOutAt?.let { now - it < STORED_MESSAGE_MILLISECONDS } == true
        if (mayBeStray && message.kind == Message.Kind.REMOVE) {
            // Replaces a check that is under way, whose verdict may be from before the removal.
            outbox.put(Report(Kind.CHECK, message.activity))
            return cards.doubt(message)
        }
        val old = cards[message.activity]
        cards.receive(if (delay > ALERT_MILLISECONDS) message.copy(alert = null) else message, mayBeStray, now)
        val new = cards[message.activity] ?: return
        if (new.timestamp > (old?.timestamp ?: 0)) backlog.noteState(delay, now)
        // Once for each start, since the server may no longer have the attributes.
        val isNewStart = old?.ageAgainst(message) != 0 || old.generation < new.generation
        if (new.status == null && isNewStart && listAt == null) listAt = now + Random.nextLong(15_000, 20_000)
    }

    /** An installation ID stays the same when Firebase registers it again, after the server may have dropped it. */
    fun setToken(token: String) {
        if (token == fcmToken && token.length != INSTALLATION_ID_LENGTH) return
        fcmToken = token
        registration = null
        // Messages to the former token may be lost.
        queueListAndChecks()
    }

    /** The server moves a guest's topics with its token, but may not know that yet, so the choices are sent again. */
    fun signIn(name: String, now: Long) {
        if (name == user) return
        if (user == "") {
            guestChoices?.forEach { outbox.put(Report(it.kind, it.name)) }
        } else if (user != null) {
            signOut(now)
        }
        if (name == "") guestChoices = outbox.reports.filter { it.reversal != null }
        user = name
        registration = null
        outbox.put(Report(Kind.LIST))
    }

    fun signOut(now: Long) {
        outbox.removeAllButSignOuts()
        val former = user ?: return
        outbox.put(Report(Kind.SIGN_OUT, former))
        // The app may have no credentials for the guest any more, whose record then moves to the next user.
        if (former != "") {
            if (guestChoices != null) outbox.put(Report(Kind.SIGN_OUT, ""))
            guestChoices?.mapNotNull { it.reversal }?.forEach(outbox::put)
        }
        cards.clear()
        user = null
        guestChoices = null
        listAt = null
        signedOutAt = now
    }

    fun choose(choice: Report) {
        outbox.put(choice)
        if (user == "") guestChoices = guestChoices.orEmpty().filterNot(choice::replaces) + choice
    }

    fun close(activity: String, now: Long) {
        outbox.remove(Report(Kind.RESTART, activity))
        val record = cards[activity] ?: return
        if (cards.refuse(record, record.shownGeneration, isClosed = true, now)) outbox.put(Report(Kind.LIST))
    }

    /** Android reports a swipe with a delay, in which a newer instance or a restart may have taken the card's place. */
    fun dismiss(activity: String, instance: Long, generation: Long, now: Long) {
        val record = cards[activity]?.takeIf { it.instance == instance } ?: return
        if (!cards.refuse(record, generation, isClosed = false, now)) return
        outbox.remove(Report(Kind.RESTART, activity))
        outbox.put(Report(Kind.LIST))
    }

    /** Also repeats a registration that was refused or is old, because the server expires unused tokens. */
    fun catchUp(now: Long) {
        if (registeredAt?.let { now - it in 0 until REGISTRATION_MILLISECONDS } != true) registration = null
        queueListAndChecks()
    }

    /** Notes an accepted request of the present user. A guest's sign-out names no user, and could now hit this one. */
    fun noteSession(now: Long) {
        val guests = outbox.reports.find { it.kind == Kind.SIGN_OUT && it.name == "" && user != "" } ?: return
        outbox.settle(guests)
        signedOutAt = now
    }

    fun noteRegistered(now: Long) {
        registeredAt = now
        if (user != "") guestChoices = null
    }

    /** Applies the time and the phone's settings, and queues the reports that follow from them. */
    fun advance(phone: Phone) {
        val now = phone.now
        cards.advance(now)
        cards.expireAlerts { clock.timeAt(now, it) - ALERT_MILLISECONDS }
        clock.retain { cards[it] != null }
        outbox.removeExpired(now)
        backlog.advance(now)
        if (user == null) return
        val current = fcmToken?.let { Registration(it, phone.language, phone.areNotificationsEnabled) }
        if (current != registration) {
            registration = current
            registeredAt = null
            outbox.put(Report(Kind.REGISTER))
        }
        if (cards.records.all { it.status != null }) listAt = null
        if (listAt?.let { it <= now } == true) {
            listAt = null
            outbox.put(Report(Kind.LIST))
        }
        for (record in cards.records) if (record.awaitsCheck) outbox.putIfAbsent(Report(Kind.CHECK, record.activity))
        // Replaces a check that is under way, whose state may be older.
        for (activity in cards.takeDueFetches(now)) outbox.put(Report(Kind.CHECK, activity))
        outbox.reports.filter { it.kind == Kind.CHECK && it.name?.let(cards::get)?.isRunning != true }
            .forEach(outbox::remove)
    }

    private fun queueListAndChecks() {
        if (user == null) return
        outbox.put(Report(Kind.LIST))
        for (record in cards.records) if (record.isRunning) outbox.put(Report(Kind.CHECK, record.activity))
    }

    private companion object {
        /** How long after a sign-out FCM may still deliver a message for the former user. */
        const val STORED_MESSAGE_MILLISECONDS: Long = 24 * 3_600_000
        const val REGISTRATION_MILLISECONDS: Long = 48 * 3_600_000

        /** An older alert is silent. */
        const val ALERT_MILLISECONDS: Long = 5 * 60_000
        const val INSTALLATION_ID_LENGTH: Int = 22
    }
}
