package carillon.kit.state

import carillon.kit.CarillonException
import carillon.kit.Storage

/** Loads the state and saves its changes. It starts afresh if the state is unreadable, and never throws. */
internal class Store(private val storage: Storage, private val onError: (Throwable) -> Unit) {
    private var saved: String? = null
    private var readFailure: Throwable? = null

    val state: State = runCatching { storage.read().also { saved = it }?.let(StateCodec::decode) }
        .onFailure { readFailure = it }.getOrNull() ?: State()

    init {
        // The app may see a new device ID before any change. A failure is reported by the next `save`.
        runCatching { write() }
    }

    /** Errors are reported here rather than while loading, so that the app's handler may use the library. */
    fun save() {
        readFailure?.let {
            onError(CarillonException("Cannot read the saved state: ${it.message}. Sign in and follow topics again."))
        }
        readFailure = null
        runCatching { write() }.onFailure(onError)
    }

    private fun write() {
        val text = StateCodec.encode(state)
        if (text != saved) storage.write(text)
        saved = text
    }
}
