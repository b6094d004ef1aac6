package import Delivery
package import Membership
package import Wire

/// Handles twins: two processes with one node's identity, as when a cloned disk or a second container is started.
extension NodeCore {
    /// How long a refusal stays current. Peers repeat it every minute.
    private static let refusalMilliseconds: Int64 = 70_000

    /// Extra processes that use the name of a running member.
    package var twins: [Twin] { membership?.provenTwins ?? [] }

    /// Why peers refuse to accept this node; nil if it is accepted or was not refused recently.
    package func refusal(now: Moment) -> (reason: RefusalReason, detail: String)? {
        guard let refusal, !takesPart || charter == nil || isShutOut(now: now),
            now.bootMilliseconds - refusal.bootMilliseconds < Self.refusalMilliseconds
        else { return nil }
        if refusal.reason == .nameTaken, isAmongMembers, !hasHeardOfLaterRun { return nil }
        return (refusal.reason, refusal.detail)
    }

    private var isAmongMembers: Bool { membership?.isTwin == false }
    private var hasHeardOfLaterRun: Bool { laterRun > 0 }
    private func isShutOut(now: Moment) -> Bool { !maySend(now: now) }

    /// Records a peer's refusal to accept this node.
    ///
    /// If another process is running as this node and the directory check is not done, this directory is an outdated
    /// copy. That is stored, so that later starts distrust it too. The node keeps asking to join, so peers see it
    /// waiting.
    func hearRefusal(_ reason: RefusalReason, _ detail: String, now: Moment) {
        refusal = (reason, detail, now.bootMilliseconds)
        guard reason == .running, !directory.isDone else { return }
        distrustDirectory()
    }

    /// Handles a message addressed to a later generation of this node, which means that a copy of its directory was
    /// started or the number is forged. The highest generation wins, so the number is stored and the next run starts
    /// above it. If this run has no lease, it ends as soon as that is durable.
    func noteLaterRun(_ generation: UInt64, now: Moment) {
        guard let identity, generation > identity.generation, membership?.canHaveBegun(generation, now: now) == true
        else {
            return
        }
        if generation > laterRun {
            laterRun = generation
            laterRunBatch = disk.openBatch
            disk.write([identity.write(generation: generation)])
        }
        // Peers ignore this run, so they would never answer its questions about the directory either. A twin first
        // gives its member time to come back. A restored node is left to its operator, because only the first run of a
        // process counts as restored.
        let isAsking = !directory.isDone && !settings.isRestored && (!isKeptWaiting || isAmongMembers)
        guard disk.durableBatch >= laterRunBatch, takesPart || isAsking, charter != nil, isShutOut(now: now) else {
            return
        }
        isOver = true
        effects.append(.runIsOver)
    }
}
