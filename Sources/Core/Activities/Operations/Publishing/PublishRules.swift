import LiveActivity

// The pure part of publishing. `PublishPlanner` collects the facts. A fact that costs a lookup is an autoclosure, so
// that it is found only where it decides something.

/// Decides what an admitted event means for its key's instances. It is pure.
struct InstanceChangeRules {
    enum Decision: Equatable {
        /// The event belongs to the newest instance.
        case stays
        case begins
        /// It begins an instance shortly after an end, without asking for one, so it may be a late start of the ended
        /// instance. Its ack warns of that.
        case reopens
        /// It goes on with the run that a provisional end has interrupted.
        case resumes
    }

    /// A start within this time after an end may be a late one for the ended instance.
    static let reopeningMilliseconds: Int64 = 600_000

    var kind: EventKind
    var isOfOtherInstance: Bool
    /// Whether the event has `instance`, `begin` or `replace`.
    var asksForInstance: Bool

    func decide(followsRecentEnd: @autoclosure () -> Bool, followsProvisionalEnd: @autoclosure () -> Bool) -> Decision {
        guard isOfOtherInstance else { return .stays }
        if kind == .start, !asksForInstance, followsRecentEnd() { return .reopens }
        return followsProvisionalEnd() ? .resumes : .begins
    }
}

/// Decides what a partition that has had an event does with the next one from its activity. It is pure.
struct PartitionEventRules {
    enum Decision: Equatable {
        case store
        case skip
        /// The event would displace one that is still being sent, so it is offered again later.
        case wait
    }

    var instance: UInt32
    var newestInstance: UInt32
    /// False for a start with an audience, which may only add devices.
    var isState: Bool
    /// Whether the newest instance has an end that this event cannot replace.
    var hasFinalEnd: Bool
    /// Whether the same `PartitionMessage` has a later update or end.
    var isReplaced: Bool

    func decide(isStillEnding: @autoclosure () -> Bool, displacesEvent: @autoclosure () -> Bool) -> Decision {
        if instance > newestInstance { return isStillEnding() || displacesEvent() ? .wait : .store }
        // Only an activity that has lost data sends an event for an instance that is over in this partition.
        let isOver: Bool = instance < newestInstance || isState && hasFinalEnd
        if isOver { return .skip }
        guard isState, displacesEvent() else { return .store }
        return isReplaced ? .skip : .wait
    }
}

/// Decides what a key's timer does when it fires. It is pure.
struct KeyTimerRules {
    enum Decision: Equatable {
        /// The app is paused, and its resume sets the timer again.
        case awaitResume
        case postpone(milliseconds: Int64)
        case publishEntry
        /// Ends an instance whose `end_after_idle_s` has passed.
        case endIdleInstance
        case cancelIdleEnd
        /// Ends the cards that have waited in vain for the key's next run.
        case endWaitingCards
    }

    static let retryMilliseconds: Int64 = 1_000
    /// How long an activity's automatic end is postponed while its start is scheduled or cancelled.
    static let idlePauseMilliseconds: Int64 = 3_600_000

    var isAppPaused: Bool
    var hasPendingEntry: Bool
    /// For how much longer the resume of its app spares the key an automatic end.
    var graceMilliseconds: Int64
    var hasEnded: Bool
    var isPermanentChannel: Bool
    /// Whether the key's shard may release events.
    var mayRelease: Bool

    /// `alertLead` is how long the due entry must wait for the alert of the event that carried it, in milliseconds.
    /// `awaitsStart` means that the activity's start is scheduled or cancelled.
    func decide(
        takesEntry: @autoclosure () -> Bool, alertLead: @autoclosure () -> Int64, awaitsStart: @autoclosure () -> Bool
    ) -> Decision {
        let retry: Decision = .postpone(milliseconds: Self.retryMilliseconds)
        if isAppPaused { return .awaitResume }
        if hasPendingEntry {
            guard takesEntry() else { return retry }
            let lead: Int64 = alertLead()
            return lead > 0 ? .postpone(milliseconds: lead) : .publishEntry
        }
        if graceMilliseconds > 0 { return .postpone(milliseconds: graceMilliseconds) }
        if hasEnded { return mayRelease ? .endWaitingCards : retry }
        // Decided only now, so that it covers events from before the channel became permanent.
        if isPermanentChannel { return .cancelIdleEnd }
        if awaitsStart() { return .postpone(milliseconds: Self.idlePauseMilliseconds) }
        return mayRelease ? .endIdleInstance : retry
    }
}
