package carillon.kit

import java.util.concurrent.Executor
import java.util.concurrent.LinkedBlockingQueue
import java.util.concurrent.ThreadPoolExecutor
import java.util.concurrent.TimeUnit

/** Runs tasks in order on one thread, which ends when it is idle. */
internal fun serialExecutor(name: String): Executor =
    ThreadPoolExecutor(1, 1, 2, TimeUnit.SECONDS, LinkedBlockingQueue()) { task -> Thread(task, name) }
        .apply { allowCoreThreadTimeOut(true) }
