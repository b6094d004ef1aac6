package carillon.tests

import carillon.kit.Card
import carillon.kit.CarillonException
import carillon.kit.Json
import java.util.UUID
import kotlin.test.assertEquals
import kotlin.test.assertNotNull
import kotlin.test.assertNull
import kotlin.test.assertTrue

/** The library against a real node. Every message is one that the node has sent to the simulator. */
class NodeTests {
    private val id = UUID.randomUUID().toString().take(8)
    private val anna = "anna-$id"
    private val ben = "ben-$id"
    private val topic = "team.$id"
    private val match = "match/$id"
    private val path = "activities/match%2F$id"

    private val SimulatedPhone.card: Card? get() = app.shade[match]

    private fun publish(event: String, goals: Int, vararg fields: Pair<String, Any>, query: String = "") {
        val aps = mapOf("event" to event, "content-state" to mapOf("goals" to goals)) + fields
        Node.api("POST", "$path/events$query", mapOf("aps" to aps))
    }

    private fun alert(title: String): Pair<String, Any> = "alert" to mapOf("title" to title, "body" to "Red v Blue")

    private fun start(audience: String = "topic=$topic", vararg fields: Pair<String, Any>) {
        val type = arrayOf("attributes-type" to "Match", "attributes" to mapOf("home" to "Red"))
        publish("start", 0, *type, alert("Kick-off"), *fields, query = "?$audience")
    }

    private fun fan(user: String = anna): SimulatedPhone = SimulatedPhone(user).apply { carillon.follow(topic).await() }

    private fun watchingFan(user: String = anna): SimulatedPhone = fan(user).apply {
        start()
        runUntilScore(0)
    }

    private fun SimulatedPhone.runUntilScore(goals: Int) = runUntil("score $goals") { card?.state == score(goals) }

    private fun SimulatedPhone.assertAlerts(vararg titles: String) =
        assertEquals(titles.toList(), app.alerts.map { Json.parse(it)["title"]?.string }, "Received: $received")

    private fun devices(user: String): List<Json> = Node.api("GET", "devices?user=$user")["devices"]?.list.orEmpty()

    private fun waitForStartState(state: String) = Node.waitFor("the start to be $state", {
        Node.api("GET", path).text
    }) {
        Node.api("GET", path)["starts"]?.list.orEmpty().any { it["state"]?.string == state }
    }

    fun theDeviceRegistersWithItsSettingsAndTopics() {
        val phone = fan()
        phone.carillon.setMuted(true, topic).await()
        val device = devices(anna).single()
        val fields = listOf("device", "platform", "language").map { device[it]?.string }
        assertEquals(listOf(phone.carillon.deviceId, "android", "de-AT"), fields)
        assertEquals(true, device["activities_enabled"]?.boolean)
        for (list in listOf("topics", "muted_topics")) {
            assertEquals(
                listOf(topic),
                device[list]?.list?.map {
                    it.string
                },
            )
        }
        assertEquals(emptyList(), phone.app.errors)
        phone.carillon.follow("staff")
        phone.carillon.unfollow(topic).await()
        assertEquals(403, (phone.app.errors.single() as CarillonException).status)
        assertEquals(emptyList(), devices(anna).single()["topics"]?.list.orEmpty())
    }

    fun aMatchRunsFromItsStartToItsDismissalDate() {
        val phone = fan()
        start(fields = arrayOf("localized-alerts" to mapOf("de" to mapOf("title" to "Anpfiff", "body" to "Los"))))
        phone.runUntilScore(0)
        assertEquals("Match" to """{"home":"Red"}""", phone.card?.run { type to attributes })
        publish("update", 1, alert("Goal"))
        phone.runUntilScore(1)
        publish("update", 2, "stale-date" to phone.app.now / SECOND + 600)
        phone.runUntilScore(2)
        phone.app.pass(600 * SECOND)
        assertEquals(true, phone.card?.isStale)
        val dismissal = phone.app.now / SECOND + 600
        publish("end", 3, "dismissal-date" to dismissal)
        phone.runUntilScore(3)
        assertEquals(dismissal * SECOND, phone.card?.dismissalTime)
        phone.app.pass(600 * SECOND)
        phone.deliver(phone.received.toList())
        assertNull(phone.card)
        phone.assertAlerts("Anpfiff", "Goal")
        assertEquals(emptyList(), phone.app.errors)
    }

