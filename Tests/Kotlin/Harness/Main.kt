package carillon.tests

import java.lang.reflect.InvocationTargetException
import java.lang.reflect.Modifier
import kotlin.system.exitProcess

private val suites: List<Class<*>> = listOf(
    JsonTests::class.java,
    CardTests::class.java,
    StoryTests::class.java,
    AccountTests::class.java,
    UploadTests::class.java,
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
    val failures = tests.count { (name, test) ->
        val began = System.nanoTime()
        val error = runCatching { test.invoke(test.declaringClass.getConstructor().newInstance()) }.exceptionOrNull()
        println("${if (error == null) "ok" else "FAILED"} $name (${(System.nanoTime() - began) / 1_000_000} ms)")
        ((error as? InvocationTargetException)?.cause ?: error)?.printStackTrace(System.out)
        error != null
    }
    println("${tests.size} tests, $failures failed")
    exitProcess(if (failures == 0 && tests.isNotEmpty()) 0 else 1)
}
