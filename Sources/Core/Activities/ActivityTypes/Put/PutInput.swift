package import CarillonPrimitives
package import Codes
import LiveActivity
package import Wire

/// A `put` or an `end`, in the form that `OwnerCore` receives.
package struct PutInput: Sendable {
    /// A clock that is ahead by no more than this is taken as it is, so that its own calls keep their order.
    private static let clockErrorMilliseconds: Int64 = 2_000

    /// The update or end, with the call's alert whether or not that is new.
    package private(set) var event: PublishInput
    /// The priority that the caller asked for. Without one, it depends on whether the alert is sent.
    package let priority: UInt8?
    package let audience: StartTargets?
    package let wantsFallback: Bool
    package let call: PutCall

    package init(event: PublishInput, priority: UInt8?, audience: StartTargets?, wantsFallback: Bool, call: PutCall) {
        self.event = event
        self.priority = priority
        self.audience = audience
        self.wantsFallback = wantsFallback
        self.call = call
    }

    /// The call as it is stored. A host whose clock is ahead of `time` must not get other hosts' calls refused.
    package func limitingClockRevision(to time: WallTime) -> PutInput {
        guard call.digest.hasClockRevision, let revision = event.revision,
            revision > (time + Self.clockErrorMilliseconds).milliseconds * 1_000
        else { return self }
        var limited: PutInput = self
        limited.event.revision = time.milliseconds * 1_000
        return limited
    }

    /// The event without its alert.
    package var silentEvent: PublishInput {
        var silent: PublishInput = event
        let alert = Int(event.layout.alertOffset)
        silent.payload.removeSubrange(alert..<alert + Int(event.layout.alertLength))
        silent.layout.alertOffset = 0
        silent.layout.alertLength = 0
        if call.digest.options.hasNotification { silent.payload = NotificationKeys.setting(nil, in: silent.payload) }
        silent.wantsFallback = false
        silent.priority = priority ?? DefaultPriority.of(event.event, isImportant: false, alerts: false)
        return silent
    }

    /// Whether the call has an alert with text or sound.
    package var hasAlert: Bool { event.layout.hasAlert && !call.digest.hasBlankAlert }

    /// Whether the call or one of its timeline entries asks for fallback notifications.
    package var hasFallback: Bool { wantsFallback || event.timeline?.contains(where: \.fallback) == true }

    /// When the call's timeline ends the run.
    package var timelineEnd: WallTime? {
        event.timeline?.last.flatMap { $0.summary.event == .end ? $0.dueAt : nil }
    }
}

/// The response to a `put` or an `end`.
package struct PutResponse: Hashable, Sendable {
    /// The event that holds the activity's state, which may be that of an earlier call.
    package var event: Acknowledgment
    package var result: PutReport.Result
    package var cards: Int = 0
    package var isWatched: Bool = false
    package var warnings: [Fault] = []

    package init(event: Acknowledgment, result: PutReport.Result) {
        self.event = event
        self.result = result
    }
}

extension PublishInput {
    /// Call it once the lifecycle settings have been applied.
    package mutating func pace(until time: WallTime) {
        var stored: StoredLifecycle = storedLifecycle ?? StoredLifecycle()
        if storedLifecycle == nil { stored.payloadHash = RecentEvents.content(of: payload, layout) }
        stored.pacedUntil = time.milliseconds
        storedLifecycle = stored
    }

    /// The hash by which a retry of a `put` or an `end` is recognized, however its JSON is spelled. Never 0.
    package var callHash: UInt16 {
        var hash: UInt64 = StableHash.of(json: payload)
        for var entry in timeline ?? [] {
            let content: UInt64 = StableHash.of(json: exchange(&entry.payload, with: []))
            hash = StableHash.of(words: hash, content, UInt64(RecentEvents.content(of: [entry])))
        }
        return max(1, UInt16(truncatingIfNeeded: hash >> 48))
    }
}
