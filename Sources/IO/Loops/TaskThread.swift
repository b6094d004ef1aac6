/// A thread for the tasks that name it as their `executorPreference`.
///
/// Swift's own pool creates threads and opens files on demand. It hangs or ends the process when the machine has none
/// left, which is when a node most needs to reload or to shut down gracefully. This thread acquires its resources up
/// front, and ends when its owner and its last task are gone.
package final class TaskThread: TaskExecutor {
    private let jobs: Mailbox<(job: UnownedJob, executor: UnownedTaskExecutor)>

    /// Starts the thread. `name` has at most 15 bytes.
    package init(name: String) {
        let thread = LoopThread(name: name)
        jobs = Mailbox(capacity: .max, wakeup: thread.wakeup)
        thread.start { [jobs] in
            var batch: [(job: UnownedJob, executor: UnownedTaskExecutor)] = []
            while !jobs.isClosed {
                jobs.wakeup.wait()
                jobs.wakeup.clear()
                jobs.take(into: &batch)
                for (job, executor) in batch { job.runSynchronously(on: executor) }
            }
        }
    }

    deinit {
        jobs.close()
        jobs.wakeup.signal()
    }

    /// Runs `body` on this executor, and blocks the caller, which must not be a task, for up to `milliseconds`. Returns
    /// false on a timeout, in which case `body` may still finish later.
    @discardableResult
    package func wait(milliseconds: Int64, _ body: @escaping @Sendable () async -> Void) -> Bool {
        let done = Latch()
        Task.detached(executorPreference: self) {
            await body()
            done.open()
        }
        return done.wait(milliseconds: milliseconds)
    }

    /// Queues a task's job to run on this thread. The Swift runtime calls this.
    package func enqueue(_ job: consuming ExecutorJob) {
        // Once queued, the job may run and release the last reference to this object before this call returns.
        let kept = Unmanaged.passRetained(self)
        defer { kept.release() }
        jobs.post((UnownedJob(job), asUnownedTaskExecutor()))
    }
}
