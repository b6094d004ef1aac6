package carillon.kit

import carillon.kit.cards.Message
import carillon.kit.cards.Shade
import carillon.kit.state.State
import carillon.kit.state.Store
import carillon.kit.uploading.Report
import carillon.kit.uploading.Report.Kind
import carillon.kit.uploading.Uploader
import java.util.concurrent.CompletableFuture
import java.util.concurrent.Executor
import java.util.concurrent.TimeUnit
import java.util.concurrent.TimeoutException
import java.util.logging.Level
import java.util.logging.Logger

/**
 * Shows a Carillon cluster's activities as notifications, and keeps the cluster informed. Create one for the app.
 *
 * Call it on any thread. Calls take effect in order on a background thread, and only [receive] blocks. A returned
 * future completes when the change is saved and all requests are sent, or one must be retried later. It never fails.
 */
public class Carillon(private val phone: Phone, storage: Storage, transport: Transport) {
    /** Receives failures of background work, including those that will be retried. By default they are logged. */
    @Volatile public var onError: (Throwable) -> Unit = { log(it) }

    /** The device's name on the server, generated once for each installation. The first use may read the storage. */
    public val deviceId: String get() = store.state.device

    private val worker: Executor = serialExecutor("Carillon")
    private val store: Store by lazy { Store(storage, ::report) }
    private val shade: Shade by lazy {
        // The previous process has not posted what it had deferred.
        Shade(phone, store.state.run { if (backlog.postAt == null) cards.shown else emptyList() }, ::report)
    }
    private val uploader: Uploader by lazy { Uploader(store.state, phone, transport, ::report) { change { it() } } }
    private var wakeTime: Long? = UNKNOWN_TIME

    /**
     * Handles the data of an FCM message, and returns false if it is not Carillon's. The notification is posted before
     * it returns, so do not call it on the main thread or from the library's callbacks. Only a run of stored messages
     * is posted together, half a second after the last.
     */
    public fun receive(data: Map<String, String>): Boolean {
        if (Message.KEY !in data) return false
        var awaitsCheck = false
        val posted = CompletableFuture<Unit>()
        val sent = change(posted) {
            val message = Message.parse(data)
            receive(message, phone.now)
            awaitsCheck = message.kind == Message.Kind.CHECK || cards[message.activity]?.awaitsCheck == true
        }
        posted.join()
        try {
            if (awaitsCheck) sent.get(CHECK_WAIT_SECONDS, TimeUnit.SECONDS)
        } catch (_: TimeoutException) {
            // The check is saved, and posts the card when it is answered.
        } catch (_: InterruptedException) {
            Thread.currentThread().interrupt()
        }
        return true
    }

    /** Registers the Firebase installation ID from `onRegistered`, or the FCM token. An unchanged token is skipped. */
    public fun setToken(token: String): CompletableFuture<Unit> = change { setToken(token) }

    /**
     * Registers the device for the JWT's `sub`. Call it at every launch that has a session, or with `""` for a guest.
     *
     * Nothing is sent or shown before the first call. A different user is signed out first, but a guest keeps its cards
     * and topics.
     */
    public fun signIn(user: String): CompletableFuture<Unit> = change { signIn(user, phone.now) }

    /** Removes all cards, and the device from the server. Wait for the result before you discard the session. */
    public fun signOut(): CompletableFuture<Unit> = change { signOut(phone.now) }

    /** Follows a topic, so that its starts reach this device. */
    public fun follow(topic: String): CompletableFuture<Unit> = change { choose(Report(Kind.FOLLOW, topic)) }

    /** Stops following a topic. With [endingCards], the cards that it has started go, until it is followed again. */
    @JvmOverloads
    public fun unfollow(topic: String, endingCards: Boolean = false): CompletableFuture<Unit> =
        change { choose(Report(if (endingCards) Kind.END_TOPIC else Kind.UNFOLLOW, topic)) }

    /** Turns the alerts of one topic, or of the whole device, off or on. Cards keep updating. */
    @JvmOverloads
    public fun setMuted(isMuted: Boolean, topic: String? = null): CompletableFuture<Unit> =
        change { choose(Report(if (isMuted) Kind.MUTE else Kind.UNMUTE, topic)) }

    /** Asks for a new card of a running activity, also after a swipe or [end]. */
    public fun restart(activity: String): CompletableFuture<Unit> =
        change { outbox.put(Report(Kind.RESTART, activity)) }

    /** Removes an activity's card from this phone. That is reported as an end by the app, not as a dismissal. */
    public fun end(activity: String): CompletableFuture<Unit> = change { close(activity, phone.now) }

    /** Notes that the user has dismissed the notification of the [Card] with these values. */
    public fun swiped(activity: String, instance: Long, generation: Long): CompletableFuture<Unit> =
        change { dismiss(activity, instance, generation, phone.now) }

    /** Posts the cards again and fetches their newest state: when the app opens, and after deleted messages. */
    public fun refresh(): CompletableFuture<Unit> = change {
        wakeTime = UNKNOWN_TIME
        shade.distrust()
        catchUp(phone.now)
    }

    /** Does what has become due, and reports changed settings. See [Phone.wakeAt]. */
    public fun wake(): CompletableFuture<Unit> = change { wakeTime = UNKNOWN_TIME }

    private fun change(posted: CompletableFuture<Unit>? = null, action: State.() -> Unit): CompletableFuture<Unit> {
        val sent = CompletableFuture<Unit>()
        worker.execute {
            // First, so that the shade knows the cards from before the action.
            val shade = shade
            runCatching { store.state.action() }.onFailure(::report)
            runCatching { synchronize(shade) }.onFailure(::report)
            posted?.complete(Unit)
            uploader.completeWhenIdle(sent)
        }
        return sent
    }

    private fun synchronize(shade: Shade) {
        val state = store.state
        state.advance(phone)
        val cards = state.cards.shown
        val postAt = state.backlog.postAt
        if (postAt == null) state.cards.clearAlerts()
        // Saved first, so that a message that is delivered again after a crash cannot alert twice.
        store.save()
        shade.show(cards, defersPosts = postAt != null)
        uploader.sendNext()
        val next = listOfNotNull(
            postAt,
            state.cards.nextChange,
            state.cards.nextFetch,
            state.listAt,
            uploader.nextAttempt,
        ).minOrNull()
        if (next != wakeTime) phone.wakeAt(next)
        wakeTime = next
    }

    private fun report(error: Throwable) {
        runCatching { onError(error) }.onFailure { log(it) }
    }

    private companion object {
        /** FCM gives its service about ten seconds. */
        const val CHECK_WAIT_SECONDS: Long = 8
        const val UNKNOWN_TIME: Long = -1

        fun log(error: Throwable) = Logger.getLogger("Carillon").log(Level.WARNING, error.message, error)
    }
}
