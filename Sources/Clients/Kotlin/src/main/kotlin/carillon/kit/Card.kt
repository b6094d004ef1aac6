package carillon.kit

/** What the notification of one activity shows. */
public data class Card(
    /** The activity's name, which is also the notification's tag. */
    public val activity: String,
    public val instance: Long,
    /** Counts this device's starts of the instance. */
    public val generation: Long,
    /** The start's `attributes-type`. */
    public val type: String,
    /** The start's `attributes` as JSON. */
    public val attributes: String,
    /** The newest `content-state` as JSON. */
    public val state: String,
    /** Whether the state's `stale-date` has passed. */
    public val isStale: Boolean,
    /** When an ended card goes, in milliseconds since 1970. Null while the activity runs. */
    public val dismissalTime: Long?,
    /** `aps.alert` as JSON, an object or a string, if this post alerts. */
    public val alert: String?,
) {
    public val isEnded: Boolean get() = dismissalTime != null
}
