package import CarillonActivityTypes
import CarillonDelivery
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
package import Wire

/// Stores the keys' timelines, and turns due entries into events.
///
/// A timeline's row is written in the same batch as the event that carried it or came from it. So no owner finds one
/// without the other, and an entry is published at most once.
package final class Timelines {
    private let context: OwnerContext
    private let timers: KeyTimers

    init(context: OwnerContext, timers: KeyTimers) { (self.context, self.timers) = (context, timers) }

    private var now: Int64 { context.now.wallMilliseconds }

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

    /// Replaces, clears or keeps the timeline for an event that has become the newest record.
    package func follow(_ event: PublishInput, in keyState: KeyState, beginsInstance: Bool) {
        guard !event.isEntry, event.timeline != nil || event.event != .update || beginsInstance else { return }
        guard let entries = event.timeline, !entries.isEmpty, event.event != .end else { return clear(keyState) }
        var timeline: StoredTimeline = StoredTimeline()
        (timeline.eventID, timeline.producer) = (event.eventID, event.producer)
        (timeline.acceptedAt, timeline.pending) = (now, entries)
        set(timeline, of: keyState)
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
            timeline.passAll(dueBy: .max, .overtaken, now: now)
            return nil
        }
        guard context.mayPublish(keyState, timeline.producer) else {
            timeline.passAll(dueBy: now - KeyHolds.withheldMilliseconds, .cancelled, now: now)
            return nil
        }
        // After a recovery, devices may show a newer state. An end can leave that alone, but an update needs a state.
        let isEnding: Bool = timeline.endMilliseconds ?? .max <= now
        let newest: EventRecord? = state.flatMap { $0.isCancelled || $0.isRetired && isEnding ? nil : $0.record }
        guard let due = timeline.takeDue(now: now, newest: newest, kind: keyState.isChannel ? .broadcast : .device)
        else { return nil }
        let event: PublishInput = PublishInput(
            due, producer: timeline.producer, app: keyState.account.app, key: keyState.key)
        return applyingLifecycle(to: event, nextEntry: timeline.pending.first?.atMilliseconds)
    }

    /// Applies the lifecycle settings to an entry's event. No producer is waiting for a refusal, so a default date that
    /// does not fit is left out.
    private func applyingLifecycle(to event: PublishInput, nextEntry: Int64?) -> PublishInput {
        let defaults: LifecycleOptions? = context.settings.lifecycles[event.app]
        guard defaults != nil || !event.lifecycle.isEmpty else { return event }
        let policy = LifecyclePolicy(defaults: defaults ?? LifecycleOptions(), now: now, nextEntry: nextEntry)
        if case .success(let dated) = policy.apply(to: event) { return dated }
        var undated: PublishInput = event
        (undated.lifecycle.staleAfterSeconds, undated.lifecycle.dismissAfterSeconds) = (0, -1)
        return (try? policy.apply(to: undated).get()) ?? event
    }
}
