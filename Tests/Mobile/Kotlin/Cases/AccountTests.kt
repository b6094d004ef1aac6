package carillon.tests

import carillon.kit.CarillonResponse
import java.io.IOException
import kotlin.test.assertEquals
import kotlin.test.assertNull

class AccountTests {
    private val server = ScriptedServer()

    private fun registration(user: String): String =
        "devices $user fcm_token:$TOKEN,language:de-AT,activities_enabled:true,os_version:Android"

    private fun switchedApp(): TestApp = server.signedInApp().also {
        it.carillon.signIn("ben").await()
        server.drain()
    }

    fun nothingIsSentOrShownBeforeTheSignIn() {
        val app = TestApp(server)
        app.carillon.follow("red")
        app.carillon.setToken(TOKEN).await()
        app.receive("start", 0)
        assertEquals(emptyList(), server.drain() + app.posts)
        assertNull(app.alarm)
        app.carillon.signIn("anna").await()
        assertEquals(
            listOf(registration("anna"), "devices anna add_topics:[red]", "devices anna cards:[]"),
            server.drain(),
        )
    }

    fun aNewProcessWithTheSameUserAndTokenSendsNothing() {
        val app = server.signedInApp()
        app.pass(100 * HOUR)
        app.restartProcess()
        app.carillon.setToken(TOKEN)
        app.carillon.signIn("anna").await()
        assertEquals(emptyList(), server.drain())
    }

    fun theRegistrationIsRepeatedWhenItChangesOrIsTwoDaysOld() {
        val app = server.signedInApp()
        app.pass(48 * HOUR - 1)
        app.carillon.refresh().await()
        assertEquals(listOf("devices anna cards:[]"), server.drain())
        app.pass(1)
        app.carillon.refresh().await()
        assertEquals(listOf(registration("anna"), "devices anna cards:[]"), server.drain())
        app.language = "fr"
        app.areNotificationsEnabled = false
        app.carillon.wake().await()
        assertEquals(listOf(registration("anna").replace("de-AT", "fr").replace("true", "false")), server.drain())
    }

    fun aSignOutRemovesCardsAndUnsentChoicesAndIgnoresMessages() {
        val app = server.signedInApp()
        app.receive("start", 0)
        server.respond = { throw IOException("offline") }
        app.carillon.follow("red").await()
        app.carillon.signOut().await()
        app.receive("update", 1)
        assertNull(app.state)
        server.respond = { null }
        server.drain()
        app.restartProcess()
        app.pass(HOUR)
        assertEquals(listOf("devices/remove anna end:true"), server.drain())
    }

    fun aFormerUsersSignOutWaitsForTheNetworkButNotForCredentials() {
        val app = server.signedInApp()
        server.respond = { throw IOException("offline") }
        app.carillon.signIn("ben").await()
        server.respond = { if (it.path == "devices/remove") CarillonResponse(401, "") else null }
        server.drain()
        app.pass(HOUR)
        assertEquals(
            listOf("devices/remove anna end:true", registration("ben"), "devices ben cards:[]"),
            server.drain(),
        )
    }

    fun aGuestKeepsItsCardsAndChoices() {
        val app = TestApp(server)
        app.carillon.setToken(TOKEN)
        app.carillon.follow("red")
        app.carillon.signIn("")
        app.carillon.setMuted(true, "red").await()
        app.receive("start", 0)
        assertEquals(registration("-"), server.drain().first())
        app.restartProcess()
        app.carillon.signIn("anna").await()
        val choices = listOf("devices anna add_topics:[red]", "devices anna mute_topics:[red]")
        assertEquals(listOf(registration("anna")) + choices, server.drain().dropLast(1))
        assertEquals(score(0), app.state)
        app.carillon.signOut().await()
        assertEquals(listOf("devices/remove anna end:true"), server.drain())
    }

    fun aGuestsChoicesDoNotPassToTheNextUserIfTheServerMissedTheFirst() {
        val app = TestApp(server)
        app.carillon.setToken(TOKEN)
        app.carillon.signIn("")
        app.carillon.follow("red").await()
        server.respond = { throw IOException("offline") }
        app.carillon.signIn("anna")
        app.carillon.signIn("ben").await()
        server.respond = { null }
        server.drain()
        app.pass(HOUR)
        val signOuts = listOf("devices/remove anna end:true", "devices/remove - end:true")
        assertEquals(signOuts + registration("ben") + "devices ben end_topics:[red]", server.drain().dropLast(1))
    }

    fun aFormerUsersCardIsNeverShownAndDoesNotBlockThePresentUsers() {
        val app = switchedApp()
        server.answerChecks("""{"keep":false,"reason":"not-in-audience"}""")
        app.receive("update", 5, "generation" to 2, "alert" to "1")
        server.respond = { CarillonResponse(403, "") }
        app.receive("update", 6, "generation" to 2)
        assertEquals(emptyList(), app.posts)
        server.respond = { null }
        app.receive("start", 0, "alert" to "2")
        assertEquals(listOf(score(0) to "2"), app.posts.map { it.state to it.alert })
    }

    fun anUncheckedCardWaitsWithItsAlertThroughFailures() {
        val app = switchedApp()
        server.answerChecks("<html>")
        app.receive("start", 0, "alert" to "1")
        app.receive("update", 1)
        assertEquals(emptyList(), app.posts)
        assertEquals(1, server.drain().size)
        server.respond = { null }
        app.restartProcess()
        app.pass(2 * SECOND)
        assertEquals(listOf(score(1) to "1"), app.posts.map { it.state to it.alert })
    }

    fun aRemovalThatMayBeAFormerUsersHidesTheCardUntilACheckKeepsIt() {
        val app = switchedApp()
        app.receive("remove", 0)
        app.receive("start", 0, "alert" to "1")
        assertEquals(score(0), app.state)
        server.respond = { throw IOException("offline") }
        app.receive("remove", 0)
        assertNull(app.state)
        server.respond = { null }
        app.pass(2 * SECOND)
        assertEquals(score(0), app.state)
        server.answerChecks("""{"keep":false}""")
        app.receive("remove", 0)
        app.receive("start", 0, "alert" to "1")
        assertNull(app.state)
        assertEquals(listOf("1"), app.alerts)
    }

    fun aVerdictFromBeforeARemovalDoesNotShowTheCard() {
        val app = switchedApp()
        server.respond = {
            server.answerChecks("""{"keep":false}""")
            // Interrupted, `receive` does not wait for the check that this thread is answering.
            Thread.currentThread().interrupt()
            app.receive("remove", 0)
            check(Thread.interrupted())
            null
        }
        app.receive("start", 0)
        assertEquals(2, server.drain().size)
        assertEquals(emptyList(), app.posts + app.errors)
    }

    fun newCardsAreCheckedForADayAfterASignOut() {
        val app = switchedApp()
        app.pass(24 * HOUR - 1)
        app.receive("start", 86_398)
        app.receive("update", 86_399)
        assertEquals(1, server.drain().size)
        app.pass(1)
        app.receive("start", 86_400, "instance" to 2)
        assertEquals(emptyList(), server.drain())
        assertEquals(score(86_400), app.state)
    }
}
