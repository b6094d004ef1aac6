package carillon.tests

import kotlin.random.Random
import kotlin.test.assertEquals
import kotlin.test.assertTrue

/**
 * Tells random stories of activities, and delivers their messages shuffled, repeated and with losses, between swipes,
 * pauses and process restarts. The expectation uses only the story's own terms, and no field of a message.
 */
class StoryTests {
    fun thePhoneShowsWhatItHasHeardOfTheStory() {
        val seen = (1..400).flatMap { seed ->
            try {
                play(Random(seed))
            } catch (error: AssertionError) {
                throw AssertionError("seed $seed: ${error.message}", error)
            }
        }.groupingBy { it }.eachCount()
        for (case in listOf("alert", "stale", "ended", "swipe", "return", "hidden")) {
            assertTrue(seen.getOrDefault(case, 0) > 50, "too few stories have the case $case: $seen")
        }
    }

    /** Returns the cases that occurred. */
    private fun play(random: Random): Set<String> {
        val app = ScriptedServer().signedInApp()
        val viewers = listOf("a", "b").associateWith { Viewer() }
        val spread = listOf(1.0, 4.0, 40.0).random(random)
        val deliveries = viewers.keys.flatMap { name ->
            Story(name, random).events.flatMapIndexed { index, event ->
                List(listOf(0, 1, 1, 1, 2).random(random)) { event to index + random.nextDouble(spread) }
            }
        }.sortedBy { it.second }.map { it.first }
        val cases = mutableSetOf<String>()
        var leastLag = 0L
        for (event in deliveries) {
            val viewer = viewers.getValue(event.activity)
            val before = app.posts.size
            app.carillon.receive(event.data)
            val posts = app.posts.drop(before)
            // DelayTests says which alerts are too old. Here only one that is surely recent has to ring.
            val lag = app.now - (EPOCH + event.second) * SECOND
            if (event.kind != "remove") leastLag = minOf(leastLag, lag)
            val isInTime = lag - leastLag <= 300 * SECOND || posts.any { it.alert != null }
            val rings = viewer.hear(event, isInTime, app.now)
            assertEquals(listOfNotNull(event.data["alert"].takeIf { rings }), posts.mapNotNull { it.alert }, "$event")
            assertTrue(posts.size <= 1 && posts.all { viewer.view(app.now) != null }, "$event posted $posts")
            compare(app, viewers, event)
            val view = viewer.view(app.now)
            cases += listOfNotNull(
                "alert".takeIf { rings },
                "hidden".takeIf { view == null },
                "stale".takeIf { view?.isStale == true },
                "ended".takeIf { view?.isEnded == true },
                "return".takeIf { view != null && viewer.hasSwiped },
            )
            if (view != null && random.nextInt(8) == 0) {
                viewer.swipe()
                app.swipe(event.activity)
                cases += "swipe"
            }
            if (random.nextInt(6) == 0) app.restartProcess()
            if (random.nextInt(20) == 0) app.carillon.refresh().await()
            app.pass(random.nextLong(SECOND, 20 * SECOND))
            compare(app, viewers, event)
        }
        assertEquals(emptyList(), app.errors)
        return cases
    }

    private fun compare(app: TestApp, viewers: Map<String, Viewer>, last: Event) {
        for ((name, viewer) in viewers) {
            val shown = app.shade[name]?.run { View(attributes, state, isStale, isEnded) }
            assertEquals(viewer.view(app.now), shown, "$name after $last")
        }
    }
}

/**
 * Something that happened in the [run]th use of a name. A [life] lasts until the server withdraws or restarts the card.
 * Times are seconds after [EPOCH].
 */
private data class Event(
    val activity: String,
    val run: Int,
    val life: Int,
    val kind: String,
    val second: Int,
    val hasAttributes: Boolean,
    val isAlert: Boolean,
    val deadline: Int?,
    val data: Map<String, String>,
)

