package import CarillonPrimitives
package import Wire

/// Converts between a `RunMemory` and its stored form.
///
/// The stored form has no field for two of the states:
///
/// | State | Stored as |
/// |---|---|
/// | `RunClosure.waived` | An `endedAt` before the end itself, so that the minute after it has passed |
/// | `RunAudience.held` | The inverted hash, which matches no call, and the former run's end in `grownAt` |
extension RunMemory {
    /// How far a waived end is dated back. The second minute allows for the clock of the next owner.
    private static let waiverMilliseconds: Int64 = 2 * PutRules.lateCallMilliseconds

    /// - Parameters:
    ///   - newestDueAt: When the key's newest event was due. No real end of the run lies before that.
    ///   - call: The call that is being served, if any. Only a call with a held audience can recognize it. To any
    ///     other it is somebody else's audience, and is stored again as it was.
    package init(_ record: RunRecord, newestDueAt: WallTime, call: PutDigest?) {
        self.init(instance: record.instance)
        usesPut = record.usesPut
        run = record.run
        pastRuns = record.pastRuns
        replacedRuns = record.replacedRuns
        resetRun = record.resetRun
        content = record.content
        alert = record.alert
        attributes = record.attributes
        attributesType = record.attributesType
        notifiesUsers = record.notifiesUsers
        revisions = Revisions(record.revision)
        grownAt = WallTime(milliseconds: record.grownAt)
        recentAlerts = record.recentAlerts
        alertIDs = record.alertIDs
        startAt = record.startAt.map(WallTime.init(milliseconds:))
        channel = record.channels.last { $0.instance == record.instance }?.name ?? []
        if record.endedAt != 0 {
            closure =
                WallTime(milliseconds: record.endedAt) < newestDueAt
                ? .waived : .confirmed(at: WallTime(milliseconds: record.endedAt))
        }
        if let call, record.audience == ~call.audience {
            audience = .held(call.audience, formerRunEndedAt: WallTime(milliseconds: record.grownAt))
        } else if record.audience != 0 {
            audience = .started(record.audience)
        }
    }

    package func record(newestDueAt: WallTime) -> RunRecord {
        assert(max(pastRuns.count, replacedRuns.count) <= RunRecord.pastRunsMax, "more runs than a row can hold")
        assert(alertIDs.count <= RunRecord.alertIDsMax, "more alert IDs than a row can hold")
        assert(recentAlerts.count <= RunRecord.recentAlertsMax, "more alerts than a row can hold")
        var record = RunRecord()
        record.instance = instance
        record.usesPut = usesPut
        record.run = run
        record.pastRuns = pastRuns
        record.replacedRuns = replacedRuns
        record.resetRun = resetRun
        record.content = content
        record.alert = alert
        record.attributes = attributes
        record.attributesType = attributesType
        record.notifiesUsers = notifiesUsers
        record.revision = revisions.stored
        record.grownAt = grownAt.milliseconds
        record.recentAlerts = recentAlerts
        record.alertIDs = alertIDs
        record.startAt = startAt?.milliseconds
        switch closure {
        case .byEvent: break
        // The node that accepted the event may have had a faster clock.
        case .confirmed(let time): record.endedAt = max(time, newestDueAt).milliseconds
        case .waived: record.endedAt = (newestDueAt - Self.waiverMilliseconds).milliseconds
        }
        switch audience {
        case .none: break
        case .started(let hash): record.audience = hash
        case .held(let hash, let endedAt):
            record.audience = ~hash
            record.grownAt = endedAt.milliseconds
        }
        return record
    }
}
