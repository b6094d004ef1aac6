package carillon.tests

import carillon.kit.CarillonRequest
import carillon.kit.CarillonResponse
import carillon.kit.Json
import carillon.kit.Storage
import carillon.kit.Transport
import java.util.concurrent.CopyOnWriteArrayList

/** The seconds since 1970 at which a test's clock and timestamps begin. */
const val EPOCH: Long = 1_800_000_000
const val MATCH: String = "match/7"
const val TOKEN: String = "token:APA91b0123456789abcdef"

/** Accepts every request and keeps every card, unless [respond] returns a response or throws. */
class ScriptedServer : Transport {
    private val requests: MutableList<CarillonRequest> = CopyOnWriteArrayList()

    @Volatile var respond: (CarillonRequest) -> CarillonResponse? = { null }

    override fun send(request: CarillonRequest): CarillonResponse {
        requests += request
        return respond(request) ?: CarillonResponse(200, if (request.isCheck) """{"keep":true}""" else "{}")
    }

    /** The requests since the last call, as `PATH USER FIELDS` without the device ID, braces and quotes. */
    fun drain(): List<String> = requests.map {
        val user = Json.parse(it.body)["user"]?.string ?: "-"
        val fields = it.body.substringAfter("\"device\":").substringAfter(",", "").removeSuffix("}").replace("\"", "")
        "${it.path} $user $fields".trim()
    }.also { requests.clear() }

    fun answerChecks(body: String) {
        respond = { if (it.isCheck) CarillonResponse(200, body) else null }
    }

    /** An app that Anna has signed in to, with no request pending or recorded. */
    fun signedInApp(storage: Storage = MemoryStorage()): TestApp = TestApp(this, storage).also {
        it.carillon.setToken(TOKEN)
        it.carillon.signIn("anna").await()
        drain()
    }
}

val CarillonRequest.isCheck: Boolean get() = path.endsWith("/check")

fun score(goals: Int): String = """{"goals":$goals}"""

/** A message of [MATCH] with the score [second], that many seconds after [EPOCH]. A null removes a field. */
fun message(kind: String, second: Int, vararg fields: Pair<String, Any?>): Map<String, String> {
    val usual = mapOf("carillon" to kind, "activity" to MATCH, "instance" to 1, "generation" to 1)
    val content = mapOf("type" to "Match", "attributes" to """{"home":"Red"}""", "state" to score(second))
    val all = usual + ("timestamp" to EPOCH + second) + (if (kind == "remove") emptyMap() else content) + fields
    return all.filterValues { it != null }.mapValues { it.value.toString() }
}

fun TestApp.receive(kind: String, second: Int, vararg fields: Pair<String, Any?>) {
    check(carillon.receive(message(kind, second, *fields)))
}

val TestApp.state: String? get() = shade[MATCH]?.state