/** What a server might send to one device for one name. */
private class Story(private val activity: String, private val random: Random) {
    val events: MutableList<Event> = mutableListOf()
    private val reusesInstance = random.nextBoolean()
    private var run = 0
    private var began = 0L
    private var life = 0
    private var generation = 0
    private var floor = 0
    private var second = 0
    private var staleAt: Int? = null

    init {
        repeat(random.nextInt(1, 4)) { tellRun() }
    }

    private fun tellRun() {
        run++
        began = (EPOCH + second + 1) * 1000L
        generation = 1
        floor = 0
        change("start")
        repeat(random.nextInt(12)) {
            when (random.nextInt(10)) {
                0 -> startAgain(isNewLife = false)

                1 -> startAgain(isNewLife = true)

                2 -> {
                    floor = generation + 1
                    add("remove")
                    if (random.nextInt(4) == 0) return
                    startAgain(isNewLife = true)
                }

                else -> change("update")
            }
        }
        if (random.nextInt(4) > 0) change("end")
    }

    private fun startAgain(isNewLife: Boolean) {
        generation++
        if (isNewLife) {
            life++
            floor = generation
        }
        add("start")
    }

    private fun change(kind: String) {
        second += random.nextInt(1, 40)
        staleAt = (second + random.nextInt(60)).takeIf { random.nextBoolean() }
        add(kind, isAlert = random.nextInt(3) == 0)
    }

    private fun add(kind: String, isAlert: Boolean = false) {
        val hasAttributes = kind == "start" || (kind != "remove" && random.nextInt(4) > 0)
        val data = message(
            kind,
            second,
            "activity" to activity,
            "instance" to if (reusesInstance) 1 else run,
            "began" to began.takeIf { reusesInstance || random.nextBoolean() },
            "generation" to generation,
            "floor" to floor.takeIf { it > 0 },
            "attributes" to "$run".takeIf { hasAttributes },
            "alert" to "$second".takeIf { isAlert },
            (if (kind == "end") "dismissal_date" else "stale_date") to staleAt?.plus(EPOCH),
        )
        events += Event(activity, run, life, kind, second, hasAttributes, isAlert, staleAt, data)
    }
}

private data class View(val attributes: String, val state: String, val isStale: Boolean, val isEnded: Boolean)

/** What a user should see of one name, given the events that have arrived. */
private class Viewer {
    private var heard: List<Event> = emptyList()
    private var swipedLives: Set<Int> = emptySet()
    private var rung: List<Event> = emptyList()
    private var seesEnd = false
    private var endRingsUntil = 0L

    val hasSwiped: Boolean get() = swipedLives.isNotEmpty()

    /** Returns whether the event should alert. */
    fun hear(event: Event, isInTime: Boolean, now: Long): Boolean {
        if (heard.any { it.run > event.run }) return false
        if (heard.any { it.run < event.run }) {
            heard = emptyList()
            swipedLives = emptySet()
        }
        if (event.kind == "end" && heard.none { it.kind == "end" }) {
            seesEnd = view(now) != null
            endRingsUntil = if (event.isAlert && isInTime) now + 10 * SECOND else 0
        }
        heard = heard + event
        val isRecent = isInTime && heard.none { it.kind != "remove" && it.second > event.second + 60 }
        val rings = event.isAlert && view(now) != null && isRecent && rung.none { it.second >= event.second }
        if (rings) rung = rung + event
        return rings
    }

    fun swipe() {
        swipedLives = swipedLives + heard.maxOf { it.life }
        seesEnd = false
    }

    fun view(now: Long): View? {
        val newest = heard.filter { it.kind != "remove" }.maxByOrNull { it.second } ?: return null
        val isDue = newest.deadline != null && (EPOCH + newest.deadline) * SECOND <= now
        val life = heard.maxOf { it.life }
        val isEnded = newest.kind == "end"
        val isVisible = when {
            isEnded -> seesEnd && (!isDue || now < endRingsUntil)
            life in swipedLives || heard.any { it.kind == "remove" && it.life == life } -> false
            else -> heard.any { it.hasAttributes }
        }
        return View("${newest.run}", score(newest.second), isDue && !isEnded, isEnded).takeIf { isVisible }
    }
}
