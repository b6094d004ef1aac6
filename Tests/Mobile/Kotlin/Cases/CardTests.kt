package carillon.tests

import carillon.kit.Card
import carillon.kit.CarillonResponse
import kotlin.concurrent.thread
import kotlin.test.assertEquals
import kotlin.test.assertFalse
import kotlin.test.assertNull
import kotlin.test.assertTrue

class CardTests {
    private val server = ScriptedServer()
    private val app = server.signedInApp()

    private fun list(status: String, generation: Int = 1): String =
        "devices anna cards:[{activity:$MATCH,instance:1,generation:$generation,status:$status}]"

    fun aStartIsPostedBeforeReceiveReturnsAndIsNotReported() {
        app.receive("start", 0, "alert" to "\"Kick-off\"")
        val card = Card(MATCH, 1, 1, "Match", """{"home":"Red"}""", score(0), false, null, "\"Kick-off\"")
        assertEquals(listOf(card), app.posts)
        app.pass(HOUR)
        assertEquals(emptyList(), server.drain())
    }

    fun otherMessagesAreLeftToTheApp() {
        assertFalse(app.carillon.receive(message("start", 0) - "carillon"))
        assertEquals(emptyList(), app.posts + app.errors)
    }

    fun malformedMessagesAreReportedAndDropped() {
        val faults = listOf("carillon" to "pause", "activity" to "", "instance" to "x", "generation" to 0) +
            listOf("timestamp" to null, "state" to null, "floor" to "-1")
        for (fault in faults) app.receive("update", 1, fault)
        assertEquals(faults.map { it.first }, app.errors.map { it.message.orEmpty().split('`')[1] })
        assertEquals(emptyList(), app.posts)
    }

    fun aLateAlertShowsTheNewestStateUnlessItIsOverAMinuteOld() {
        app.receive("update", 100)
        app.receive("update", 39, "alert" to "1")
        app.receive("update", 40, "alert" to "2")
        assertEquals(listOf(score(100) to null, score(100) to "2"), app.posts.map { it.state to it.alert })
    }

    fun aCardWithoutAttributesAsksOnceForEachStart() {
        app.receive("update", 5, "attributes" to null)
        app.restartProcess()
        app.pass(14 * SECOND)
        assertEquals(emptyList(), server.drain())
        app.pass(6 * SECOND)
        assertEquals(listOf("devices anna cards:[]"), server.drain())
        app.receive("update", 6, "attributes" to null)
        app.pass(HOUR)
        assertEquals(emptyList(), server.drain() + app.posts)
        app.receive("update", 7, "attributes" to null, "generation" to 2)
        app.pass(20 * SECOND)
        assertEquals(listOf("devices anna cards:[]"), server.drain())
        app.receive("start", 0, "generation" to 3)
        assertEquals(score(7), app.state)
    }

    fun aStartThatIsOnlyLateIsNotAskedFor() {
        app.receive("update", 5, "attributes" to null)
        app.receive("start", 0)
        app.pass(HOUR)
        assertEquals(emptyList(), server.drain())
    }

    fun aSwipeIsListedUntilAnHourAfterTheServerKnows() {
        app.receive("start", 0)
        app.swipe(MATCH)
        assertEquals(listOf(list("dismissed")), server.drain())
        app.receive("start", 1, "generation" to 2)
        app.carillon.refresh().await()
        assertEquals(listOf(list("dismissed")), server.drain())
        app.pass(HOUR)
        app.carillon.refresh().await()
        assertEquals(listOf("devices anna cards:[]"), server.drain())
        assertEquals(1, app.posts.size)
    }

    fun anUpdateThatOvertakesTheReportOfASwipeIsTakenBack() {
        app.receive("start", 0)
        app.receive("update", 1)
        app.carillon.swiped(MATCH, 1, 1).await()
        assertNull(app.state)
    }

    fun aLateReportOfASwipeSparesARestartAndANewInstance() {
        app.receive("start", 0, "generation" to 2, "floor" to 2)
        app.carillon.swiped(MATCH, 1, 1).await()
        assertEquals(score(0), app.state)
        app.receive("start", 1, "instance" to 2)
        app.carillon.swiped(MATCH, 1, 2).await()
        assertEquals(score(1), app.state)
        assertEquals(emptyList(), server.drain())
    }

