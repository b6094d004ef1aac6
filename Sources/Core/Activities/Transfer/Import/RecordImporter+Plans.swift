import CarillonActivityTypes
import CarillonCards
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import Wire

/// Reports which *plans* of an export an import restores, and which it loses. A plan is a scheduled event or a timeline
/// entry.
extension RecordImporter {
    /// Collects the scheduled events and timeline entries that one batch of an import restores or loses.
    final class PlanReport {
        /// The line that is being imported.
        var line: Int = 0
        private(set) var plans: [ImportedPlan] = []

        func add(_ plan: PlanView?, isLost: Bool) {
            if let plan { plans.append(ImportedPlan(line: line, plan, isLost: isLost)) }
        }
    }

    /// Unless the import resumes, it lacks the entries that have fallen due.
    func importedTimeline(of state: TransferRecord.State, recent: RecentEvents) -> StoredTimeline? {
        guard var timeline = state.timeline, !options.resumes else { return state.timeline }
        let unsettled: [[UInt8]] = [state.previous, state.newest].compactMap {
            $0?.outcome == "accepted" ? $0?.id : nil
        }
        timeline.recover(
            from: loss, unsettled: unsettled, newest: state.newest.id, recent: recent, now: now.wall)
        return timeline
    }

    /// Adds a state's scheduled event and timeline entries to the import report as restored or lost, except those that
    /// the cluster already has or has replaced. Starts are reported with their `audience` lines instead.
    func reportPlans(
        of state: TransferRecord.State, _ newest: ImportedEvent, _ timeline: StoredTimeline?, known: KeyState?
    ) {
        guard state.key.partitionShard == nil else { return }
        let event: PlanView? = newest.fields.audience.isEmpty ? newest.plan : nil
        let missed: [PlanView] = timeline?.plans(.lost) ?? []
        let pending: [PlanView] = timeline?.plans(.pending) ?? []
        guard let known, let stored = known.newest?.record else {
            report.add(event, isLost: !newest.survives(loss))
            for entry in missed { report.add(entry, isLost: true) }
            for entry in pending { report.add(entry, isLost: false) }
            return
        }
        // The import skips a key that already has an event here, so its exported schedule is lost if that is newer.
        let knownAt: WallTime = max(
            stored.acceptedAtMilliseconds,
            (known.timeline?.acceptedAt).map(WallTime.init(milliseconds:)) ?? .distantPast)
        let isUnaware: Bool = runsWithoutPlans(known, of: state)
        if knownAt < WallTime(milliseconds: state.newest.acceptedAt) || isUnaware && event?.kind == .end {
            report.add(event, isLost: true)
        }
        if knownAt < (timeline?.acceptedAt).map(WallTime.init(milliseconds:)) ?? .distantPast || isUnaware {
            for entry in missed + pending { report.add(entry, isLost: true) }
        }
        let lostEntries: [PlanView] = known.timeline?.plans(.lost) ?? []
        let stillLost: [PlanView] = (stored.isLost ? [stored.plan] : []) + lostEntries
        for plan in stillLost where plan == event || missed.contains(plan) { report.add(plan, isLost: true) }
    }

    /// Whether the key is running here with no sign of having had the exported timeline or scheduled end, as when its
    /// producer has kept updating it in a cluster that came back empty. Plain updates replace neither.
    private func runsWithoutPlans(_ known: KeyState, of state: TransferRecord.State) -> Bool {
        known.timelineBytes == 0 && !known.hasEnded && known.instance <= state.newest.instance
            && known.recent.find(id: state.newest.id) == nil
    }
}
