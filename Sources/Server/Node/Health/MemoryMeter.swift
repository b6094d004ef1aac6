internal import CarillonCluster
import CarillonPrimitives
internal import Loops

/// Tells the core how much memory the process uses, often enough that a burst of registrations cannot outrun it.
struct MemoryMeter {
    private static let useMilliseconds: Int64 = 50
    /// The interval at which the process's memory limit is read again, because a running container's limit can change.
    private static let limitMilliseconds: Int64 = 5_000

    private var limit: Int = .max
    /// When the memory use and the memory limit are next read.
    private var useAt: BootTime = .distantPast
    private var limitAt: BootTime = .distantPast

    mutating func measure(for core: NodeCore, now: Moment) {
        guard now.boot >= useAt else { return }
        useAt = now.boot + Self.useMilliseconds
        guard let used = ProcessMemory.resident else { return }
        if now.boot >= limitAt {
            limit = ProcessMemory.limit
            limitAt = now.boot + Self.limitMilliseconds
        }
        core.noteMemory(used: used, limit: limit, now: now)
    }
}
