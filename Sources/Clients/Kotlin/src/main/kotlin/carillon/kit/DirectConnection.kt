package carillon.kit

import java.net.HttpURLConnection
import java.net.URI

/**
 * Sends requests to the phone listener at `url`.
 *
 * [fetchJwt] gets a JWT for a device ID from your backend, and may block. The JWT stays in memory until the user
 * changes or the server refuses it.
 */
public class DirectConnection(url: String, app: String, private val fetchJwt: (device: String) -> String) : Transport {
    private class Credentials(val user: String, val jwt: String)

    private val base: String = "${url.trimEnd('/')}/v1/apps/${app.toPathSegment()}/"

    @Volatile private var cached: Credentials? = null

    override fun send(request: CarillonRequest): CarillonResponse {
        cached?.takeIf { it.user == request.user }?.let {
            val response = send(request, it.jwt)
            // A new JWT may also permit more, such as an order that was placed after the last one was signed.
            if (response.status != 401 && response.status != 403) return response
        }
        cached = null
        val jwt = fetchJwt(request.device).trim()
        // HttpURLConnection would quote an invalid header in its exception.
        if (jwt.isEmpty() || jwt.any { it !in '!'..'~' }) {
            throw CarillonException("`fetchJwt` returned text that is not a JWT. Check your backend's response.")
        }
        cached = Credentials(request.user, jwt)
        return send(request, jwt)
    }

    private fun send(request: CarillonRequest, jwt: String): CarillonResponse =
        with(URI(base + request.path).toURL().openConnection() as HttpURLConnection) {
            connectTimeout = TIMEOUT_MILLISECONDS
            readTimeout = TIMEOUT_MILLISECONDS
            instanceFollowRedirects = false
            requestMethod = "POST"
            doOutput = true
            setRequestProperty("Authorization", "Bearer $jwt")
            setRequestProperty("Content-Type", "application/json")
            outputStream.use { it.write(request.body.toByteArray()) }
            val body = (if (responseCode < 400) inputStream else errorStream)?.use { it.reader().readText() }
            CarillonResponse(responseCode, body.orEmpty(), retryAfterSeconds())
        }

    /** A proxy may send a date instead of seconds. */
    private fun HttpURLConnection.retryAfterSeconds(): Long? = getHeaderField("Retry-After")?.toLongOrNull()
        ?: getHeaderFieldDate("Retry-After", 0).takeIf { it > 0 }?.let { (it - System.currentTimeMillis()) / 1000 }

    private companion object {
        const val TIMEOUT_MILLISECONDS: Int = 15_000
    }
}
