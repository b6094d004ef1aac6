package carillon.tests

import java.lang.reflect.InvocationTargetException
import java.lang.reflect.Modifier
import kotlin.system.exitProcess

private const val FAILURES_MAX: Int = 3

private val suites: List<Class<*>> = listOf(
    JsonTests::class.java,
    CardTests::class.java,
    StoryTests::class.java,
    DelayTests::class.java,
    AccountTests::class.java,
    UploadTests::class.java,
    ProxyTests::class.java,
    ConnectionTests::class.java,
    StorageTests::class.java,
    NodeTests::class.java,
)

/** Runs each public method of the suites on a new instance, or those whose `Suite.method` contains an argument. */
fun main(filters: Array<String>) {
    val tests = suites.flatMap { it.declaredMethods.sortedBy { method -> method.name } }
        .filter { Modifier.isPublic(it.modifiers) && !it.isSynthetic }
        .associateBy { "${it.declaringClass.simpleName}.${it.name}" }
        .filterKeys { name -> filters.isEmpty() || filters.any { it in name } }
    val failed = tests.asSequence().filter { (name, test) ->
        val began = System.nanoTime()
        val error = runCatching { test.invoke(test.declaringClass.getConstructor().newInstance()) }.exceptionOrNull()
        println("${if (error == null) "ok" else "FAILED"} $name (${(System.nanoTime() - began) / 1_000_000} ms)")
        ((error as? InvocationTargetException)?.cause ?: error)?.printStackTrace(System.out)
        error != null
    }
    // With a broken node, each further test would wait until its deadline.
    val failures = failed.take(FAILURES_MAX).count()
    println("${tests.size} tests, $failures failed${if (failures == FAILURES_MAX) " before the run stopped" else ""}")
    exitProcess(if (failures == 0 && tests.isNotEmpty()) 0 else 1)
}
