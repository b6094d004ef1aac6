internal import CLinux
internal import Loops

/// What the process has used so far, as the kernel counts it.
package struct ProcessUsage: Sendable, Hashable {
    /// CPU time of all threads, user and system, in microseconds.
    package var cpuMicroseconds: Int64
    /// Resident memory in bytes.
    package var residentBytes: Int64
    /// Largest resident memory so far in bytes.
    package var residentBytesMax: Int64
    /// The open descriptors and their limit.
    package var descriptors: DescriptorUsage

    /// Returns the process's current usage, from getrusage(2) and /proc/self/statm.
    package static func current() -> ProcessUsage {
        var usage = rusage()
        getrusage(RUSAGE_SELF.rawValue, &usage)
        let peak = Int64(usage.ru_maxrss) * 1024
        return ProcessUsage(
            cpuMicroseconds: microseconds(usage.ru_utime) + microseconds(usage.ru_stime),
            residentBytes: ProcessMemory.resident.map { Int64($0) } ?? peak,
            residentBytesMax: peak, descriptors: .current())
    }

    private static func microseconds(_ time: timeval) -> Int64 {
        Int64(time.tv_sec) * 1_000_000 + Int64(time.tv_usec)
    }
}
