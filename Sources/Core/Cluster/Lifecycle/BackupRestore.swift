import CarillonOwner
import Wire

/// Keeps a node that starts from a backup (`--restored`) from sending the backup's records again. At first every
/// record counts as restored; the cutoff then moves back to the earliest known start of the restored cluster.
///
/// `DirectoryCheck` decides whether the restored data directory is accepted.
final class BackupRestore {
    private let owner: OwnerCore

    /// When this run began, in milliseconds since boot, if it began from a backup.
    private let restoredAt: Int64?

    init(_ owner: OwnerCore, isRestored: Bool, now: Int64) {
        self.owner = owner
        restoredAt = isRestored ? now : nil
        if isRestored { owner.retiresBefore = .max }
    }

    /// Computes when the restored run began, by the clock that the coordinator has just accepted. The earliest result
    /// counts, because records may have been accepted under any clock that had a lease.
    func dateRestoredStart(clockMilliseconds: Int64?) {
        guard let restoredAt, let right = clockMilliseconds else { return }
        owner.retiresBefore = min(owner.retiresBefore, restoredAt &+ right)
    }

    /// Exempts records accepted since these peers started, which cannot come from a backup and so are still sent. That
    /// limits the harm of a `--restored` left in a unit file. A generation is the time at which its run began.
    func spareWhatIsNewer(than peers: [Member]) {
        guard restoredAt != nil, let latest = peers.map(\.incarnation.generation).max() else { return }
        owner.retiresBefore = min(owner.retiresBefore, Int64(clamping: latest))
    }
}
