import CarillonActivityTypes
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
package import LiveActivity
import Wire

extension CardLayer {
    /// What a real iPhone may do differently with the activity's start and its latest event.
    package func doubts(about keyState: KeyState) -> [PhoneDoubt] {
        guard let latest = keyState.current?.record ?? keyState.newest?.record else { return [] }
        var found: [PhoneDoubt] = latest.event == .start ? [] : PhoneDoubt.all(in: Array(latest.payload))
        let mayBeHeld: Bool = latest.event == .update && latest.priority != 10 && !latest.layout.hasAlert
        if mayBeHeld, !repeatsToAll(keyState) { found.append(.lowPriority) }
        if latest.event != .end, let start = records[keyState]?.anchor { found += doubts(about: start) }
        return PhoneDoubt.allCases.filter(found.contains)
    }

    private func repeatsToAll(_ keyState: KeyState) -> Bool {
        context.settings.repeatsPriority5 && !events.repeats.sparesDevice(of: keyState)
            && queries.followerBudgets(keyState) != .small
    }

    private func doubts(about start: StartRequest) -> [PhoneDoubt] {
        let record: EventRecord = start.storedEvent.record
        let payload: [UInt8] = Array(record.payload)
        let own: [PhoneDoubt] = PhoneDoubt.all(in: payload).filter {
            !(start.options.isLasting && $0.isOfIncompleteAlert)
        }
        let kept: Int32 = record.lifecycle?.startExpirationSeconds ?? 0
        let expiry: Int64 = min(
            record.dueAtMilliseconds.seconds + (kept > 0 ? Int64(kept) : context.settings.storedSeconds),
            (record.expiresAtMilliseconds ?? .distantFuture).seconds)
        let staleAt: Int64? = (try? JSONValue(parsing: payload.span))?["aps"]?["stale-date"]?.integer
        return staleAt ?? .max < expiry ? own + [.staleStart] : own
    }
}