    fun aSwipeHoldsAgainstAFloorThatCameBeforeIt() {
        app.receive("update", 1, "floor" to 2)
        app.swipe(MATCH)
        app.receive("update", 2, "floor" to 2)
        assertNull(app.state)
    }

    fun theAppsEndIsListedAsClosedAndCancelsAPendingRestart() {
        app.receive("start", 0)
        server.respond = { CarillonResponse(503, "", 5) }
        app.carillon.restart(MATCH).await()
        server.respond = { null }
        server.drain()
        app.carillon.end(MATCH).await()
        app.receive("update", 1)
        app.pass(HOUR)
        assertNull(app.state)
        assertEquals(listOf(list("closed")), server.drain())
    }

    fun anEndStaysForFourHoursAndItsSwipeIsNotReported() {
        app.receive("start", 0)
        app.receive("end", 1, "state" to null)
        app.pass(4 * HOUR - 1)
        assertEquals(score(0) to true, app.shade.getValue(MATCH).run { state to isEnded })
        app.pass(1)
        assertNull(app.state)
        app.receive("start", 2, "instance" to 2)
        app.receive("end", 3, "instance" to 2)
        app.swipe(MATCH)
        assertEquals(emptyList(), server.drain())
    }

    fun anEndIsFinalEvenAgainstANewerUpdate() {
        app.receive("start", 0)
        app.receive("end", 1)
        app.receive("update", 2)
        assertEquals(score(1), app.state)
        app.receive("end", 1, "instance" to 2)
        app.receive("start", 2, "instance" to 2, "generation" to 2, "floor" to 2)
        assertNull(app.state)
    }

    fun aCardAndItsRecordGoTwoDaysAfterTheLastChange() {
        app.receive("start", 5)
        app.pass(48 * HOUR - 1)
        assertEquals(score(5), app.state)
        app.pass(1)
        assertNull(app.state)
        assertNull(app.alarm)
        app.receive("start", 0)
        assertEquals(score(0), app.state)
    }

    fun refreshPostsAgainSilentlyAfterAReboot() {
        app.receive("start", 0, "alert" to "1")
        app.shade.clear()
        app.alarm = null
        app.restartProcess()
        app.carillon.refresh().await()
        assertEquals(score(0), app.state)
        assertEquals(listOf("1"), app.alerts)
        assertEquals(app.now + 48 * HOUR, app.alarm)
        val check = "activities/match%2F7/cards/check anna instance:1,generation:1"
        assertEquals(listOf(list("running"), check), server.drain())
    }

    fun aCheckBringsTheStateAndLeavesTheAlertToItsMessage() {
        app.receive("start", 0)
        val aps = """{"event":"update","content-state":${score(9)},"alert":"9","stale-date":$EPOCH}"""
        server.answerChecks("""{"keep":true,"timestamp":${EPOCH + 9},"payload":{"aps":$aps}}""")
        app.carillon.refresh().await()
        assertEquals(score(9) to true, app.shade.getValue(MATCH).run { state to isStale })
        assertEquals(emptyList(), app.alerts)
        app.receive("update", 9, "alert" to "9")
        assertEquals(listOf("9"), app.alerts)
    }

    fun aStateThatDoesNotFitItsMessageIsFetched() {
        app.receive("start", 0)
        val aps = """{"event":"update","content-state":${score(9)}}"""
        server.answerChecks("""{"keep":true,"timestamp":${EPOCH + 9},"payload":{"aps":$aps}}""")
        app.receive("check", 9, "state" to null, "type" to null, "attributes" to null, "alert" to "9")
        assertEquals(score(9), app.shade.getValue(MATCH).state)
        assertEquals(listOf("9"), app.alerts)
        assertTrue(app.errors.isEmpty())
    }

