package import CarillonPrimitives

/// What a cluster may have forgotten, after a restore, an accepted data loss or an import. Starts, events and timeline
/// entries all ask it whether they may still be sent.
package struct DataLoss: Sendable {
    /// What happened before this time may be missing; `.distantPast` if nothing is.
    private let cutoff: WallTime
    private let now: WallTime

    package init(before cutoff: WallTime, now: WallTime) {
        self.cutoff = cutoff
        self.now = now
    }

    /// Whether what happened after `time` may be missing.
    package func follows(_ time: WallTime) -> Bool { time < cutoff }

    /// Whether a future must get the event `recovered`, because devices may show a newer state that the cluster has
    /// lost. One that is not due yet has reached no device, unless `mayHaveLeft` says otherwise.
    package func affects(_ state: FutureState, dueAt: WallTime, mayHaveLeft: Bool = false) -> Bool {
        let isStillAhead: Bool = state == .pending && dueAt > now && !mayHaveLeft
        return follows(dueAt) && !isStillAhead
    }
}
