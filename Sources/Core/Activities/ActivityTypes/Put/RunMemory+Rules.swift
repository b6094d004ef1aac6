package import CarillonPrimitives
package import Wire

/// Which alerts are new, and what one run leaves to the next.
extension RunMemory {
    /// An alert is not sent again within this time, even if other calls came between, as from a flapping source.
    private static let quietMilliseconds: Int64 = 60_000

    // MARK: Runs

    /// The memory with which another run begins in `instance`.
    package func forNextRun(in instance: UInt32) -> RunMemory {
        var next = RunMemory(instance: instance)
        next.pastRuns = pastRuns
        next.replacedRuns = replacedRuns
        next.addPastRun(run)
        return next
    }

    /// The memory with which a run goes on in `instance` after its automatic end or a reset. Its cards are gone, but
    /// its users have had its alerts.
    package func forResumedRun(in instance: UInt32) -> RunMemory {
        var next = RunMemory(instance: instance)
        next.run = run
        next.revisions = revisions
        next.pastRuns = pastRuns
        next.replacedRuns = replacedRuns
        next.alert = alert
        next.recentAlerts = recentAlerts
        next.alertIDs = alertIDs
        next.startAt = startAt
        next.channel = channel
        return next
    }

    /// Records that another run follows this one, although its backend has not ended it.
    package mutating func markReplaced() {
        guard run != 0, !replacedRuns.contains(run) else { return }
        replacedRuns = (replacedRuns.filter(pastRuns.contains) + [run]).suffix(RunRecord.pastRunsMax)
    }

    /// Records the backend's own `end` of a run, after which its calls are stragglers.
    package mutating func markEndedByBackend(_ run: UInt64) { replacedRuns.removeAll { $0 == run } }

    /// Forgets what refuses calls. An open run keeps its name, its audience and its alerts. With `keepsEndedRuns`,
    /// the earlier runs that their backend has ended stay refused.
    package mutating func reset(hasEnded: Bool, keepsEndedRuns: Bool) {
        pastRuns = keepsEndedRuns ? pastRuns.filter { !replacedRuns.contains($0) } : []
        revisions = Revisions()
        replacedRuns = []
        guard hasEnded else { return }
        if run != 0 {
            resetRun = run
            run = 0
        }
        closure = .waived
    }

    /// Whether the call's audience is the one that the previous call has started.
    package func hasStartedAudience(of call: PutDigest) -> Bool { audience == .started(call.audience) }

    /// Whether the call's audience is not to be started yet.
    package func holdsAudience(of call: PutDigest, now: WallTime) -> Bool {
        guard case .held(call.audience, let endedAt) = audience else { return false }
        return abs(now - endedAt) < PutRules.lateCallMilliseconds
    }

    package mutating func addPastRun(_ run: UInt64) {
        guard run != 0, !pastRuns.contains(run) else { return }
        pastRuns = (pastRuns + [run]).suffix(RunRecord.pastRunsMax)
    }

    package mutating func raiseRevision(to other: Int64?) { revisions.raise(to: other) }

    // MARK: Alerts

    /// Records a call's alert, or that it has none. Returns whether the alert is new, and so is to be sent.
    package mutating func admitAlert(of call: PutDigest, now: WallTime) -> Bool {
        recentAlerts.removeAll { abs(now - WallTime(milliseconds: $0.at)) >= Self.quietMilliseconds }
        let isRepeat: Bool = call.alert == alert || recentAlerts.contains { $0.alert == call.alert }
        alert = call.alert
        // An alert that shows nothing must not use up the ID of the real one.
        if call.hasBlankAlert, call.alertID != 0 { return !alertIDs.contains(call.alertID) }
        guard call.alert != 0, call.alertID == 0 ? !isRepeat : admitAlert(withID: call.alertID) else { return false }
        recentAlerts = (recentAlerts + [RunRecord.SentAlert(call.alert, at: now.milliseconds)]).suffix(
            RunRecord.recentAlertsMax)
        return true
    }

    /// Lets the latest alert ring again, because an admin's end has dropped it unsent. If it had no `alert_id`, this
    /// frees that of an earlier alert, which the backend has stopped sending.
    package mutating func forgetLastAlert() {
        alert = 0
        recentAlerts = recentAlerts.dropLast()
        alertIDs = alertIDs.dropLast()
    }

    /// Records an `alert_id`. Returns whether the run has not had it yet.
    package mutating func admitAlert(withID id: UInt64) -> Bool {
        guard !alertIDs.contains(id) else { return false }
        alertIDs = (alertIDs + [id]).suffix(RunRecord.alertIDsMax)
        return true
    }
}
