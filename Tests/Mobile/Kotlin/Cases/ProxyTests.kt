package carillon.tests

import carillon.kit.CarillonRequest
import carillon.kit.CarillonResponse
import carillon.kit.Json
import java.net.SocketTimeoutException
import java.net.UnknownHostException
import kotlin.random.Random
import kotlin.test.assertEquals
import kotlin.test.assertNull
import kotlin.test.assertTrue

private fun page(status: Int): CarillonResponse = CarillonResponse(status, "<html><body>Blocked</body></html>")

/** Responses that are not Carillon's, and requests that keep failing. */
class ProxyTests {
    private val server = ScriptedServer()
    private val app = server.signedInApp()

    fun aRelaysOwnResponseIsFinalUnlessItIsAPageOrNotFound() {
        val final = listOf(200 to "OK", 204 to "", 400 to """{"error":"<no>"}""", 403 to "", 403 to "Forbidden") +
            (404 to """{"code":"CRL-P110"}""")
        val retried = listOf(200 to "\n<!DOCTYPE html>", 403 to "<h1>No</h1>", 404 to "", 405 to "{}") +
            (404 to """{"code":"CRL-W103"}""")
        for (case in final + retried) {
            server.respond = { CarillonResponse(case.first, case.second) }
            app.carillon.follow("red").await()
            server.respond = { null }
            app.pass(HOUR)
            assertEquals(if (case in final) 1 else 2, server.drain().size, "$case")
        }
    }

    fun aFormerUsersSignOutOutlastsAProxyAndKeepsItsPlace() {
        for (status in listOf(200, 401, 403, 404, 502)) {
            server.respond = { page(status) }
            app.carillon.signIn("ben").await()
            app.pass(HOUR)
            server.respond = { null }
            server.drain()
            app.pass(2 * HOUR)
            assertEquals("devices/remove anna end:true", server.drain().first(), "$status")
            app.carillon.signIn("anna").await()
        }
    }

    fun aFormerUsersSignOutOutlastsARelayThatThrows() {
        server.respond = { error("a firewall has answered") }
        app.carillon.signIn("ben").await()
        server.respond = { null }
        server.drain()
        app.pass(HOUR)
        assertEquals("devices/remove anna end:true", server.drain().first())
    }

    fun aRelayThatRefusesWithAPageIsAskedOnceAnHourInTheEnd() {
        server.respond = { page(403) }
        app.carillon.follow("red").await()
        for (seconds in listOf(1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 600, 1200, 2400, 3600, 3600)) {
            val pause = checkNotNull(app.alarm) - app.now
            assertTrue(pause in seconds * 1000..seconds * 1500, "$pause ms instead of $seconds s")
            app.restartProcess()
            app.pass(pause)
        }
        server.respond = { CarillonResponse(503, "") }
        app.carillon.follow("blue").await()
        assertTrue(checkNotNull(app.alarm) - app.now <= 450 * SECOND)
    }

    fun anInterceptedRestartIsDroppedAfterAnHour() {
        for ((blockedFor, restarts) in listOf(60 * SECOND to 1, HOUR to 0)) {
            server.respond = { page(403) }
            app.carillon.restart(MATCH).await()
            app.pass(blockedFor)
            app.restartProcess()
            server.respond = { null }
            server.drain()
            app.pass(2 * HOUR)
            assertEquals(restarts, server.drain().size)
        }
    }

    fun aPhoneWithoutANetworkTriesOnlyItsFirstRequest() {
        server.respond = { throw UnknownHostException() }
        for (topic in listOf("red", "blue")) app.carillon.follow(topic).await()
        app.pass(HOUR)
        assertEquals(setOf("devices anna add_topics:[red]"), server.drain().toSet())
    }

    fun aGuestsSignOutNeverFollowsTheNextUsersRequests() {
        app.carillon.signIn("").await()
        server.respond = { if (it.path == "devices/remove") page(403) else null }
        app.carillon.signOut()
        app.carillon.signIn("ben").await()
        app.pass(HOUR)
        assertTrue(server.drain().any { it.startsWith("devices ben fcm_token") })
        assertNull(app.alarm)
    }

