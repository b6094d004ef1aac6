internal import CLinux
internal import CarillonConfiguration
internal import CarillonTelemetry

/// The process's limit of open descriptors. The usual soft limit of 1024 exists for programs that use select(2); with
/// it, 1024 idle connections from strangers would lock every producer out.
enum DescriptorLimit {
    /// Raises the soft limit to the hard one.
    static func raise(_ log: Logger) {
        var limit = rlimit()
        guard getrlimit(Int32(RLIMIT_NOFILE.rawValue), &limit) == 0, limit.rlim_cur < limit.rlim_max else { return }
        let before = limit.rlim_cur
        limit.rlim_cur = limit.rlim_max
        guard setrlimit(Int32(RLIMIT_NOFILE.rawValue), &limit) != 0 else { return }
        log.warning("cannot raise the open file limit", ["limit": .count(before)])
    }

    /// The file descriptors to allow for files, sockets inside the process, and short-lived connections.
    private static let others = 256

    /// The most descriptors that the settings can need: one for each session, HTTP connection and APNs connection, and
    /// five for each other node.
    static func needed(_ settings: Settings) -> Int {
        settings.limits.producers + settings.limits.httpConnections + settings.apps.count
            * settings.delivery.connections * settings.delivery.loops
            + 5 * settings.nodes.count + others
    }
}
