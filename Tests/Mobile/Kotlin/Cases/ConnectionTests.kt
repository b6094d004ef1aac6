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

    /** By default, Carillon's. */
    @Volatile private var body: String? = null

    @Volatile private var hasSession = true

    private fun withApp(jwt: () -> String = ::issueJwt, test: (TestApp) -> Unit) {
        val server = HttpServer.create(InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0)
        server.createContext("/") {
            it.requestBody.readBytes()
            requests += "${it.requestURI} ${it.requestHeaders.getFirst("Authorization")}"
            val status = respond(it)
            it.sendResponseHeaders(status, 0)
            it.responseBody.write((body ?: if (status == 200) "{}" else """{"code":"CRL-W121"}""").toByteArray())
            it.close()
        }
        server.start()
        try {
            test(TestApp(DirectConnection("http://127.0.0.1:${server.address.port}/", "my app") { jwt() }))
        } finally {
            server.stop(0)
        }
    }

    private fun issueJwt(): String = if (hasSession) "jwt${++issued}\n" else error("no session")

    fun onlyCarillonsResponseIsFinal() = withApp { app ->
        app.carillon.signIn("anna").await()
        val bodies = listOf("", "<html>", "Success", "[]", """{"message":"Forbidden","code":"1020"}""")
        for ((status, text) in listOf(200, 400, 403, 404).flatMap { status -> bodies.map { status to it } }) {
            requests.clear()
            respond = { status }
            body = text
            app.carillon.follow("red").await()
            respond = { 200 }
            body = null
            app.pass(HOUR)
            assertEquals(2, requests.size, "$status $text")
        }
    }

    fun aFirewallDoesNotCostASignOutItsJwt() = withApp { app ->
        app.carillon.signIn("anna").await()
        hasSession = false
        respond = { 403 }
        body = "<html>"
        app.carillon.signOut().await()
        respond = { 200 }
        body = null
        app.pass(HOUR)
        assertEquals(List(2) { "/v1/apps/my%20app/devices/remove Bearer jwt1" }, requests.drop(1))
    }

    fun aGuestNeverUsesTheJwtOfAFormerUser() {
        // The app has logged Anna in, and has not called `signIn` for her yet.
        var session = "anna"
        withApp(jwt = { session }) { app ->
            app.carillon.setToken(TOKEN)
            app.carillon.signIn("").await()
            app.carillon.signIn("anna").await()
            app.carillon.signOut().await()
            session = "guest"
            requests.clear()
            app.carillon.signIn("").await()
            assertEquals(setOf("/v1/apps/my%20app/devices Bearer guest"), requests.toSet())
        }
    }

    fun aFormerUsersSignOutIsDroppedIfTheAppHasNoJwt() = withApp { app ->
        hasSession = false
        app.carillon.signIn("anna").await()
        app.carillon.signIn("ben").await()
        hasSession = true
        app.pass(HOUR)
        assertEquals(listOf("/v1/apps/my%20app/devices Bearer jwt1"), requests)
        assertEquals(setOf("no session"), app.errors.map { (it as IllegalStateException).message }.toSet())
    }

    fun timestampsThatRunAheadDoNotOverruleTheDateHeader() = withApp { app ->
        app.now = System.currentTimeMillis()
        app.carillon.signIn("anna").await()
        val second = (app.now / SECOND - EPOCH).toInt()
        for (elapsed in listOf(0, 20, 40)) {
            app.receive("update", second + elapsed + 400)
            app.pass(20 * SECOND)
        }
        app.pass(540 * SECOND)
        app.receive("update", second + 600, "alert" to "1")
        assertEquals(listOf("1"), app.alerts)
    }

    fun theDateHeaderCorrectsAWrongClock() {
        for (error in listOf(3 * HOUR, -3 * HOUR)) {
            withApp { app ->
                app.now = System.currentTimeMillis() + error
                app.carillon.signIn("anna").await()
                val second = (System.currentTimeMillis() / SECOND - EPOCH).toInt()
                app.receive("start", second - 3600, "alert" to "1")
                app.receive("update", second, "alert" to "2")
                app.pass(SECOND)
                assertEquals(listOf("2"), app.alerts)
            }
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