    fun aGuestsCardIsNotCheckedBeforeTheRegistrationHasMovedIt() {
        val guest = TestApp(server)
        guest.carillon.setToken(TOKEN)
        guest.carillon.signIn("").await()
        guest.receive("start", 0)
        server.respond = { if ("fcm_token" in it.body) page(403) else null }
        guest.carillon.signIn("anna")
        guest.carillon.refresh().await()
        guest.pass(HOUR)
        assertEquals(0, server.drain().count { "/check" in it })
        server.respond = { null }
        guest.pass(2 * HOUR)
        assertEquals(1, server.drain().count { "/check" in it })
    }

    fun theServerEndsUpWithTheUsersChoicesWhateverFailsOnTheWay() {
        for (seed in 1..150) ProxyStory(seed).play()
    }
}

/** A user's random choices, behind a firewall that fails one kind of request or all of them in changing ways. */
private class ProxyStory(private val seed: Int) {
    private val random = Random(seed)
    private val app = TestApp(::serve)
    private val topics = listOf("red", "blue", "green")
    private val chosen = mutableSetOf<String>()
    private var user: String? = null

    /** What the server has stored for each user: topics, and "token". */
    private val stored = mutableMapOf<String, MutableSet<String>>()
    private var blocked: String? = null
    private var failure: () -> CarillonResponse = { page(403) }

    fun play() {
        app.carillon.setToken(TOKEN).await()
        repeat(25) {
            act()
            if (random.nextInt(5) == 0) app.restartProcess()
            app.pass(listOf(0, SECOND, 20 * SECOND).random(random))
        }
        if (user == null) signIn()
        blocked?.takeIf { it.isNotEmpty() }?.let { word ->
            app.carillon.follow("last").await()
            chosen += "last"
            app.pass(HOUR)
            assertTrue("last" in stored[user].orEmpty(), "seed $seed: $word blocks a follow")
        }
        blocked = null
        app.pass(2 * HOUR)
        assertEquals(mapOf(user to chosen + "token"), stored.toMap<String?, Set<String>>(), "seed $seed")
        assertNull(app.alarm, "seed $seed")
    }

    private fun act() {
        val topic = topics.random(random)
        when (if (user == null) 0 else random.nextInt(1, 9)) {
            0 -> signIn()
            1 -> app.carillon.signOut().await().also { user = null }
            2, 3 -> app.carillon.follow(topic).await().also { chosen += topic }
            4 -> app.carillon.unfollow(topic).await().also { chosen -= topic }
            5 -> app.carillon.refresh().await()
            else -> changeFirewall()
        }
    }

    private fun signIn() {
        val name = listOf("anna", "ben").random(random)
        user = name
        chosen.clear()
        app.carillon.signIn(name).await()
    }

    private fun changeFirewall() {
        blocked = listOf(null, "", "devices/remove", "fcm_token", "cards", "red").random(random)
        failure = listOf(
            { page(200) },
            { page(403) },
            { CarillonResponse(404, """{"code":"CRL-W103"}""") },
            { CarillonResponse(502, "") },
            { CarillonResponse(503, "", retryAfterSeconds = 5) },
            { throw SocketTimeoutException() },
        ).random(random)
    }

    private fun serve(request: CarillonRequest): CarillonResponse {
        if (blocked?.let { it in request.path + request.body } == true) return failure()
        val body = Json.parse(request.body)
        val name = checkNotNull(body["user"]?.string)
        val device = stored.getOrPut(name) { mutableSetOf() }
        if (body["fcm_token"] != null) device += "token"
        body["add_topics"]?.list?.forEach { device += it.string.orEmpty() }
        body["remove_topics"]?.list?.forEach { device -= it.string.orEmpty() }
        if (request.path == "devices/remove") stored -= name
        return CarillonResponse(200, "{}")
    }
}
