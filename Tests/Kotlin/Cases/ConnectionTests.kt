package carillon.tests

import carillon.kit.DirectConnection
import com.sun.net.httpserver.HttpExchange
import com.sun.net.httpserver.HttpServer
import java.net.InetAddress
import java.net.InetSocketAddress
import java.time.ZoneOffset
import java.time.ZonedDateTime
import java.time.format.DateTimeFormatter
import java.util.concurrent.CopyOnWriteArrayList
import kotlin.test.assertEquals
import kotlin.test.assertFalse
import kotlin.test.assertNotNull
import kotlin.test.assertTrue

class ConnectionTests {
    private val requests: MutableList<String> = CopyOnWriteArrayList()
    private var issued = 0

    @Volatile private var respond: (HttpExchange) -> Int = { 200 }

    private fun withApp(jwt: () -> String = { "jwt${++issued}\n" }, test: (TestApp) -> Unit) {
        val server = HttpServer.create(InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0)
        server.createContext("/") {
            it.requestBody.readBytes()
            requests += "${it.requestURI} ${it.requestHeaders.getFirst("Authorization")}"
            it.sendResponseHeaders(respond(it), -1)
            it.close()
        }
        server.start()
        try {
            test(TestApp(DirectConnection("http://127.0.0.1:${server.address.port}/", "my app") { jwt() }))
        } finally {
            server.stop(0)
        }
    }

    fun theJwtIsKeptUntilItIsRefusedOrTheUserChanges() = withApp { app ->
        app.carillon.signIn("anna").await()
        for ((status, jwt) in listOf(401 to "Bearer jwt1", 403 to "Bearer jwt2")) {
            respond = { if (it.requestHeaders.getFirst("Authorization") == jwt) status else 200 }
            app.carillon.follow("red").await()
        }
        app.carillon.signIn("ben").await()
        assertEquals("/v1/apps/my%20app/devices Bearer jwt1", requests.first())
        assertEquals("1122334", requests.joinToString("") { it.takeLast(1) })
        assertEquals(emptyList(), app.errors)
    }

    fun retryAfterMayBeSecondsOrADate() {
        val date = DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC).plusSeconds(1000))
        for (value in listOf("1000", date)) {
            respond = { 503.also { _ -> it.responseHeaders.add("Retry-After", value) } }
            withApp { app ->
                app.carillon.signIn("anna").await()
                assertTrue(assertNotNull(app.alarm) - app.now in 900 * SECOND..1500 * SECOND, value)
            }
        }
    }

    fun aRedirectIsNotFollowed() = withApp { app ->
        respond = { 307.also { _ -> it.responseHeaders.add("Location", "/elsewhere") } }
        app.carillon.signIn("anna").await()
        assertEquals(1, requests.size)
    }

    fun anInvalidJwtIsNeitherSentNorQuoted() = withApp(jwt = { "secret\nsecret" }) { app ->
        app.carillon.signIn("anna").await()
        assertEquals(emptyList(), requests)
        assertFalse("secret" in app.errors.single().stackTraceToString())
    }
}
