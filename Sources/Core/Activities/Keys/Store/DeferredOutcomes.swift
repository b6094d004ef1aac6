import CarillonActivityTypes
import CarillonPrimitives

/// The keys whose newest outcome is left for their next record to store.
///
/// A record's row includes its key's outcomes, so a key with frequent updates needs no other row. If no record follows,
/// the outcome gets its own row after one or two times `waitMilliseconds` (Docs/Decisions/0015).
///
/// Invariant: a key with `.deferredOutcome` is queued, and a key is queued exactly once while it has `.queued`.
struct DeferredOutcomes {
    /// Twice this is less than `OwnerSettings.reassertMilliseconds`, so a failover would resend the state anyway.
    static let waitMilliseconds: Int64 = 20_000
    /// How long a due outcome waits for a batch of other rows.
    static let slackMilliseconds: Int64 = 1_000
    /// The most pushes that a lost outcome may cause to be repeated.
    fileprivate static let destinationsMax: Int = 10

    private var queue = FIFO<(keyState: KeyState, dueAt: BootTime)>()

    var isEmpty: Bool { queue.isEmpty }

    /// When `takeDue` must be called even if no other rows are being written.
    var deadline: BootTime { queue.first.map { $0.dueAt + Self.slackMilliseconds } ?? .distantFuture }

    /// A loaded event's outcome never waits, or each failover would resend the event.
    static func isHarmlessToLose(_ event: StoredEvent, of keyState: KeyState) -> Bool {
        event.acceptedHereAt != nil && keyState.mayDeferOutcome(of: event)
    }

    mutating func add(_ keyState: KeyState, now: BootTime) {
        keyState.writeState.insert(.deferredOutcome)
        guard keyState.writeState.insert(.queued).inserted else { return }
        queue.append((keyState, now + Self.waitMilliseconds))
    }

    /// The next key whose outcome has waited long enough, or with `takesAll` any key whose outcome is deferred.
    mutating func takeDue(now: BootTime, takesAll: Bool) -> KeyState? {
        while let (keyState, dueAt) = queue.first, takesAll || dueAt <= now {
            queue.removeFirst()
            assert(keyState.writeState.contains(.queued), "a key is queued twice")
            keyState.writeState.remove(.queued)
            guard keyState.writeState.contains(.deferredOutcome), let acceptedAt = keyState.newest?.acceptedHereAt
            else { continue }
            if takesAll || acceptedAt + Self.waitMilliseconds <= now { return keyState }
            add(keyState, now: now)
        }
        return nil
    }
}

extension KeyState {
    /// Whether losing the fact that APNs has accepted `event` would only repeat a few silent pushes of the key's
    /// current state. With a timeline, a recovery or export would also report a delivered entry as lost.
    package func mayDeferOutcome(of event: StoredEvent) -> Bool {
        let isPlainUpdate: Bool = !event.isImportant && !event.needsIntent && event.record.notBeforeMilliseconds == nil
        let isOnlyRecord: Bool = event === newest && protected == nil
        let isSmall: Bool = !isChannel && share == nil && tokenCount <= DeferredOutcomes.destinationsMax
        return isPlainUpdate && isOnlyRecord && isSmall && timelineBytes == 0
    }
}
