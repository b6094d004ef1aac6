import CarillonMembership
import CarillonPrimitives
import Wire

/// Handles duplicates: two processes with one node's identity, as when a cloned disk or a second container is started.
final class DuplicateNodeDetector {
    private let membership: Membership
    private let log: ClusterLog
    private let outbox: Outbox
    private let directory: DataDirectory
    private let lease: LeaseKeeper

    /// How long a peer's refusal to accept this node is still reported. Membership renews it once a minute.
    private static let refusalMilliseconds: Int64 = 70_000
    /// The number of the batch that stores `DataDirectory.laterRun`.
    private var laterRunBatch: UInt64 = 0
    /// Why and when a peer last refused to accept this node.
    private var refusal: (reason: RefusalReason, detail: String, bootMilliseconds: BootTime)?

    init(
        _ membership: Membership, _ log: ClusterLog, _ outbox: Outbox, _ directory: DataDirectory, _ lease: LeaseKeeper
    ) {
        self.membership = membership
        self.log = log
        self.outbox = outbox
        self.directory = directory
        self.lease = lease
    }

    /// Why peers refuse to accept this node; nil if it is accepted or was not refused recently.
    func refusal(now: Moment) -> (reason: RefusalReason, detail: String)? {
        guard let refusal, !directory.takesPart || log.bootstrapConfig == nil || isShutOut(now: now),
            now.boot - refusal.bootMilliseconds < Self.refusalMilliseconds
        else { return nil }
        if refusal.reason == .nameTaken, isAmongMembers, directory.laterRun == 0 { return nil }
        return (refusal.reason, refusal.detail)
    }

    /// Records a peer's refusal to accept this node.
    ///
    /// If another process is running as this node and the directory check is not done, this directory is an outdated
    /// copy. That is stored, so that later starts distrust it too. The node keeps asking to join, so peers see it
    /// waiting.
    func receiveRefusal(_ reason: RefusalReason, _ detail: String, now: Moment) {
        refusal = (reason, detail, now.boot)
        guard reason == .running, !directory.isConfirmed else { return }
        directory.distrustDirectory()
    }

    /// Handles a message addressed to a later generation of this node, which means that a copy of its directory was
    /// started or the number is forged. The highest generation wins, so the number is stored and the next run starts
    /// above it. If this run has no lease, it ends as soon as that is durable.
    func noteLaterRun(_ generation: UInt64, now: Moment) {
        // A backup may predate a run whose clock was far ahead. The bound leaves room for every later start.
        let mayBeOwn: Bool = !directory.isConfirmed && generation < Incarnation.generationMax / 2
        guard generation > directory.identity.generation, mayBeOwn || membership.canHaveBegun(generation, now: now)
        else { return }
        if generation > directory.laterRun {
            laterRunBatch = outbox.disk.openBatch
            directory.store(laterRun: generation)
        }
        // A run whose directory check is pending ends too, since peers ignore it and would never respond. A duplicate
        // first gives the real member time to come back.
        let isAsking = !directory.isConfirmed && (!directory.isKeptWaiting || isAmongMembers)
        guard outbox.disk.durableBatch >= laterRunBatch, directory.takesPart || isAsking, log.bootstrapConfig != nil,
            isShutOut(now: now)
        else {
            return
        }
        directory.endRun(.runIsOver)
    }

    private var isAmongMembers: Bool { !membership.isDuplicate }

    private func isShutOut(now: Moment) -> Bool { !lease.maySend(now: now) }
}
