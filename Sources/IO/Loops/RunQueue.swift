/// What the kernel's scheduler reports about the calling thread.
package enum RunQueue {
    /// How long the thread has been ready to run without getting a CPU, also because of a cgroup's quota.
    package static var waitedMilliseconds: Int64? {
        let words: [Substring] = ProcessMemory.read("/proc/thread-self/schedstat")?.split(separator: " ") ?? []
        return words.dropFirst().first.flatMap { Int64($0) }.map { $0 / 1_000_000 }
    }
}
