package import Wire

/// What becomes of a timeline that has survived a loss of data, or comes from a backup.
extension StoredTimeline {
    /// The entries that a recovery has dropped, or has left without a state.
    package var lostPlans: [PlanView] {
        past.indices.filter { past[$0].result == .missed || past[$0].result == .noState }.map {
            PlanView(PlanView.Kind.timeline, id: entryID($0), dueAt: past[$0].at)
        }
    }

    package var pendingPlans: [PlanView] {
        pending.enumerated().map {
            PlanView(PlanView.Kind.timeline, id: entryID(past.count + $0), dueAt: $1.atMilliseconds)
        }
    }

    /// Marks the pending entries that are due by `time` as missed, because the cluster may have sent them, or something
    /// newer, before it lost its data. Published entries whose event IDs are in `unsent` are marked too, because their
    /// events will never be sent.
    package mutating func missEntries(dueBy time: Int64, unsent: [[UInt8]], now: Int64) {
        for index in past.indices where unsent.contains(entryID(index)) { past[index].result = .missed }
        passAll(dueBy: time, .missed, now: now)
    }
}
