package carillon.tests

import carillon.kit.CarillonException
import carillon.kit.CarillonResponse
import java.io.IOException
import java.util.concurrent.CompletableFuture
import kotlin.test.assertEquals
import kotlin.test.assertNotNull
import kotlin.test.assertNull
import kotlin.test.assertTrue

class UploadTests {
    private val server = ScriptedServer()
    private val app = server.signedInApp()

    fun theBackoffDoublesToFiveMinutesAcrossProcesses() {
        server.respond = { throw IOException("offline") }
        app.carillon.follow("red").await()
        for (seconds in listOf(1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300)) {
            val pause = assertNotNull(app.alarm) - app.now
            assertTrue(pause in seconds * 1000..seconds * 1500, "$pause ms instead of $seconds s")
            app.restartProcess()
            app.carillon.wake().await()
            assertEquals(1, server.drain().size)
            app.pass(pause)
        }
        server.respond = { null }
        app.pass(HOUR)
        assertNull(app.alarm)
    }

    fun aNewChoiceCutsABackoffShortButNotARetryAfter() {
        server.respond = { CarillonResponse(500, "") }
        app.carillon.follow("red").await()
        server.respond = { CarillonResponse(429, "", retryAfterSeconds = 600) }
        app.carillon.follow("blue").await()
        assertEquals(2, server.drain().size)
        server.respond = { null }
        app.restartProcess()
        app.carillon.unfollow("red").await()
        app.pass(600 * SECOND - 1)
        assertEquals(emptyList(), server.drain())
        app.pass(300 * SECOND)
        assertEquals(listOf("devices anna add_topics:[blue]", "devices anna remove_topics:[red]"), server.drain())
    }

    fun aClockThatIsSetBackDoesNotProlongAPause() {
        server.respond = { CarillonResponse(429, "", retryAfterSeconds = 10) }
        app.carillon.follow("red").await()
        app.now -= HOUR
        app.carillon.wake().await()
        assertEquals(2, server.drain().size)
    }

    fun onlyTemporaryFailuresAreRetried() {
        val attempts = listOf(302, 400, 401, 403, 404, 408, 409, 429, 500, 503).associateWith { status ->
            server.respond = { CarillonResponse(status, """{"code":"CRL-P1","detail":"Why."}""") }
            app.carillon.setMuted(true).await()
            server.respond = { null }
            app.pass(HOUR)
            assertEquals(status, (app.errors.last() as CarillonException).status)
            server.drain().size
        }
        assertEquals(setOf(302, 401, 408, 429, 500, 503), attempts.filterValues { it == 2 }.keys)
        assertEquals("POST devices failed with status 503. CRL-P1 Why.", app.errors.last().message)
    }

    fun aRefusedRegistrationIsRepeatedWhenTheAppOpens() {
        server.respond = { CarillonResponse(400, "{}") }
        app.carillon.setToken("another-$TOKEN").await()
        app.pass(HOUR)
        assertEquals(1, server.drain().count { "fcm_token" in it })
        app.carillon.refresh().await()
        assertEquals(1, server.drain().count { "fcm_token" in it })
    }

    fun anUnavailableActivityDoesNotHoldUpOtherRequests() {
        server.respond = { if (it.path == "devices") null else CarillonResponse(503, "", 1) }
        app.carillon.restart("é/.. +").await()
        app.carillon.unfollow("red", endingCards = true).await()
        app.pass(10 * SECOND)
        val restart = "activities/%C3%A9%2F%2E%2E%20%2B/cards/restart anna"
        assertEquals(listOf(restart, restart, "devices anna end_topics:[red]"), server.drain().take(3))
    }

    fun aSlowRequestNeitherDelaysCardsNorLosesALaterChoice() {
        val (arrived, released) = List(2) { CompletableFuture<Unit>() }
        server.respond = {
            arrived.complete(Unit)
            released.await()
            null
        }
        app.carillon.follow("red")
        arrived.await()
        val sent = app.carillon.unfollow("red")
        app.receive("start", 0)
        assertEquals(score(0), app.state)
        assertEquals(app.now + 60 * SECOND, app.alarm, "an alarm covers the death of the process")
        released.complete(Unit)
        sent.await()
        assertEquals(listOf("devices anna add_topics:[red]", "devices anna remove_topics:[red]"), server.drain())
    }
}