    fun anInstallationIdWorksLikeAToken() {
        val phone = SimulatedPhone(anna, usesInstallationId = true)
        start("user=$anna")
        phone.runUntilScore(0)
        phone.assertAlerts("Kick-off")
    }

    fun anInstallationIdIsRegisteredAgainAfterTheServerHasDroppedIt() {
        val phone = SimulatedPhone(anna, usesInstallationId = true)
        Node.api("POST", "devices/remove", mapOf("user" to anna))
        phone.carillon.setToken(phone.token).await()
        start("user=$anna")
        phone.runUntilScore(0)
    }

    fun theNodes404ForAMangledPathCostsNoFollow() {
        val phone = SimulatedPhone(anna)
        phone.manglesPaths = true
        phone.carillon.follow(topic).await()
        assertEquals(404, (phone.app.errors.single() as CarillonException).status)
        phone.manglesPaths = false
        phone.app.pass(2 * SECOND)
        assertEquals(listOf(topic), devices(anna).single()["topics"]?.list?.map { it.string })
    }

    fun datesWithFractionsAndExponentsWorkAndAnImmediateEndRings() {
        val phone = fan()
        val seconds = phone.app.now / SECOND + 600
        // Kotlin writes such a number like 1.8000006005E9.
        start(fields = arrayOf("stale-date" to seconds + 0.5))
        phone.runUntilScore(0)
        publish("update", 1, "stale-date" to "$seconds.25".toBigDecimal())
        phone.runUntilScore(1)
        publish("end", 2, alert("Full time"), query = "?dismiss_after_s=0")
        phone.runUntilScore(2)
        phone.assertAlerts("Kick-off", "Full time")
        // The node lets an end with an alert stay for 15 s by its own clock, and the library for 10 s by the phone's.
        val dismissalTime = checkNotNull(phone.card?.dismissalTime)
        assertTrue(dismissalTime <= maxOf(System.currentTimeMillis(), phone.app.now) + 16 * SECOND)
        phone.app.pass(maxOf(dismissalTime - phone.app.now, 10 * SECOND))
        assertNull(phone.card)
    }

    fun aMutedCardUpdatesSilently() {
        val phone = watchingFan()
        for ((index, scope) in listOf(topic, null).withIndex()) {
            for (isMuted in listOf(true, false)) {
                val goals = 2 * index + if (isMuted) 1 else 2
                phone.carillon.setMuted(isMuted, scope).await()
                publish("update", goals, alert("Goal $goals"))
                phone.runUntilScore(goals)
            }
        }
        phone.assertAlerts("Kick-off", "Goal 2", "Goal 4")
    }

    fun reversedAndRepeatedMessagesShowTheNewestStateAndAlertOnce() {
        val phone = fan()
        start()
        val messages = phone.takeUntil(score(0)) + (1..3).flatMap { goals ->
            if (goals == 1) publish("update", goals, alert("Goal")) else publish("update", goals)
            phone.takeUntil(score(goals))
        }
        phone.deliver(messages.reversed())
        phone.app.restartProcess()
        phone.deliver(messages)
        assertEquals(listOf(score(3), score(3)), phone.app.posts.map { it.state })
        phone.assertAlerts("Goal")
    }

    fun aSwipedCardReturnsOnlyAfterARestart() {
        val phone = watchingFan()
        publish("update", 1, alert("Goal"))
        val inFlight = phone.takeUntil(score(1))
        phone.app.swipe(match)
        phone.app.restartProcess()
        phone.deliver(inFlight)
        waitForStartState("dismissed")
        publish("update", 2)
        phone.carillon.refresh().await()
        phone.deliver(phone.drain())
        assertEquals(1, phone.app.posts.size)
        phone.carillon.restart(match).await()
        phone.runUntilScore(2)
        publish("update", 3)
        phone.runUntilScore(3)
        phone.assertAlerts("Kick-off")
    }

    fun aCardThatTheAppEndedReturnsAfterARestart() {
        val phone = watchingFan()
        phone.carillon.end(match).await()
        assertNull(phone.card)
        waitForStartState("ended")
        phone.carillon.restart(match).await()
        phone.runUntilScore(0)
    }

