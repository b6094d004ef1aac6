public import Delivery
public import Wire

/// Two processes that are this node: a clone of its disk was started, or a second container.
extension NodeCore {
    /// For how long a refusal says something; it is repeated every minute.
    private static let refusalMilliseconds: Int64 = 70_000

    /// Processes that run under the name of a member, which goes on.
    public var twins: [Twin] { membership?.provenTwins ?? [] }

    /// Why this node is not let in; nil when it is, or nobody has said so.
    public func refusal(now: Moment) -> (reason: RefusalReason, detail: String)? {
        guard let refusal, !takesPart || charter == nil || isShutOut(now: now),
            now.bootMilliseconds - refusal.bootMilliseconds < Self.refusalMilliseconds
        else { return nil }
        if refusal.reason == .nameTaken, isAmongMembers, !hasHeardOfLaterRun { return nil }
        return (refusal.reason, refusal.detail)
    }

    private var isAmongMembers: Bool { membership?.isTwin == false }
    private var hasHeardOfLaterRun: Bool { laterRun > 0 }
    private func isShutOut(now: Moment) -> Bool { !maySend(now: now) }

    /// Somebody does not let this node in.
    ///
    /// When that is because another process is this node, and this one does not take part yet, its directory is a copy:
    /// the other one has gone on since it was made. That is kept, so that no later start trusts it either. The node
    /// goes on asking, and others see it waiting.
    mutating func hearRefusal(_ reason: RefusalReason, _ detail: String, now: Moment) {
        refusal = (reason, detail, now.bootMilliseconds)
        guard reason == .running, !directory.isDone else { return }
        distrustDirectory()
    }

    /// Others believe in a later run of this node: a copy of its directory was started, or somebody lies. Whoever
    /// starts last is the one that counts, so the next run begins above it. That is at once when this one is shut out.
    mutating func noteLaterRun(_ generation: UInt64, now: Moment, into effects: inout [NodeEffect]) {
        guard let record, generation > record.generation, membership?.canHaveBegun(generation, now: now) == true else {
            return
        }
        if generation > laterRun {
            laterRun = generation
            laterRunBatch = disk.openBatch
            disk.write([record.write(generation: generation)])
        }
        guard disk.durableBatch >= laterRunBatch, takesPart, charter != nil, isShutOut(now: now) else { return }
        isOver = true
        effects.append(.runIsOver)
    }
}
