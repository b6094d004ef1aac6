package carillon.kit.uploading

import carillon.kit.CarillonResponse
import carillon.kit.Phone
import carillon.kit.Transport
import carillon.kit.serialExecutor
import carillon.kit.state.State
import carillon.kit.uploading.Report.Kind
import java.io.IOException
import java.util.concurrent.CompletableFuture
import java.util.concurrent.Executor

/**
 * Sends the outbox one report at a time, so that an old choice cannot overtake a new one.
 *
 * [change] runs a function on the thread that owns the state, and then calls [sendNext].
 */
internal class Uploader(
    private val state: State,
    private val phone: Phone,
    private val transport: Transport,
    private val onError: (Throwable) -> Unit,
    private val change: (() -> Unit) -> Unit,
) {
    private val network: Executor = serialExecutor("Carillon requests")
    private val waiting: MutableList<CompletableFuture<Unit>> = mutableListOf()
    private var isSending: Boolean = false

    /** There is one during a request too, because the process may die before the response. */
    val nextAttempt: Long?
        get() = if (isSending) phone.now + RECOVERY_MILLISECONDS else next()?.let { state.backoff.until }

    fun sendNext() {
        if (isSending || !state.backoff.permits(phone.now, state.outbox.hasNews)) return
        val (report, user) = next() ?: return
        val upload = Upload(report, user, state, phone.now)
        state.outbox.hasNews = false
        isSending = true
        network.execute {
            val result = runCatching { transport.send(upload.request) }
            change { finish(upload, result) }
        }
    }

    fun completeWhenIdle(future: CompletableFuture<Unit>) {
        waiting += future
        if (isSending) return
        for (each in waiting) each.complete(Unit)
        waiting.clear()
    }

    private fun next(): Pair<Report, String>? {
        val report = state.outbox.reports.firstOrNull() ?: return null
        return (if (report.kind == Kind.SIGN_OUT) report.name else state.user)?.let { report to it }
    }

    private fun finish(upload: Upload, result: Result<CarillonResponse>) {
        isSending = false
        val response = result.getOrNull()
        val error = result.mapCatching {
            it.check(upload.request)
            upload.accept(it, phone.now)
        }.exceptionOrNull()
        error?.let(onError)
        // The app has no credentials for a former user. Registering the token again signs that user out.
        val isObsolete = upload.user != (state.user ?: upload.user) && error !is IOException
        if (error == null) {
            state.backoff = Backoff()
        } else if (response?.isPermanentFailure == true || (isObsolete && response?.retryAfterSeconds == null)) {
            upload.drop(phone.now)
            state.backoff = Backoff()
        } else {
            // One unavailable activity must not hold up everything else.
            if (response != null && upload.report.kind.mayWait) state.outbox.moveToEnd(upload.report)
            state.backoff = state.backoff.afterFailure(response?.retryAfterSeconds, phone.now)
        }
    }

    private companion object {
        const val RECOVERY_MILLISECONDS: Long = 60_000
    }
}
