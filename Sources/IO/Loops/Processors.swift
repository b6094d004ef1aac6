internal import CLinux

/// The CPUs of this process.
package enum Processors {
    /// How many CPUs the process may run on. A cgroup's quota of CPU time is not considered.
    package static var count: Int { Int(crl_processor_count()) }
}
