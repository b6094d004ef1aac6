package carillon.kit.uploading

/** Something that the server must be told or asked. Its request is written when it is sent, so it is never outdated. */
internal class Report(
    val kind: Kind,
    /** The topic, the activity or the former user. */
    val name: String? = null,
) {
    /** With [mayWait], later reports pass it while its activity or feature is unavailable. */
    enum class Kind(val subject: String, val mayWait: Boolean = false) {
        SIGN_OUT("sign-out"),
        REGISTER("device"),
        FOLLOW("topic"),
        UNFOLLOW("topic"),
        END_TOPIC("topic", mayWait = true),
        MUTE("mute", mayWait = true),
        UNMUTE("mute", mayWait = true),
        RESTART("restart", mayWait = true),
        LIST("cards"),
        CHECK("check", mayWait = true),
    }

    /** For a choice about a topic or alerts, the report that restores the default. */
    val reversal: Report?
        get() = when (kind) {
            Kind.FOLLOW, Kind.UNFOLLOW, Kind.END_TOPIC -> Report(Kind.END_TOPIC, name)
            Kind.MUTE, Kind.UNMUTE -> Report(Kind.UNMUTE, name)
            else -> null
        }

    fun replaces(other: Report): Boolean = kind.subject == other.kind.subject && name == other.name
}
