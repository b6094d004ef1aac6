package carillon.tests

import carillon.kit.Json
import kotlin.concurrent.thread
import kotlin.test.fail

/** One real node with the simulator, shared by all tests. It starts at the first use and ends with this process. */
internal object Node {
    const val APP: String = "cricket"

    private val process = ProcessBuilder("python3", "-B", "Tests/Mobile/Kotlin/node.py")
        .redirectError(ProcessBuilder.Redirect.INHERIT).start()
    private val requests = process.outputStream.bufferedWriter()
    private val responses = process.inputStream.bufferedReader()

    val url: String by lazy { checkNotNull(run("url")?.string) }

    init {
        Runtime.getRuntime().addShutdownHook(
            thread(start = false) {
                requests.close()
                process.waitFor()
            },
        )
    }

    /** Calls a method of `AndroidBackend` in node.py. */
    @Synchronized
    fun run(vararg call: Any?): Json? {
        requests.append(Json.write(call.toList())).append('\n').flush()
        val response = Json.parse(responses.readLine() ?: fail("the node's backend has exited"))
        response["error"]?.let { fail(it.string) }
        return response["result"]
    }

    fun api(method: String, path: String, body: Any? = null): Json =
        checkNotNull(run("call", "$method /v1/apps/$APP/$path", body?.let(Json::write)))

    fun simulator(command: String, vararg fields: Pair<String, Any>): Json =
        checkNotNull(run("simulator", command, fields.toMap()))

    fun waitFor(what: String, details: () -> Any? = { "" }, condition: () -> Boolean) {
        val deadline = System.nanoTime() + 40 * SECOND * 1_000_000
        while (!condition()) {
            if (System.nanoTime() > deadline) fail("waited 40 s for $what. ${details()}")
            run("pause_between_polls")
        }
    }
}
