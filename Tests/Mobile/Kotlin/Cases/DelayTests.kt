package carillon.tests

import kotlin.random.Random
import kotlin.test.assertEquals
import kotlin.test.assertNull
import kotlin.test.assertTrue

/** Messages that FCM has stored for a phone, whose clock may be wrong. */
class DelayTests {
    private val app = ScriptedServer().signedInApp()

    fun aReturningPhoneRingsForNoOldGoal() {
        app.receive("start", 0)
        app.pass(3 * HOUR)
        for (minute in 1..5) app.receive("update", 600 * minute, "alert" to minute)
        app.receive("end", 3600, "alert" to "6")
        app.pass(SECOND)
        assertEquals(emptyList(), app.alerts)
        assertEquals(listOf(0, 600, 3600).map(::score), app.posts.map { it.state })
    }

    fun aGoalThatWakesThePhoneDoesNotWaitForOldScores() {
        app.receive("start", 0)
        app.pass(410 * SECOND)
        for (number in 1..40) app.receive("update", 10 * number)
        app.receive("update", 410, "alert" to "1")
        assertEquals(listOf(0, 10, 410).map(::score), app.posts.map { it.state })
        assertEquals(listOf("1"), app.alerts)
    }

    fun twoEqualDelaysMayBeChanceButThreeAreAFastClock() {
        for (number in 1..3) {
            app.pass((EPOCH + 3600 * number + 600) * SECOND - app.now)
            app.receive("update", 3600 * number, "alert" to number)
        }
        assertEquals(listOf("3"), app.alerts)
    }

    fun aNewCardRingsOnAClockThatAnotherHasShownToBeFast() {
        app.pass(HOUR)
        for (second in listOf(0, 20)) {
            app.receive("update", second)
            app.pass(20 * SECOND)
        }
        app.receive("start", 40, "activity" to "other", "alert" to "1")
        assertEquals(listOf("1"), app.alerts)
    }

    fun aCardWhoseTimestampsRunAheadSilencesNoAlert() {
        app.receive("start", 0)
        // Five events a second, each with the next timestamp.
        for (second in 1..100) {
            app.pass(SECOND)
            app.receive("update", 5 * second, "activity" to "busy")
        }
        app.restartProcess()
        app.receive("update", 100, "alert" to "goal")
        app.receive("start", 100, "activity" to "new", "alert" to "start")
        app.pass(500 * SECOND)
        app.receive("end", 600, "activity" to "busy", "alert" to "own end")
        app.pass(400 * SECOND)
        app.receive("update", 610, "alert" to "old goal")
        app.receive("end", 1000, "alert" to "end")
        assertEquals(listOf("goal", "start", "own end", "end"), app.alerts)
    }

    fun theNextProcessPostsWhatWasDeferred() {
        app.pass(60 * SECOND)
        app.receive("update", 1)
        app.receive("update", 2, "alert" to "1")
        app.restartProcess()
        app.pass(SECOND)
        assertEquals(listOf(score(1) to null, score(2) to "1"), app.posts.map { it.state to it.alert })
    }

    fun anEndThatAlertsStaysTenSecondsDespiteItsDismissalDate() {
        app.receive("start", 0)
        app.receive("end", 1, "alert" to "1", "dismissal_date" to EPOCH - 3600)
        app.pass(10 * SECOND - 1)
        assertEquals(score(1) to listOf("1"), app.state to app.alerts)
        app.pass(1)
        assertNull(app.state)
    }

    fun aDateMayBeAnyJsonNumber() {
        val dates = listOf("1800000600.75", "1.8000006e9", "18000006E+2", "180000060000e-2").associateWith { 600L } +
            listOf("0", "-1", "-0.5", "-1e400").associateWith { 0L }
        for ((date, seconds) in dates) {
            val app = ScriptedServer().signedInApp()
            app.receive("start", 0, "stale_date" to date)
            assertEquals(seconds == 0L, app.shade[MATCH]?.isStale, date)
            app.receive("end", 1, "dismissal_date" to date)
            assertEquals(((EPOCH + seconds) * SECOND).takeIf { seconds > 0 }, app.shade[MATCH]?.dismissalTime, date)
        }
        for ((second, date) in listOf("1e400", "\"soon\"", "").withIndex()) {
            app.receive("update", second, "stale_date" to date)
            assertEquals(score(second) to false, app.shade[MATCH]?.run { state to isStale })
        }
    }

