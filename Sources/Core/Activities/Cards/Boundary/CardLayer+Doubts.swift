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
        PhoneDoubt.all(in: Array(start.storedEvent.record.payload)).filter {
            !(start.options.isLasting && $0.isOfIncompleteAlert)
        }
    }
}
