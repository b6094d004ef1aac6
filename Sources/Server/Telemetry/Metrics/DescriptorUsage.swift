internal import CLinux

/// How many descriptors the process has open, and how many it may have.
package struct DescriptorUsage: Sendable, Hashable {
    /// The open descriptors. Before Linux 6.2 this is an estimate.
    package var open: Int
    /// The soft limit, RLIMIT_NOFILE.
    package var limit: Int

    /// Returns the process's current usage. It opens no file, so it also works when no descriptor is left.
    package static func current() -> DescriptorUsage {
        var limits = rlimit()
        let limit = getrlimit(Int32(RLIMIT_NOFILE.rawValue), &limits) == 0 ? Int(clamping: limits.rlim_cur) : .max
        // Linux 6.2 and later give the count as the size of this directory; earlier kernels give 0.
        var status = stat()
        let told = stat("/proc/self/fd", &status) == 0 ? Int(status.st_size) : 0
        let open = told > 0 ? told : estimate(below: limit) { crl_is_open($0) != 0 }
        return DescriptorUsage(open: open, limit: limit)
    }

    /// Estimates the number of open descriptors. It tests each of the first 256 numbers and samples the rest at growing
    /// intervals, so that a limit of a million takes fewer than 2,500 system calls. Sampling works well because the
    /// kernel always assigns the lowest free number.
    static func estimate(below limit: Int, isOpen: (Int32) -> Bool) -> Int {
        let end = min(limit, Int(Int32.max))
        var number = 0
        var count = 0
        while number < end {
            let step = min(1 + number / 256, end - number)
            if isOpen(Int32(number)) { count += step }
            number += step
        }
        return count
    }
}
