package carillon.kit.state

/** The device's fields on the server. */
internal data class Registration(val token: String, val language: String, val isEnabled: Boolean) {
    val fields: Map<String, Any>
        get() = mapOf("fcm_token" to token, "language" to language, "activities_enabled" to isEnabled)
}