    fun aPhoneShowsThePresentThroughAnyOutages() {
        val cases = (1..120).flatMap { OutageStory(it).play() }.groupingBy { it }.eachCount()
        for (case in listOf("prompt alert", "old alert", "backlog", "end")) {
            assertTrue(cases.getOrDefault(case, 0) > 20, "too few stories have the case $case: $cases")
        }
    }
}

/**
 * A match in real time, and a phone that goes offline and gets the stored messages repeated, shuffled or in order. The
 * expectations use the true time, which the phone does not know.
 */
private class OutageStory(private val seed: Int) {
    private class Event(val kind: String, val second: Int, val isAlert: Boolean)

    private val random = Random(seed)
    private val clockError = listOf(0, 0, 7 * SECOND, -HOUR, 3 * HOUR, -400 * SECOND).random(random)
    private val app = ScriptedServer().signedInApp().apply { now += clockError }
    private val cases = mutableSetOf<String>()
    private var second = 0

    private val elapsed: Long get() = app.now - clockError - EPOCH * SECOND

    /** Returns the cases that occurred. */
    fun play(): Set<String> {
        app.beforePost = { card ->
            card.alert?.let { check(elapsed - it.toInt() * SECOND < 360 * SECOND) { "an old alert rings: $it" } }
        }
        // Behind a relay, these two are all that the phone has to judge its clock by.
        sendPromptly(Event("start", 0, isAlert = false))
        sendPromptly(next(isAlert = false))
        repeat(random.nextInt(2, 8)) { if (random.nextBoolean()) sendPromptly(next()) else sendAfterOutage() }
        sendPromptly(next("end", isAlert = true))
        cases += "end"
        assertEquals(app.alerts.distinct(), app.alerts, "seed $seed")
        assertEquals(emptyList(), app.errors, "seed $seed")
        return cases
    }

    private fun next(kind: String = "update", isAlert: Boolean = random.nextInt(3) == 0): Event {
        second = maxOf(second, (elapsed / SECOND).toInt()) + random.nextInt(20, 60)
        return Event(kind, second, isAlert)
    }

    private fun sendPromptly(event: Event) {
        app.pass(event.second * SECOND + random.nextLong(2 * SECOND) - elapsed)
        if (random.nextInt(4) == 0) app.restartProcess()
        deliver(event)
        assertEquals(score(event.second), app.state, "seed $seed")
        assertEquals(event.isAlert, "${event.second}" in app.alerts, "seed $seed")
        if (event.isAlert) cases += "prompt alert"
    }

    private fun sendAfterOutage() {
        val events = List(random.nextInt(1, 25)) { next() }
        app.pass((second + listOf(4..10, 10..400, 400..7200).random(random).random(random)) * SECOND - elapsed)
        val stored = events.flatMap { event -> List(random.nextInt(1, 3)) { event } }
        val isShuffled = random.nextInt(3) == 0
        val before = app.posts.size
        app.restartProcess()
        for (event in if (isShuffled) stored.shuffled(random) else stored) {
            deliver(event)
            app.pass(random.nextLong(40))
        }
        if (random.nextInt(4) == 0) app.restartProcess()
        app.pass(SECOND / 2)
        assertEquals(score(second), app.state, "seed $seed")
        val states = app.posts.drop(before).map { it.state }.distinct()
        assertTrue(states.size <= if (isShuffled) 3 else 2, "seed $seed replayed $states")
        if (events.size > 3) cases += "backlog"
        if (events.any { it.isAlert && elapsed - it.second * SECOND > HOUR }) cases += "old alert"
    }

    private fun deliver(event: Event) = app.receive(
        event.kind,
        event.second,
        "alert" to event.second.takeIf { event.isAlert },
        "dismissal_date" to 0.takeIf { event.kind == "end" },
    )
}
