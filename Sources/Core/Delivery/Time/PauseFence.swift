package import CarillonPrimitives

/// Tells a sending loop when the requests that it chose before an app's pause may no longer be written.
///
/// A valid lease is not enough for those: a stalled thread or connection can outlast the lease under which they were
/// chosen, and find it renewed.
package struct PauseFence: Sendable {
    /// A healthy connection delivers its requests within this time. Resetting it sooner would lose their alerts.
    private static let graceMilliseconds: Int64 = 500

    package private(set) var pausedApps: Set<UInt16> = []
    /// The paused apps whose undelivered requests must be dropped before anything else is written for them.
    package private(set) var overdueApps: Set<UInt16> = []
    private var deadlines: [UInt16: BootTime] = [:]
    /// Until when the previous reading allows writes, should it turn out to be the last before a pause.
    private var allowedUntil: BootTime = .distantPast

    package init() {}

    /// Call it with every reading of the lease.
    package mutating func observe(_ lease: SendingLease, now: BootTime) {
        defer { allowedUntil = min(lease.untilBootMilliseconds, now + Self.graceMilliseconds) }
        guard !deadlines.isEmpty || lease.pausedApps != pausedApps else { return }
        for app in lease.pausedApps.subtracting(pausedApps) { deadlines[app] = allowedUntil }
        pausedApps = lease.pausedApps
        deadlines = deadlines.filter { lease.pausedApps.contains($0.key) }
        overdueApps = Set(deadlines.filter { $0.value <= now }.keys)
    }

    /// Records that these apps have no earlier request left, so that the ends which pass a pause can be written.
    package mutating func noteCut(_ apps: Set<UInt16>) {
        for app in apps { deadlines[app] = nil }
        overdueApps.subtract(apps)
    }
}
