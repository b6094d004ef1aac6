package carillon.tests

import carillon.kit.FileStorage
import java.io.File
import java.io.IOException
import java.nio.file.Files
import kotlin.test.assertContains
import kotlin.test.assertEquals
import kotlin.test.assertFalse
import kotlin.test.assertNotEquals
import kotlin.test.assertNull

class StorageTests {
    private val server = ScriptedServer()
    private val storage = MemoryStorage()

    fun aFileKeepsTheDeviceTheUserAndTheCards() {
        val directory = Files.createTempDirectory("carillon-").toFile()
        try {
            val app = server.signedInApp(FileStorage(directory.resolve("state.json")))
            val device = app.carillon.deviceId
            app.receive("start", 5, "attributes" to "\"Köln 🏆\"")
            app.restartProcess()
            app.receive("update", 6, "attributes" to null)
            assertEquals("\"Köln 🏆\"" to score(6), app.shade.getValue(MATCH).run { attributes to state })
            assertEquals(device, app.carillon.deviceId)
            assertEquals(listOf("state.json"), directory.list()?.toList())
        } finally {
            directory.deleteRecursively()
        }
    }

    fun aStateOfRelease04Opens() = expectOpens("0.4")

    fun aStateOfRelease05Opens() = expectOpens("0.5")

    fun aStateOfRelease06Opens() = expectOpens("0.6")

    fun aStateOfRelease07Opens() = expectOpens("0.7")

    fun aStateOfRelease08Opens() = expectOpens("0.8")

    fun aStateOfRelease09Opens() = expectOpens("0.9")

    fun aStateOfRelease010Opens() = expectOpens("0.10")

    /** With CARILLON_WRITE_GOLDEN=1 this first records the file if it is missing. */
    private fun expectOpens(release: String) {
        val fixture = File("Tests/Fixtures/releases/$release/android-state.json")
        if (System.getenv("CARILLON_WRITE_GOLDEN") != null && !fixture.exists()) {
            val app = server.signedInApp(storage)
            app.carillon.follow("team.red").await()
            app.receive("start", 5, "attributes" to "\"Köln\"")
            fixture.writeText("${storage.text}\n")
        }
        storage.text = fixture.readText()
        val app = TestApp(server, storage)
        app.receive("update", 6, "attributes" to null)
        assertEquals("\"Köln\"" to score(6), app.shade.getValue(MATCH).run { attributes to state })
        assertContains(fixture.readText(), app.carillon.deviceId)
    }

    fun aDeviceIdIsSavedBeforeTheAppSeesIt() {
        assertEquals(TestApp(server, storage).carillon.deviceId, TestApp(server, storage).carillon.deviceId)
    }

    fun aCorruptStateIsReportedWithoutItsContentAndReplaced() {
        val app = server.signedInApp(storage)
        app.receive("start", 0)
        val good = checkNotNull(storage.text)
        val texts = (good.indices step 7).map(good::take) +
            listOf("[]", "\u0000".repeat(100), good.replace("\"floor\":0", "\"floor\":\"$TOKEN\""))
        for (text in texts) {
            val device = app.carillon.deviceId
            storage.text = text
            app.errors.clear()
            app.restartProcess()
            app.carillon.signIn("anna").await()
            assertFalse(TOKEN in app.errors.single().stackTraceToString())
            assertNull(app.state, "a notification without a record would stay for ever")
            assertNotEquals(device, app.carillon.deviceId)
            app.restartProcess()
            app.receive("start", 0)
            assertEquals(score(0), app.state)
        }
    }

    fun aFullDiskStopsNeitherCardsNorLaterWrites() {
        val app = server.signedInApp(storage)
        storage.writeFailure = IOException("no space")
        app.receive("start", 5)
        assertEquals(score(5), app.state)
        assertEquals(listOf("no space"), app.errors.map { it.message })
        storage.writeFailure = null
        app.carillon.wake().await()
        app.restartProcess()
        app.receive("update", 4)
        assertEquals(score(5), app.state)
    }

    fun anAlertIsSavedBeforeItIsPosted() {
        val app = server.signedInApp(storage)
        var savedAtPost: String? = null
        app.beforePost = { savedAtPost = storage.text }
        app.receive("start", 0, "alert" to "1")
        storage.text = savedAtPost
        app.restartProcess()
        app.receive("start", 0, "alert" to "1")
        assertEquals(listOf("1"), app.alerts)
    }
}
