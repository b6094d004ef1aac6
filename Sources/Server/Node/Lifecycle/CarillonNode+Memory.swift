internal import CLinux

extension CarillonNode {
    /// Hides this process's memory, which holds keys, tokens and payloads. The kernel then writes no core dump, not
    /// even to a collector, and only root can attach a debugger. Call this before keys are read.
    package static func hideMemory() {
        var none = rlimit(rlim_cur: 0, rlim_max: 0)
        setrlimit(Int32(RLIMIT_CORE.rawValue), &none)
        crl_hide_memory()
    }

    /// Returns to the system the memory that only startup needed, and makes jemalloc return freed memory from now on
    /// even while the node is idle. Call this once the node is running.
    ///
    /// jemalloc otherwise returns freed memory only while it allocates, so an idle node would keep its peak.
    package static func trimMemory() {
        crl_return_freed_memory()
    }
}
