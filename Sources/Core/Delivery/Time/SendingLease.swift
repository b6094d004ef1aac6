public import CarillonPrimitives

/// Tells a node's sending loops until when they may send, and what time the cluster has agreed on.
///
/// The lease is measured on the boot clock. That clock may stop while a virtual machine is paused, so the wall clock is
/// checked too: the lease ends as soon as it has expired on either clock. A step of the wall clock invalidates the
/// lease until the coordinator has verified the clock again.
public struct SendingLease: Hashable, Sendable {
    /// The most by which the wall clock may jump against the boot clock before the lease is invalid. A larger jump
    /// means that the clock was set or the machine was paused.
    public static let stepMilliseconds: Int64 = 500

    /// When the lease ends; `.distantFuture` if it never does.
    public var untilBootMilliseconds: BootTime
    /// The offset to add to the boot clock to get the cluster's agreed time; nil if clocks are not checked.
    public var clockMilliseconds: Int64?
    /// This node's share of each app's cluster-wide rate limit. The shares expire with the lease.
    package var shares: [CeilingShare] = []
    /// The apps that an admin has paused.
    package var pausedApps: Set<UInt16> = []

    /// Makes a lease; without `clockMilliseconds` the wall clock counts as right, whatever it shows.
    public init(untilBootMilliseconds: BootTime, clockMilliseconds: Int64? = nil) {
        self.untilBootMilliseconds = untilBootMilliseconds
        self.clockMilliseconds = clockMilliseconds
    }

    /// Whether the lease is valid at `now`, an uncorrected reading of the machine's clocks.
    public func isHeld(at now: Moment) -> Bool {
        guard untilBootMilliseconds < .distantFuture else { return true }
        guard let clockMilliseconds else { return now.boot < untilBootMilliseconds }
        let step = now.clockMilliseconds &- clockMilliseconds
        return step.magnitude <= Self.stepMilliseconds.magnitude
            && now.boot + max(0, step) < untilBootMilliseconds
    }

    /// `now` with its wall time replaced by the agreed time.
    public func corrected(_ now: Moment) -> Moment {
        guard let clockMilliseconds else { return now }
        return Moment(wall: now.boot.wallTime(offset: clockMilliseconds), boot: now.boot)
    }
}
