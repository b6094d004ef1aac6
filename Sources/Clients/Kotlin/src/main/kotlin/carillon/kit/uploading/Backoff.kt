package carillon.kit.uploading

import kotlin.random.Random

/** The pause after failed requests. It is saved, because Android starts a new process for many messages. */
internal data class Backoff(
    val failures: Long = 0,
    val since: Long = 0,
    val until: Long = 0,
    /** Whether the server has asked for the pause, so that not even a new report may cut it short. */
    val isThrottled: Boolean = false,
) {
    /** A clock that was set back ends the pause instead of prolonging it. */
    fun permits(now: Long, hasNews: Boolean): Boolean = now < since || now >= until || (hasNews && !isThrottled)

    fun afterFailure(retryAfterSeconds: Long?, now: Long): Backoff {
        val own = minOf(1L shl failures.coerceIn(0, 16).toInt(), SECONDS_MAX)
        val seconds = maxOf(own, minOf(retryAfterSeconds ?: 0, RETRY_AFTER_SECONDS_MAX))
        return Backoff(failures + 1, now, now + seconds * Random.nextLong(1000, 1500), retryAfterSeconds != null)
    }

    private companion object {
        const val SECONDS_MAX: Long = 300
        const val RETRY_AFTER_SECONDS_MAX: Long = 3600
    }
}