    fun aFetchWaitsForItsStartAndIsRepeatedUntilItBringsTheState() {
        server.answerChecks("""{"keep":true}""")
        app.receive("check", 9, "state" to null, "type" to null, "attributes" to null)
        app.receive("start", 0)
        app.pass(60 * SECOND)
        assertEquals(score(0), app.shade.getValue(MATCH).state)
        val aps = """{"event":"update","content-state":${score(9)}}"""
        server.answerChecks("""{"keep":true,"timestamp":${EPOCH + 9},"payload":{"aps":$aps}}""")
        app.restartProcess()
        app.pass(120 * SECOND)
        assertEquals(score(9), app.shade.getValue(MATCH).state)
        server.drain()
        app.pass(HOUR)
        assertEquals(emptyList(), server.drain())
    }

    fun aCheckRemovesOnlyTheGenerationThatItAskedAbout() {
        app.receive("start", 0)
        server.answerChecks("""{"keep":false,"reason":"replaced"}""")
        app.carillon.refresh().await()
        assertNull(app.state)
        assertEquals(list("removed"), server.drain().last())
        app.receive("start", 0, "generation" to 2)
        server.respond = {
            if (it.isCheck) app.receive("start", 0, "generation" to 3)
            CarillonResponse(200, """{"keep":false}""")
        }
        app.carillon.refresh().await()
        assertEquals(3, app.shade[MATCH]?.generation)
    }

    fun anEarlierStartOfTheSameInstanceUpdatesTheCard() {
        app.receive("start", 10, "began" to (EPOCH + 10) * 1000)
        app.receive("update", 11, "began" to EPOCH * 1000)
        assertEquals(score(11), app.state)
    }

    fun anUndatedEndDoesNotStopALaterUseOfTheName() {
        app.receive("end", 1)
        app.receive("start", 10, "began" to (EPOCH + 10) * 1000)
        app.receive("end", 1)
        app.receive("update", 11, "began" to (EPOCH + 10) * 1000)
        assertEquals(score(11), app.state)
    }

    fun aVerdictDoesNotApplyToALaterUseOfTheName() {
        app.receive("start", 0, "began" to EPOCH * 1000)
        server.respond = {
            if (it.isCheck) app.receive("start", 1, "began" to (EPOCH + 1) * 1000)
            CarillonResponse(200, """{"keep":false}""")
        }
        app.carillon.refresh().await()
        assertEquals(score(1), app.state)
    }

    fun aCheckDropsTheCardOfAnEarlierUseOfTheName() {
        app.receive("start", 0, "began" to EPOCH * 1000)
        server.answerChecks("""{"keep":true,"began":${EPOCH * 1000}}""")
        app.carillon.refresh().await()
        assertEquals(score(0), app.state)
        server.answerChecks("""{"keep":true,"began":${(EPOCH + 5) * 1000}}""")
        app.carillon.refresh().await()
        assertNull(app.state)
        assertEquals("devices anna cards:[]", server.drain().last())
        app.receive("start", 5, "began" to (EPOCH + 5) * 1000, "generation" to 2)
        assertEquals(score(5), app.state)
    }

    fun theListHasAtMost64CardsAndPrefersRunningOnes() {
        for (number in 1..70) app.receive(if (number <= 10) "remove" else "start", 0, "activity" to "order/$number")
        app.carillon.refresh().await()
        val statuses = Regex("status:(\\w+)").findAll(server.drain().first()).groupingBy { it.groupValues[1] }
        assertEquals(mapOf("running" to 60, "removed" to 4), statuses.eachCount())
    }

    fun aFailureOfTheAppsCodeAffectsOnlyThatPost() {
        app.beforePost = { check(it.state != score(0)) { "cannot draw" } }
        app.receive("start", 0)
        app.receive("update", 1)
        assertEquals(listOf("cannot draw"), app.errors.map { it.message })
        assertEquals(score(1), app.state)
    }

    fun messagesOnManyThreadsNeverGoBackOrAlertTwice() {
        List(4) { thread { for (second in 1..100) app.receive("update", second, "alert" to second) } }
            .forEach { it.join() }
        assertEquals((1..100).map { score(it) to "$it" }, app.posts.map { it.state to it.alert })
        assertTrue(app.errors.isEmpty())
    }
}
