package import CarillonActivityTypes
import CarillonDelivery
package import CarillonKeys
package import CarillonPrimitives
import CarillonRows
import LiveActivity
package import Wire

/// Stores the keys' timelines, and turns due entries into events.
///
/// A timeline's row is written in the same batch as the event that carried it or came from it. So no owner finds one
/// without the other, and an entry is published at most once.
package final class Timelines {
    /// How long an entry that is due when its timeline arrives waits for the alert of the update that carried it. APNs
    /// does not keep the order of pushes, and a phone drops the older one with its alert.
    private static let alertLeadMilliseconds: Int64 = 3_000

    private let context: OwnerContext
    private let timers: KeyTimers
    private let writer: KeyWriter

    init(context: OwnerContext, timers: KeyTimers, writer: KeyWriter) {
        self.context = context
        self.timers = timers
        self.writer = writer
    }

    private var now: WallTime { context.now.wall }

    package func set(_ timeline: StoredTimeline?, of keyState: KeyState) {
        guard let row = keyState.setTimeline(timeline) else { return }
        context.buffer.write(keyState.shard, row)
        if keyState.hasPendingEntry { timers.watch(keyState) }
    }

    /// Removes the key's timeline, and sets its timer for the automatic end (`end_after_idle_s`) instead.
    package func clear(_ keyState: KeyState) {
        guard keyState.timelineBytes > 0 else { return }
        set(nil, of: keyState)
        timers.watch(keyState)
    }

    /// Replaces, clears or keeps the timeline for an event that has become the newest record. Entries up to
    /// `historyEnd` are skipped.
    package func follow(_ event: PublishInput, in keyState: KeyState, beginsInstance: Bool, historyEnd: WallTime) {
        guard !event.isEntry, event.timeline != nil || event.event != .update || beginsInstance else { return }
        guard let entries = event.timeline, !entries.isEmpty, event.event != .end else { return clear(keyState) }
        var timeline = StoredTimeline()
        timeline.eventID = event.eventID
        timeline.producer = event.producer
        timeline.acceptedAt = now.milliseconds
        timeline.pending = entries
        var hasMovedAlert: Bool = false
        if !beginsInstance, entries.contains(where: { !$0.alertID.isEmpty }), let former = keyState.timeline {
            let sent: [UInt64] = keyState.runMemory.alertIDs
            hasMovedAlert = timeline.keepMovedAlert(of: former, sent: sent, historyEnd: historyEnd, now: now)
        }
        if !hasMovedAlert { timeline.skipHistory(upTo: historyEnd, now: now) }
        set(timeline, of: keyState)
        timers.watch(keyState)
    }

    /// For how many more milliseconds the key's due entry must wait for the alert of the event that carried it.
    package func alertLead(of keyState: KeyState) -> Int64 {
        guard let newest = keyState.newest?.record, newest.event == .update, newest.layout.hasAlert,
            case let age = now - newest.acceptedAtMilliseconds, (0..<Self.alertLeadMilliseconds).contains(age),
            keyState.timeline.map({ isDueWithCarrier($0, keyState) }) == true
        else { return 0 }
        return Self.alertLeadMilliseconds - age
    }

    /// Whether the next entry was due when its timeline arrived, and the event that carried it is still the newest.
    private func isDueWithCarrier(_ timeline: StoredTimeline, _ keyState: KeyState) -> Bool {
        let wasDueOnArrival: Bool = (timeline.pending.first?.atMilliseconds ?? .max) <= timeline.acceptedAt
        return wasDueOnArrival && keyState.newest?.record.eventID == timeline.eventID
    }

    /// Whether the key's due timeline entry is held back because its producer lacks the right to publish on this node.
    /// It waits at most `KeyHolds.withheldMilliseconds`, in case new settings have yet to arrive.
    package func awaitsRights(_ keyState: KeyState) -> Bool {
        guard context.rights != nil, let due = keyState.nextEntryMilliseconds,
            now - due < KeyHolds.withheldMilliseconds, let timeline = keyState.timeline
        else { return false }
        return !context.mayPublish(keyState, timeline.producer)
    }

    /// Takes the due entries off the timeline, and returns the event to publish for them, if any. The caller must
    /// accept it in this turn. An entry without a state of its own uses that of `state`.
    package func takeDue(of keyState: KeyState, after state: StoredEvent?) -> PublishInput? {
        guard var timeline = keyState.timeline else { return nil }
        defer { set(timeline, of: keyState) }
        guard !keyState.hasEnded else {
            timeline.passAll(dueBy: .distantFuture, .overtaken, now: now)
            return nil
        }
        guard context.mayPublish(keyState, timeline.producer) else {
            timeline.passAll(dueBy: now - KeyHolds.withheldMilliseconds, .cancelled, now: now)
            return nil
        }
        // After a recovery, devices may show a newer state. An end can leave that alone, but an update needs a state.
        let isEnding: Bool = (timeline.endMilliseconds ?? .distantFuture) <= now
        let omitsState: Bool = state?.isCancelled == true || state?.isRetired == true && isEnding
        let newest: EventRecord? = omitsState ? nil : state?.record
        let yieldsToAlert: Bool = isDueWithCarrier(timeline, keyState) && newest?.flags.contains(.keepsAlert) == true
        if keyState.hasRunMemory { timeline.silenceDueEntries(sent: keyState.runMemory.alertIDs, now: now) }
        guard let due = timeline.takeDue(now: now, newest: newest, kind: keyState.isChannel ? .broadcast : .device)
        else { return nil }
        if due.payload.layout.hasAlert, !due.entry.alertID.isEmpty {
            var memory: RunMemory = keyState.runMemory
            if memory.admitAlert(withID: StableHash.of(due.entry.alertID)) { writer.write(runs: memory, of: keyState) }
        }
        var event = PublishInput(
            due, producer: timeline.producer, app: keyState.account.app, key: keyState.key)
        // A protected alert would take the place of the carrying event's, if that is still unsent.
        event.conflates = yieldsToAlert
        return applyingLifecycle(to: event, nextEntry: timeline.pending.first?.dueAt)
    }

    /// Applies the lifecycle settings to an entry's event. No producer is waiting for a refusal, so a default date that
    /// does not fit is left out.
    private func applyingLifecycle(to event: PublishInput, nextEntry: WallTime?) -> PublishInput {
        let defaults: LifecycleOptions? = context.settings.lifecycles[event.app]
        guard defaults != nil || !event.lifecycle.isEmpty else { return event }
        let policy = LifecyclePolicy(
            defaults: defaults ?? LifecycleOptions(), idle: IdlePolicy(for: event, context: context), now: now,
            nextEntry: nextEntry)
        if case .success(let dated) = policy.apply(to: event) { return dated }
        var undated: PublishInput = event
        undated.lifecycle.staleAfterSeconds = 0
        undated.lifecycle.dismissAfterSeconds = -1
        return (try? policy.apply(to: undated).get()) ?? event
    }
}
