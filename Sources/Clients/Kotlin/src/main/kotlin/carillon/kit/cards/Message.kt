package carillon.kit.cards

import carillon.kit.CarillonException
import carillon.kit.Json

/** An FCM data message of Carillon. The timestamp is in seconds, and the other times are in milliseconds. */
internal data class Message(
    val kind: Kind,
    val activity: String,
    val instance: Long,
    val generation: Long,
    val timestamp: Long = 0,
    val began: Long? = null,
    val floor: Long = 0,
    val type: String? = null,
    val attributes: String? = null,
    val state: String? = null,
    val alert: String? = null,
    val staleTime: Long? = null,
    val dismissalTime: Long? = null,
) {
    val sentAt: Long get() = milliseconds(timestamp)

    /** A start is an update that always has attributes. A check stands for an update whose state did not fit. */
    enum class Kind { UPDATE, CHECK, END, REMOVE }

    companion object {
        const val KEY: String = "carillon"

        /** The end of the year 9999. Sums of such times cannot overflow. */
        private const val SECONDS_MAX: Long = 253_402_300_799

        fun parse(data: Map<String, String>): Message {
            fun invalid(key: String): Nothing =
                throw CarillonException("Dropped an FCM message whose `$key` is missing or invalid.")

            fun number(key: String): Long? = data[key]?.let {
                it.toLongOrNull()?.takeIf { n -> n >= 0 } ?: invalid(key)
            }

            // Any JSON number. The state is worth showing even if its date is something else.
            fun date(key: String): Long? = data[key]?.let(Json::parseOrNull)?.long?.let(::milliseconds)

            val kind = when (data[KEY]) {
                "start", "update" -> Kind.UPDATE
                "check" -> Kind.CHECK
                "end" -> Kind.END
                "remove" -> Kind.REMOVE
                else -> invalid(KEY)
            }
            return Message(
                kind = kind,
                activity = data["activity"]?.ifEmpty { null } ?: invalid("activity"),
                instance = number("instance") ?: invalid("instance"),
                generation = number("generation")?.takeIf { it > 0 } ?: invalid("generation"),
                timestamp = if (kind == Kind.REMOVE) 0 else number("timestamp") ?: invalid("timestamp"),
                began = number("began"),
                floor = number("floor") ?: 0,
                type = data["type"],
                attributes = data["attributes"],
                state = data["state"] ?: if (kind == Kind.UPDATE) invalid("state") else null,
                alert = data["alert"],
                staleTime = date("stale_date"),
                dismissalTime = date("dismissal_date"),
            )
        }

        /** What the response to a check of [card] amounts to, without an alert. Null if it has no news. */
        fun fromVerdict(verdict: Json, card: CardRecord): Message? {
            val removal = Message(Kind.REMOVE, card.activity, card.instance, card.generation, began = card.began)
            if (verdict["keep"]?.boolean == false) return removal
            val aps = verdict["payload"]?.get("aps") ?: return null
            return removal.copy(
                kind = if (aps["event"]?.string == "end") Kind.END else Kind.UPDATE,
                timestamp = verdict["timestamp"]?.long ?: return null,
                state = aps["content-state"]?.text,
                staleTime = aps["stale-date"]?.long?.let(::milliseconds),
                dismissalTime = aps["dismissal-date"]?.long?.let(::milliseconds),
            )
        }

        private fun milliseconds(seconds: Long): Long = seconds.coerceIn(0, SECONDS_MAX) * 1000
    }
}
