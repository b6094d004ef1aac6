import CarillonOwner
import CarillonPrimitives
import Wire

/// Keeps a node that starts from a backup (`--restored`) from sending the backup's event records again, by setting the
/// cutoff `OwnerCore.retiresBefore`. At first every record counts as restored; the cutoff then moves back to the
/// earliest known start of the restored cluster.
///
/// `DirectoryCheck` decides whether the restored data directory is accepted.
final class BackupRestore {
    private let owner: OwnerCore

    /// When this run began, if it began from a backup.
    private let restoredAt: BootTime?

    init(_ owner: OwnerCore, isRestored: Bool, now: BootTime) {
        self.owner = owner
        restoredAt = isRestored ? now : nil
        if isRestored { owner.retiresBefore = .distantFuture }
    }

    /// Lowers `retiresBefore` to the wall time at which this restored run began. `clockMilliseconds` is the wall clock
    /// minus the boot clock, as the coordinator has just accepted it. The earliest result counts, because events may
    /// have been accepted under any clock that had a lease.
    func dateRestoredStart(clockMilliseconds: Int64?) {
        guard let restoredAt, let right = clockMilliseconds else { return }
        owner.retiresBefore = min(owner.retiresBefore, restoredAt.wallTime(offset: right))
    }

    /// Lowers `retiresBefore` to when the last of `peers` started, which its generation gives. Events accepted since
    /// then cannot come from a backup, and so are still sent. That limits the harm of a `--restored` left in a unit
    /// file.
    func spareWhatIsNewer(than peers: [Member]) {
        guard restoredAt != nil, let latest = peers.map(\.incarnation.generation).max() else { return }
        owner.retiresBefore = min(owner.retiresBefore, WallTime(milliseconds: Int64(clamping: latest)))
    }
}
