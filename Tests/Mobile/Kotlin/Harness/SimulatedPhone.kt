package carillon.tests

import carillon.kit.Carillon
import carillon.kit.DirectConnection
import carillon.kit.Json

/** The app on one of the simulator's Android phones, connected to the real node's phone listener. */
class SimulatedPhone(user: String, usesInstallationId: Boolean = false) {
    @Volatile private var session: String = user

    var token: String =
        checkNotNull(Node.simulator("android-add", "fid" to usesInstallationId)["tokens"]?.list?.single()?.string)
        private set

    /** Whether requests reach the node under a path that it does not serve. */
    @Volatile var manglesPaths: Boolean = false
    private val direct = DirectConnection(Node.url, Node.APP, ::signJwt)
    private val mangled = DirectConnection("${Node.url}/live", Node.APP, ::signJwt)

    val app: TestApp = TestApp({ (if (manglesPaths) mangled else direct).send(it) }, now = System.currentTimeMillis())
    val carillon: Carillon get() = app.carillon

    /** The data messages that the app has been given. */
    val received: MutableList<Map<String, String>> = mutableListOf()

    init {
        carillon.setToken(token)
        signIn(user)
    }

    fun signIn(user: String) {
        session = user
        carillon.signIn(user).await()
    }

    fun rotateToken() {
        token = checkNotNull(control("android-rotate-token")["token"]?.string)
        carillon.setToken(token).await()
    }

    internal fun control(command: String): Json = Node.simulator(command, "token" to token)

    /** Takes what FCM has delivered, without giving it to the app. Null stands for "deleted messages". */
    fun drain(): List<Map<String, String>?> = control("android-messages")["messages"]?.list.orEmpty().map { message ->
        message["data"]?.let { data -> data.names.associateWith { checkNotNull(data[it]?.string) } }
    }

    /** Takes messages until one has [state]. */
    fun takeUntil(state: String): List<Map<String, String>> {
        val taken = mutableListOf<Map<String, String>>()
        Node.waitFor("a message with $state", { taken }) {
            taken += drain().filterNotNull()
            taken.any { it["state"] == state }
        }
        return taken
    }

    fun deliver(messages: List<Map<String, String>?>) {
        for (message in messages) {
            if (message == null) carillon.refresh().await() else check(carillon.receive(message.also(received::add)))
        }
    }

    /** Lets the phone run in real time. */
    fun runUntil(what: String, condition: () -> Boolean) {
        Node.waitFor(what, { "Shade: ${app.shade}. Received: $received. Errors: ${app.errors}" }) {
            app.pass(maxOf(0, System.currentTimeMillis() - app.now))
            deliver(drain())
            condition()
        }
    }

    private fun signJwt(device: String): String {
        val claims = mapOf("app" to Node.APP, "sub" to session, "device" to device) +
            mapOf("exp" to System.currentTimeMillis() / SECOND + 3600) +
            mapOf("topics" to listOf("team."), "activities" to listOf("match/"))
        return checkNotNull(Node.run("sign", claims)?.string)
    }
}
