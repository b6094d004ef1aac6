import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// Checks an event against its key's timeline, and the timeline that it carries against the key. The gateway has
/// checked the entries themselves.
struct TimelineCheck {
    let context: OwnerContext
    let cards: CardLayer

    func fault(of event: PublishInput, _ keyState: KeyState?, instance: UInt32) -> Fault? {
        guard let entries = event.timeline else {
            guard event.event == .update, let due = event.notBeforeMilliseconds, event.waits(context.now),
                let next = nextEntry(after: event, keyState, instance: instance), next < due
            else { return nil }
            let detail: String =
                "`not_before_ms` is after the next timeline entry (\(next)), which would replace this update; add it "
                + "to the timeline"
            return Fault(.badField, detail, at: "not_before_ms")
        }
        if let keyState, onlyAddsDevices(event, keyState, instance: instance) {
            let detail: String =
                "`timeline` is not allowed on a start that only adds devices; publish it with an update"
            return Fault(.badField, detail, at: "timeline")
        }
        // A full cluster still takes a timeline that needs no more room than the one that it replaces.
        let grows: Bool = entries.reduce(0) { $0 + $1.payload.count } > keyState?.timelineBytes ?? 0
        return grows ? context.memoryRoom.refusal : nil
    }

    /// When the key's next timeline entry will be due once the event is accepted; nil if there will be none.
    func nextEntry(after event: PublishInput, _ keyState: KeyState?, instance: UInt32) -> WallTime? {
        if let entries = event.timeline {
            return entries.lazy.map(\.dueAt).first { $0 > context.now.wall }
        }
        guard let keyState, let next = keyState.nextEntryMilliseconds, instance == keyState.instance else { return nil }
        return event.event == .update || onlyAddsDevices(event, keyState, instance: instance) ? next : nil
    }

    private func onlyAddsDevices(_ event: PublishInput, _ keyState: KeyState, instance: UInt32) -> Bool {
        event.audience != nil && keyState.newest != nil && instance == keyState.instance
            && !cards.schedules.replacesState(event, in: keyState)
    }
}
