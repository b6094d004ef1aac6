package carillon.tests

import carillon.kit.Card
import carillon.kit.Carillon
import carillon.kit.Phone
import carillon.kit.Storage
import carillon.kit.Transport
import java.util.concurrent.CompletableFuture
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.TimeUnit

const val SECOND: Long = 1000
const val HOUR: Long = 3600 * SECOND

fun <T> CompletableFuture<T>.await(): T = get(60, TimeUnit.SECONDS)

class MemoryStorage : Storage {
    @Volatile var text: String? = null

    @Volatile var writeFailure: Exception? = null

    override fun read(): String? = text

    override fun write(text: String) {
        writeFailure?.let { throw it }
        this.text = text
    }
}

/** A phone with the app on it. Its clock moves only in [pass]. */
class TestApp(
    private val transport: Transport,
    private val storage: Storage = MemoryStorage(),
    @Volatile override var now: Long = EPOCH * SECOND,
) : Phone {
    val shade: MutableMap<String, Card> = ConcurrentHashMap()
    val posts: MutableList<Card> = CopyOnWriteArrayList()
    val errors: MutableList<Throwable> = CopyOnWriteArrayList()
    val alerts: List<String> get() = posts.mapNotNull { it.alert }

    @Volatile var beforePost: (Card) -> Unit = {}

    @Volatile var alarm: Long? = null

    @Volatile override var language: String = "de-AT"

    @Volatile override var areNotificationsEnabled: Boolean = true

    override val shownActivities: Set<String> get() = shade.keys.toSet()

    var carillon: Carillon = newProcess()
        private set

    override fun post(card: Card) {
        beforePost(card)
        posts += card
        shade[card.activity] = card
    }

    override fun cancel(activity: String) {
        shade -= activity
    }

    override fun wakeAt(time: Long?) {
        alarm = time
    }

    /** The library has no timers of its own, so an idle instance that is dropped is as good as dead. */
    fun restartProcess() {
        carillon = newProcess()
    }

    fun swipe(activity: String) {
        val card = checkNotNull(shade.remove(activity)) { "$activity is not showing" }
        carillon.swiped(card.activity, card.instance, card.generation).await()
    }

    /** Moves the clock, and fires each alarm at its time. */
    fun pass(milliseconds: Long) {
        val end = now + milliseconds
        while (true) {
            now = maxOf(now, alarm?.takeIf { it <= end } ?: break)
            alarm = null
            carillon.wake().await()
            check(alarm?.let { it > now } != false) { "the next alarm is already due" }
        }
        now = end
    }

    private fun newProcess(): Carillon = Carillon(this, storage, transport).also { it.onError = errors::add }
}
