internal import CLinux

extension CarillonNode {
    /// Lets nobody see the memory of this process, in which keys, tokens and payloads are: the kernel writes no core
    /// dump, also to no program that collects them, and other processes of the same user may not look. Root may, with
    /// gdb. Call it before keys are read.
    public static func hideMemory() {
        var none = rlimit(rlim_cur: 0, rlim_max: 0)
        setrlimit(RLIMIT_CORE, &none)
        crl_hide_memory()
    }

    /// Gives back what only the start needed, and from now on what a burst leaves behind. Call it once the node runs.
    ///
    /// jemalloc otherwise returns freed memory only while it allocates, so an idle node would keep its peak. Code and
    /// tables that the loader and the start have read leave the resident set; they stay in the kernel's page cache.
    public static func trimMemory() {
        crl_return_freed_memory()
        crl_unmap_clean_pages()
    }
}