    fun anEndedTopicsCardGoesUntilItIsFollowedAgain() {
        val phone = watchingFan()
        phone.carillon.unfollow(topic, endingCards = true).await()
        phone.runUntil("the card to go") { phone.card == null }
        publish("update", 1)
        phone.carillon.follow(topic).await()
        phone.runUntilScore(1)
        phone.deliver(phone.received.reversed())
        assertNotNull(phone.card)
    }

    fun aPhoneCatchesUpAfterDeletedMessages() {
        val phone = watchingFan()
        phone.control("android-offline")
        publish("update", 1)
        Node.waitFor("FCM to accept the update") {
            Node.api("GET", "$path/state")["outcome"]?.string == "apns_accepted"
        }
        Node.run("send_own_messages", phone.token, 100)
        phone.control("android-online")
        val messages = phone.drain()
        assertEquals(listOf(null), messages)
        phone.deliver(messages)
        assertEquals(score(1), phone.card?.state)
    }

    fun aLostEndIsFetchedWhenTheAppOpens() {
        val phone = watchingFan()
        publish("end", 1)
        phone.takeUntil(score(1))
        phone.carillon.refresh().await()
        assertEquals(score(1) to true, phone.card?.run { state to isEnded })
    }

    fun aLostStartIsRepeatedQuietlyWhenTheAppOpens() {
        val phone = fan()
        start()
        phone.takeUntil(score(0))
        // A list that comes just after the start may have been made before it, and so proves nothing.
        Node.waitFor("a list to show the loss", { Node.api("GET", path).text }) {
            phone.carillon.refresh().await()
            Node.api("GET", path)["starts"]?.list.orEmpty().any { it["card"]?.string == "start-lost" }
        }
        phone.runUntilScore(0)
        phone.assertAlerts()
    }

    fun aCardKeepsUpdatingWithANewToken() {
        val phone = watchingFan()
        phone.rotateToken()
        publish("update", 1)
        phone.runUntilScore(1)
        publish("update", 2, alert("Goal"))
        phone.runUntilScore(2)
        phone.assertAlerts("Kick-off", "Goal")
        assertEquals(1, devices(anna).single()["tokens"]?.list?.size)
    }

    fun aGuestsCardKeepsUpdatingAfterTheSignIn() {
        val phone = watchingFan(user = "")
        phone.signIn(anna)
        assertNotNull(phone.card)
        publish("update", 1)
        phone.runUntilScore(1)
        publish("update", 2, alert("Goal"))
        phone.runUntilScore(2)
        phone.assertAlerts("Kick-off", "Goal")
    }

    fun theNextUserNeverSeesAStoredMessageOfTheFormer() {
        val phone = SimulatedPhone(anna)
        start("user=$anna")
        val stored = phone.takeUntil(score(0))
        // Anna's JWT is lost, so that only the token's registration can sign her out.
        phone.app.restartProcess()
        phone.signIn(ben)
        phone.deliver(stored + phone.drain())
        assertEquals(emptyList(), phone.app.posts)
        assertEquals(emptyList(), devices(anna).flatMap { it["tokens"]?.list.orEmpty() })
        assertEquals(1, devices(ben).size)
    }

    fun theNextUserGetsTheSameMatchDespiteTheFormersMessages() {
        val phone = watchingFan()
        phone.carillon.signOut().await()
        assertNull(phone.card)
        assertEquals(emptyList(), devices(anna))
        phone.signIn(ben)
        phone.carillon.follow(topic).await()
        publish("update", 1)
        phone.runUntilScore(1)
        phone.deliver(phone.received.reversed())
        publish("update", 2)
        phone.runUntilScore(2)
    }

    fun aChoiceWaitsForANodeThatIsDown() {
        val phone = watchingFan()
        Node.run("stop_node")
        try {
            phone.carillon.setMuted(true).await()
            phone.app.restartProcess()
        } finally {
            Node.run("start_node")
        }
        phone.runUntil("the retry") { devices(anna).single()["muted"]?.boolean == true }
        publish("update", 1, alert("Goal"))
        phone.runUntilScore(1)
        phone.assertAlerts("Kick-off")
    }
}
