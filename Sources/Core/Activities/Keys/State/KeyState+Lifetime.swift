package import CarillonActivityTypes
import CarillonDelivery
package import CarillonPrimitives
import LiveActivity
package import Wire

/// When a key was used, and who has ended it.
extension KeyState {
    static let replacedEndID: [UInt8] = Array("carillon-replaced".utf8)

    /// Records that the key is used now, which postpones forgetting it. If `notBefore` (by default that of the newest
    /// record) is in the future, the idle time counts from then.
    package func noteUse(now: Moment, notBefore: WallTime?) {
        lifetime.noteUse(now: now, notBefore: notBefore ?? newest?.record.notBeforeMilliseconds)
    }

    package func noteUse(stored milliseconds: WallTime) { lifetime.noteUse(stored: milliseconds) }

    package func markAgeWatched() { lifetime.isWatched = true }

    /// Records a request to delete the key's channel. Returns false if it is too early for another one.
    package func requestDeletion(now: Moment) -> Bool { deletion.request(now: now) }

    /// Builds the end that dismisses the newest instance's cards at once, before `start` replaces that instance.
    package func makeEnd(replacedBy start: PublishInput, now: Moment) -> PublishInput {
        let shown: StoredEvent? = current.flatMap { $0.isDue(now: now) && !$0.isExpired(now: now) ? $0 : nil }
        let payload = DismissalPayload(state: shown.map { Array($0.record.payload) }, nowSeconds: now.wallSeconds)
        return PublishInput(
            ownEnd: Self.replacedEndID, payload: payload.bytes, layout: payload.layout, producer: start.producer,
            app: account.app, key: key)
    }

    /// Whether the newest event is an end that a producer has published or planned, and not Carillon or an admin.
    package var hasBackendsEnd: Bool { hasEnded && !wasEndedForIdleness && newest?.isAdminEnd == false }

    /// Whether the backend has ended the newest instance as a finished job, instead of replacing it.
    package var hasFinishedJob: Bool { hasBackendsEnd && newest?.record.eventID != Self.replacedEndID }

    /// The detail of the fault for an event that comes after the end. It explains an automatic end, and is empty for
    /// any other.
    var endedDetail: String {
        if wasEndedByTimeline { return "instance \(instance) was ended by its timeline" }
        guard wasEndedForIdleness else { return "" }
        let cause: String = "instance \(instance) has ended, because it had no event within end_after_idle_s"
        return isChannel ? cause + "; `begin` or `carillon channel reset` lets events in again" : cause
    }
}

/// When an instance ends by itself, and what may follow that end.
extension KeyState {
    fileprivate static let idleEndID: [UInt8] = Array("carillon-idle-end".utf8)

    /// When the instance ends unless another event arrives.
    package var idleEndMilliseconds: WallTime? {
        guard let newest, let lifecycle = newest.record.lifecycle, lifecycle.idleEndSeconds > 0, !hasEnded else {
            return nil
        }
        // Release 0.10 gave channels their app's idle time too, and its rows do not say whether the event asked.
        if isChannel, lifecycle.idleTime == nil, newest.acceptedHereAt == nil { return nil }
        return WallTime(seconds: lifecycle.idleEndSeconds)
    }

    /// Sets the time of the automatic end, in seconds since 1970; nil cancels it.
    package func setIdleEnd(atSeconds seconds: Int64?) {
        newest?.record.fields.lifecycle?.idleEndSeconds = seconds ?? 0
    }

    /// Whether the newest event has an idle time that no call or setting has chosen, or is the end after such a time.
    package var hasBuiltInIdleTime: Bool { newest?.record.lifecycle?.idleTime?.source == .builtIn }

    /// Postpones the automatic end to that of a start which has only added devices. Returns whether it has moved. A
    /// time that a call or setting has chosen takes precedence over the built-in one.
    package func postponeIdleEnd(to start: StoredLifecycle) -> Bool {
        guard let former = idleEndMilliseconds, former < WallTime(seconds: start.idleEndSeconds),
            start.idleTime?.source != .builtIn || hasBuiltInIdleTime
        else { return false }
        setIdleEnd(atSeconds: start.idleEndSeconds, after: start.idleTime)
        return true
    }

    /// Lets the idle time count from `time`. Returns whether the automatic end has moved. It does not move by less
    /// than a hundredth of the idle time, so that the cards that follow an event closely cost no write.
    package func restartIdleTime(at time: WallTime) -> Bool {
        guard let former = idleEndMilliseconds, let record = newest?.record, let seconds = record.idleSeconds,
            case let end = time.secondsRoundedUp + seconds, end - former.seconds > seconds / 100
        else { return false }
        // A row of 0.10 has only the end, from which the idle time can no longer be told once that has moved.
        let idle: IdleTime? =
            record.lifecycle?.idleTime ?? IdleTime(seconds: Int32(clamping: seconds), source: .setting)
        setIdleEnd(atSeconds: end, after: idle)
        return true
    }

    private func setIdleEnd(atSeconds seconds: Int64, after idle: IdleTime?) {
        guard var lifecycle = newest?.record.lifecycle else { return }
        lifecycle.idleEndSeconds = seconds
        lifecycle.idleTime = idle
        newest?.record.fields.lifecycle = lifecycle
    }

    // MARK: The end

    /// Builds the end that the owner publishes when the instance has been idle for too long; nil if the key has no
    /// lifecycle. It repeats the last state, unless that has expired unsent or is never to be sent again.
    package func makeIdleEnd(now: Moment) -> PublishInput? {
        guard let newest, let lifecycle = newest.record.lifecycle else { return nil }
        let payload = DismissalPayload(
            state: newest.isRetired || newest.isSettledExpired ? nil : Array(newest.record.payload),
            nowSeconds: now.wallSeconds, afterSeconds: lifecycle.dismissAfterSeconds)
        var end = PublishInput(
            ownEnd: Self.idleEndID, payload: payload.bytes, layout: payload.layout, producer: newest.record.producer,
            app: account.app, key: key)
        if hasBuiltInIdleTime || namedChannel != nil { passIdleTime(to: &end) }
        return end
    }

    /// Notes in one of the owner's own ends who has chosen the idle time. After the built-in one, it is provisional.
    func passIdleTime(to end: inout PublishInput) {
        var lifecycle = StoredLifecycle()
        lifecycle.idleTime = newest?.record.lifecycle?.idleTime
        lifecycle.payloadHash = RecentEvents.content(of: end.payload, end.layout)
        end.storedLifecycle = lifecycle
    }

    var wasEndedForIdleness: Bool { newest?.record.eventID == Self.idleEndID }

    /// Whether the built-in idle time has ended the activity, and its backend has not agreed since. That backend has
    /// asked for no end, so it may go on as if there had been none.
    var hasProvisionalEnd: Bool {
        guard hasEnded, hasBuiltInIdleTime else { return false }
        if hasRunMemory, case .confirmed = runMemory.closure { return false }
        return true
    }

    /// Whether the event is an update or the backend's own end that follows a provisional end, in the next instance.
    /// An event that names its instance means that one.
    package func isResumed(by event: PublishInput) -> Bool {
        hasProvisionalEnd && event.instance == nil && !event.mayBeginInstance && !event.isAdminEnd
    }
}

extension StoredEvent {
    /// Whether it is an automatic end that no call has asked for.
    package var isUnaskedIdleEnd: Bool {
        isEnd && record.eventID == KeyState.idleEndID && record.lifecycle?.idleTime?.source != .call
    }
}
